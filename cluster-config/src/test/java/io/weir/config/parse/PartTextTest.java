package io.weir.config.parse;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.Rounds;
import io.weir.protocol.json.DataFormat;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.ObjectMapper;

class PartTextTest {
    private static final ObjectMapper JSON = DataFormat.JSON.mapper();
    private static final List<String> WORDS = List.of(
            "a",
            "b",
            "c",
            "yes",
            "1",
            "1e3",
            "null",
            "",
            "a: b",
            "# no",
            "x\ny\n",
            "*a",
            "/a/**",
            "é\u2028\u007f",
            "😀",
            "\"'\\",
            "- x",
            "{,}",
            "2026-01-01");

    static Stream<Arguments> edits() {
        return Stream.of(
                Arguments.of("routes: # all\n- name: a\n", "", "routes: [] # all\n"),
                Arguments.of(
                        "routes:\n  # why\n  - name: a # one\n    to:   'x' # two\n",
                        "{name: a, to: z}",
                        "routes:\n  # why\n  - name: a # one\n    to:   z # two\n"),
                Arguments.of(
                        "routes:\n- name: b # b\n\n# end\n",
                        "{name: a, to: z}",
                        "routes:\n- name: b # b\n- name: a\n  to: z\n\n# end\n"),
                Arguments.of("routes:\n- {name: b}", "{name: a}", "routes:\n- {name: b}\n- { name: a }"),
                Arguments.of("routes: [] # none\n", "{name: a}", "routes: # none\n  - name: a\n"),
                Arguments.of("\ufeffweir: 1\n", "{name: a}", "\ufeffweir: 1\nroutes:\n  - name: a\n"),
                Arguments.of("routes:\n- name: a # gone\n# b\n- name: b\n", "", "routes:\n# b\n- name: b\n"),
                Arguments.of("routes: [{name: b}, {name: a}]\n", "", "routes: [{name: b}]\n"),
                Arguments.of("routes:\n- to: x\n  name: a\n", "{name: a}", "routes:\n- name: a\n"),
                Arguments.of(
                        "routes:\n- name: a\n  e:\n  - p # 1\n  - q # 2\n  - r # 3\n",
                        "{name: a, e: [p, r]}",
                        "routes:\n- name: a\n  e:\n  - p # 1\n  - r # 3\n"),
                Arguments.of(
                        "{\"weir\":1}\n",
                        "{name: a, v: 1.50}",
                        "{\"weir\":1, \"routes\": [{ \"name\": \"a\", \"v\": 1.50 }]}\n"),
                Arguments.of(
                        "routes:\n- {name: b, e: &e [p]}\n- {name: a, e: *e}\n",
                        "{name: a, e: [p, q]}",
                        "routes:\n- {name: b, e: &e [p]}\n- {name: a, e: [p, q]}\n"),
                Arguments.of("routes:\n- {name: a, e: &e [p]}\n- {name: b, e: *e}\n", "{name: a, e: [q]}", "rejected"),
                Arguments.of("routes:\n- {name: a, e: &e [p]}\n- {name: b, e: *e}\n", "", "rejected"),
                Arguments.of("routes:\n- {name: a, e: &e {p: 1}}\ndefaults: *e\n", "{name: a, e: {p: 2}}", "rejected"),
                Arguments.of("apis: &l [{name: a}]\nroutes: *l\n", "", "rejected"));
    }

    @ParameterizedTest
    @MethodSource("edits")
    void keepsEveryOtherByte(String before, String value, String after) {
        for (String newline : List.of("\n", "\r\n")) {
            assertThat(PartText.of(before.replace("\n", newline))
                            .with(
                                    "routes",
                                    "a",
                                    Optional.of(value)
                                            .filter(text -> !text.isEmpty())
                                            .map(SyntaxNodes::fromYaml))
                            .map(PartText::text)
                            .orElse("rejected"))
                    .isEqualTo(after.replace("\n", newline));
        }
    }

    /** SnakeYAML's loader is the reference. The objects named kept and the comments are never edited. */
    @Test
    void randomEditsChangeOnlyTheirObject() {
        for (int seed = 0; seed < Rounds.of(60); seed++) {
            Random random = new Random(seed);
            List<String> kept = new ArrayList<>();
            PartText part = PartText.of(document(random, seed, kept));
            Map<String, Map<Object, Object>> expected = load(part.text());
            for (int step = 0; step < 10; step++) {
                String section = List.of("routes", "consumers", "apis").get(random.nextInt(3));
                String name = "o" + random.nextInt(8);
                Optional<Object> value = random.nextInt(4) == 0 ? Optional.empty() : Optional.of(object(random, name));
                String context = "seed " + seed + ", " + section + " " + name + " = " + value.map(PartTextTest::json)
                        + " in\n" + part.text();
                part = part.with(section, name, value.map(PartTextTest::json).map(SyntaxNodes::fromJson))
                        .orElseThrow(() -> new AssertionError(context));
                Objects.requireNonNull(expected.get(section)).compute(name, (_, _) -> value.orElse(null));
                assertThat(load(part.text())).as("%s", context).isEqualTo(expected);
                assertThat(part.text()).as("%s", context).containsSubsequence(kept);
                assertThat(part.items(section))
                        .as("%s", context)
                        .isEqualTo(PartText.of(part.text()).items(section));
            }
        }
    }

