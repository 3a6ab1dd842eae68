package io.weir.node.limits.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.policy.api.testkit.Seeds;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonScannerTest {
    private static final JsonScanner.Pointers POINTERS = new JsonScanner.Pointers(List.of("/a", "/b/a"));
    private static final List<String> PIECES = List.of(
            "{", "{\"a\":", "{\"b\":", ",\"a\":", "{\"c\":[", "}", "}", "]", "[", "\"", "\"a\"", "\\", "7", "12", ",");

    /** Returns all that the scanner has found. */
    private static List<Object> scan(Consumer<JsonScanner> feed) {
        List<Object> found = new ArrayList<>();
        JsonScanner scanner = new JsonScanner(POINTERS, new JsonScanner.Members() {
            @Override
            public boolean wants(String pointer) {
                return true;
            }

            @Override
            public void accept(String pointer, byte[] json) {
                found.add(pointer + new String(json, StandardCharsets.UTF_8));
            }
        });
        feed.accept(scanner);
        found.add(List.of(scanner.taken(), scanner.highest(List.of("/a")), scanner.highest(List.of("/b/a"))));
        return found;
    }

    @Test
    void findsTheSameInChunksAsByteByByte() {
        Random random = new Random(Seeds.ofCommit());
        for (int i = 0; i < 20_000; i++) {
            String text =
                    random.ints(30, 0, PIECES.size()).mapToObj(PIECES::get).collect(Collectors.joining());
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            List<Object> inChunks = scan(scanner -> {
                for (int from = 0, to; from < bytes.length; from = to) {
                    to = Math.min(bytes.length, from + random.nextInt(20));
                    scanner.take(Arrays.copyOfRange(bytes, from, to));
                }
            });
            assertThat(inChunks).as(text).isEqualTo(scan(scanner -> {
                for (byte next : bytes) {
                    scanner.take(next);
                }
            }));
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 7", "1, 7", "2, 0"})
    void eventsMayBeginWithOneByteOrderMark(int marks, double expected) {
        JsonScanner scanner = new JsonScanner(POINTERS);
        for (byte next : ("\uFEFF".repeat(marks) + "data: {\"a\": 7}\n\n").getBytes(StandardCharsets.UTF_8)) {
            scanner.takeInEvents(next);
        }
        assertThat(scanner.highest(List.of("/a"))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            /usage/total | {'usage': {'in': 1, 'total': 42}}                        | 42
            /usage/total | {'usage': null} {'usage': {'total': 7}} {'usage': {'total': 3}} | 7
            /usage/total | {'total': 9, 'a': {'usage': {'total': 9}}, 'usage': {}, 'b': {'total': 9}} | 0
            /usage/total | {'text': '\\'},\\'usage\\':{\\'total\\':9}', 'usage': {'total': 2}} | 2
            /usage/total | {'path': 'c:\\\\', 'usage': {'totals': 9, 'tot': 9, 'total': 2.5e1}} | 25
            /usage/total | {'usage': {'x': 'total', 'y': 9, 'z': ['total', 9]}}       | 0
            /usage/total | {'usage': {'total': '9 a'}} {'usage': {'total': [9, '9']}}  | 0
            /usage/total | {'usage': {'total': 'a9'}} {'usage': {'total': '2027-01-05'}} | 0
            /usage/total | {'usage': {'in': '90', 'total': '50', '70': '80'}}          | 50
            /usage/total | {'usage': {'total': ''}} {'usage': {'total': '2.5e1'}}      | 25
            /usage/total | {'usage': {'total': -9}} {'usage': {'total': 1-2}}          | 0
            /usage/total | ]]}, {'ok': true, 'usage': {'a': [{}, []], 'total': 5}}     | 5
            /usage/total | [{'usage': {'total': 3}}, {'usage': {'total': 8}}, [{'usage': {'total': 9}}]] | 8
            /1/n         | [{'n': 9}, {'n': 4}]                                        | 4
            /items/1/n   | {'items': [{'n': 9}, {'n': 4}, {'n': 9}]}                   | 4
            /a~1b/ü      | {'a/b': {'ü': 6}}                                          | 6
            """)
    void findsTheNumberAtThePointerOnly(String pointer, String json, double expected) {
        JsonScanner scanner = new JsonScanner(new JsonScanner.Pointers(List.of(pointer)));
        for (byte next : json.replace('\'', '"').getBytes(StandardCharsets.UTF_8)) {
            scanner.take(next);
        }
        assertThat(scanner.highest(List.of(pointer))).isEqualTo(expected);
    }
}
