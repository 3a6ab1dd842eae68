package io.weir.config.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TextEditTest {
    /** With surrogate pairs that share their first or their second half. */
    private static final List<String> CHARACTERS = List.of(
            "a", "b", "\n", "}", Character.toString(0x1F600), Character.toString(0x1F601), Character.toString(0x1FA00));

    @Test
    void editsGiveTheFullTextAfterEachStep() {
        Random random = new Random(1);
        for (int run = 0; run < 300; run++) {
            List<String> characters = characters(random, random.nextInt(2_000));
            String first = String.join("", characters);
            String before = first;
            List<List<TextEdit>> steps = new ArrayList<>();
            for (int step = 0; step < 5; step++) {
                for (int places = random.nextInt(6); places > 0; places--) {
                    int start = random.nextInt(characters.size() + 1);
                    List<String> range =
                            characters.subList(start, Math.min(characters.size(), start + random.nextInt(40)));
                    List<String> inserted =
                            random.nextBoolean() ? List.copyOf(range) : characters(random, random.nextInt(4));
                    range.clear();
                    characters.addAll(random.nextBoolean() ? start : random.nextInt(characters.size() + 1), inserted);
                }
                String after = String.join("", characters);
                List<TextEdit> edits = TextEdit.between(before, after);
                steps.add(edits);

                assertThat(TextEdit.applyAll(first, steps)).isEqualTo(after);
                assertThat(TextEdit.applyAll(first, List.of(TextEdit.combine(steps))))
                        .isEqualTo(after);
                assertThat(edits.stream()
                                .flatMap(edit -> edit.text().codePoints().boxed()))
                        .noneMatch(point -> Character.getType(point) == Character.SURROGATE);
                before = after;
            }
        }
    }

    private static List<String> characters(Random random, int count) {
        return random.ints(count, 0, CHARACTERS.size())
                .mapToObj(CHARACTERS::get)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    @ParameterizedTest
    @CsvSource({"300, true", "3000, false", "100000, true"})
    void distantEditsHaveTheirOwnSize(int count, boolean hasLines) {
        List<String> items = IntStream.range(0, count)
                .mapToObj("{\"name\":\"r%d\",\"match\":{\"method\":\"GET\"},\"to\":\"the-same-upstream\"}"::formatted)
                .collect(Collectors.toCollection(ArrayList::new));
        String separator = hasLines ? ",\n" : ",";
        String before = String.join(separator, items);
        items.add(count - 9, items.getFirst().replace("r0", "last"));
        items.remove(count / 2);
        items.add(9, items.getFirst().replace("r0", "first"));

        assertThat(TextEdit.between(before, String.join(separator, items)))
                .hasSize(3)
                .allMatch(edit -> edit.text().length() < 100);
    }

    @Test
    void rejectsEditsThatDoNotFit() {
        for (List<TextEdit> edits : List.of(
                List.of(new TextEdit(2, 4, "")),
                List.of(new TextEdit(2, 1, "")),
                List.of(new TextEdit(0, 2, ""), new TextEdit(1, 3, "")))) {
            assertThatIllegalArgumentException().isThrownBy(() -> TextEdit.applyAll("abc", List.of(edits)));
        }
    }
}
