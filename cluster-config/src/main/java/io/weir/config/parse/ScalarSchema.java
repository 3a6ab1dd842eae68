package io.weir.config.parse;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The keywords of JSON Schema for the scalars of one field. Readers take the text of a scalar, whatever its type in YAML. So
 * {@code weight: "3"} and {@code name: 2024} are valid, and the schema has to allow them.
 */
final class ScalarSchema {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /** If a pattern matches one of these, YAML reads some of its values as numbers. */
    private static final List<String> NUMBERS = List.of("0", "404", "1.5", "1".repeat(64));

    private final List<Syntax> syntax;
    private final List<String> words = new ArrayList<>();
    private final List<String> patterns = new ArrayList<>();
    private final LongSummaryStatistics wholeNumbers = new LongSummaryStatistics();
    private boolean anyText;
    private boolean anyNumber;
    private boolean booleans;

    ScalarSchema(List<Syntax> syntax) {
        this.syntax = syntax;
        syntax.forEach(this::add);
        if (syntax.containsAll(ValueTypes.BOOLEAN.syntax())) {
            patterns.addAll(ValueParsers.YES);
            patterns.addAll(ValueParsers.NO);
        }
    }

    private void add(Syntax one) {
        switch (one) {
            case Syntax.Words choice ->
                choice.words().stream().filter(word -> !words.contains(word)).forEach(this::addWord);
            case Syntax.WholeNumber range -> {
                wholeNumbers.accept(range.from());
                wholeNumbers.accept(range.to());
                patterns.add("[+-]?\\d+");
            }
            case Syntax.DurationRange range ->
                addQuantity(Units.NANOS, range.from().toNanos(), range.to().toNanos(), Units.MAX_DURATION.toNanos());
            case Syntax.SizeRange range -> addQuantity(Units.BYTES, range.from(), range.to(), Units.MAX_SIZE);
            case Syntax.Text text
            when !text.pattern().isEmpty() -> {
                patterns.add(text.pattern());
                anyNumber |= NUMBERS.stream().anyMatch(number -> number.matches(text.pattern()));
                booleans |= "true".matches(text.pattern());
            }
            case Syntax.Text _, Syntax.Undeclared _ -> {
                anyText = true;
                anyNumber = true;
                booleans = true;
            }
        }
    }

    private void addWord(String word) {
        words.add(word);
        patterns.add(word.replaceAll("[\\\\^$.|?*+()\\[\\]{}]", "\\\\$0"));
        anyNumber |= typed(word).isNumber();
        booleans |= typed(word).isBoolean();
    }

    /** Amounts with decimals are not compared with the range. Zero needs no unit. */
    private void addQuantity(Map<String, Long> units, long from, long to, long largest) {
        Map<String, List<String>> byAmounts = new TreeMap<>();
        new TreeMap<>(units).forEach((unit, factor) -> {
            long least = (from + factor - 1) / factor;
            String amounts = (least == 0 ? "" : "(?!" + atMost(least - 1) + "\\D)")
                    + (to == largest ? "\\d+" : atMost(to / factor));
            byAmounts.computeIfAbsent(amounts, _ -> new ArrayList<>()).add(unit);
        });
        List<String> forms = new ArrayList<>();
        byAmounts.forEach((amounts, names) -> forms.add(amounts + "\\s*" + either(names)));
        forms.add("\\d+\\.\\d+\\s*"
                + either(new TreeMap<>(units).keySet().stream().toList()));
        if (from == 0) {
            forms.add("0+(?:\\.0+)?");
            wholeNumbers.accept(0);
        }
        patterns.add("\\s*" + either(forms) + "\\s*");
    }

    /** A pattern for the whole numbers from 0 to the limit. */
    static String atMost(long limit) {
        String digits = Long.toString(limit);
        List<String> forms = new ArrayList<>(List.of(digits));
        for (int i = 0; i < digits.length(); i++) {
            if (digits.charAt(i) > '0') {
                int rest = digits.length() - i - 1;
                forms.add(digits.substring(0, i) + "[0-" + (char) (digits.charAt(i) - 1) + "]\\d{" + rest + "}");
            }
        }
        if (digits.length() > 1) {
            forms.add("\\d{1," + (digits.length() - 1) + "}");
        }
        return "0*" + either(forms);
    }

    private static String either(List<String> patterns) {
        return patterns.stream().distinct().collect(Collectors.joining("|", "(?:", ")"));
    }

    /** @param types those of the field's other forms; gets those of the scalars */
    void addTo(ObjectNode schema, Set<String> types) {
        if (syntax.isEmpty()) {
            return;
        }
        boolean onlyWords = types.isEmpty() && syntax.stream().allMatch(Syntax.Words.class::isInstance);
        if (anyNumber) {
            types.add("number");
        } else if (wholeNumbers.getCount() > 0) {
            types.add("integer");
            schema.put("minimum", wholeNumbers.getMin()).put("maximum", wholeNumbers.getMax());
        }
        if (booleans) {
            types.add("boolean");
        }
        types.add("string");
        if (onlyWords && !syntax.equals(ValueTypes.BOOLEAN.syntax())) {
            ArrayNode values = schema.putArray("enum");
            words.stream()
                    .flatMap(word -> Stream.of(typed(word), NODES.stringNode(word)))
                    .distinct()
                    .forEach(values::add);
            return;
        }
        if (!anyText) {
            schema.put("pattern", "^" + either(patterns) + "$");
            schema.put(
                    "patternErrorMessage",
                    "Expected: " + FieldText.scalars(syntax).replace("`", ""));
        }
        // An enumeration would exclude the other forms. Editors offer examples for completion too.
        words.stream()
                .map(ScalarSchema::typed)
                .filter(word -> !word.isBoolean())
                .forEach(word -> schema.withArray("examples").add(word));
    }

    /** The value as YAML reads it without quotes. */
    static JsonNode typed(String text) {
        if (text.equals("true") || text.equals("false")) {
            return NODES.booleanNode(text.equals("true"));
        }
        if (text.matches("-?\\d{1,18}")) {
            return NODES.numberNode(Long.parseLong(text));
        }
        return text.matches("\\d+\\.\\d+") ? NODES.numberNode(new BigDecimal(text)) : NODES.stringNode(text);
    }
}