    @Test
    void aLargeUpdateReplacesTheObject() {
        Map<String, Object> fields = new LinkedHashMap<>(Map.of("name", "a"));
        IntStream.range(0, 5_000).forEach(i -> fields.put("f" + i, i));
        PartText part = PartText.of("routes:\n- name: a\n- name: b # stays\n")
                .with("routes", "a", Optional.of(SyntaxNodes.fromJson(json(fields))))
                .orElseThrow();
        assertThat(part.text()).endsWith("f4999: 4999 }\n- name: b # stays\n");
    }

    /** Block style, flow style or JSON. */
    private static String document(Random random, int seed, List<String> kept) {
        int style = seed % 3;
        String newline = random.nextBoolean() ? "\n" : "\r\n";
        DumperOptions options = new DumperOptions();
        options.setDefaultFlowStyle(style == 0 ? DumperOptions.FlowStyle.BLOCK : DumperOptions.FlowStyle.FLOW);
        options.setSplitLines(false);
        options.setAllowUnicode(false);
        options.setNonPrintableStyle(DumperOptions.NonPrintableStyle.ESCAPE);
        StringBuilder text =
                new StringBuilder(style == 2 ? "{\"weir\": 1" : seed % 5 == 0 ? "weir: 1 # 😀\n" : "---\nweir: 1\n");
        for (String section : List.of("routes", "consumers")) {
            int indent = random.nextInt(3);
            text.append(List.of("%s:\n", "%s: [\n", ",\n\"%s\": [\n").get(style).formatted(section));
            for (int i = 0; i < 7; i++) {
                Object object = object(random, (i % 3 == 1 ? "kept" : "o") + i);
                String item = style == 2
                        ? json(object)
                        : style == 1
                                ? new Yaml(options).dump(object).strip()
                                : new Yaml(options)
                                        .dump(List.of(object))
                                        .indent(indent)
                                        .stripTrailing();
                if (style < 2) {
                    kept.add("# - " + section + ", " + i + newline);
                    text.append("# - " + section + ", " + i + "\n");
                }
                if (i % 3 == 1) {
                    kept.add(item.replace("\n", newline));
                }
                text.append(style == 0 ? item + "\n" : "  " + item + (i < 6 ? ",\n" : "\n ]\n"));
            }
        }
        return text.append(style == 2 ? "}" : "").toString().replace("\n", newline);
    }

    private static Object object(Random random, String name) {
        Map<String, Object> object = fields(random, 0);
        object.put("name", name);
        object.putAll(fields(random, 0));
        return object;
    }

    private static Map<String, Object> fields(Random random, int depth) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (int i = random.nextInt(3); i > 0; i--) {
            fields.put(WORDS.get(random.nextInt(4)), value(random, depth + 1));
        }
        return fields;
    }

    private static Object value(Random random, int depth) {
        return switch (random.nextInt(depth > 2 ? 2 : 4)) {
            case 0 -> WORDS.get(random.nextInt(WORDS.size()));
            case 1 -> random.nextInt(3);
            case 2 -> fields(random, depth);
            default ->
                new ArrayList<>(Stream.generate(() -> value(random, depth + 1))
                        .limit(random.nextInt(4))
                        .toList());
        };
    }

    private static String json(Object value) {
        return JSON.valueToTree(value)
                .toString()
                .replace("\u2028\u007f", "\\u2028\\u007f")
                .replace("😀", "\\ud83d\\ude00");
    }

    private static Map<String, Map<Object, Object>> load(String text) {
        Map<String, Object> root = new Yaml().load(text);
        Map<String, Map<Object, Object>> sections = new HashMap<>();
        for (String section : PartText.SECTIONS) {
            Map<Object, Object> byName = new HashMap<>();
            if (root.get(section) instanceof List<?> items) {
                items.forEach(item -> byName.put(((Map<?, ?>) item).get("name"), item));
            }
            sections.put(section, byName);
        }
        return sections;
    }
}
