package io.weir.policy.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Repository;
import io.weir.node.testkit.RulesPage;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code docs/dev/rfc9111.md} says which rule is held by which row of the tables of cache tests: all of them, and none that is not there. */
final class Rfc9111Test {
    private static final RulesPage PAGE = new RulesPage(Repository.path("docs/dev/rfc9111.md"));
    private static final Path TABLES = Repository.path("features/cache/src/test/java/io/weir/policy/cache");
    /** The last column of a row: a section, of this RFC where it does not say, and what is tested. */
    private static final Pattern RULE = Pattern.compile("(?:(RFC \\d+ )§|§)([\\d.]+) (\\S.*)");

    /** @param section as the page has it: {@code 4.1}, {@code RFC 9110 §14.2} */
    private record Row(String section, String name) implements Comparable<Row> {
        @Override
        public int compareTo(Row other) {
            return toString().compareTo(other.toString());
        }
    }

    private static List<Method> tables() throws Exception {
        List<Method> tables = new ArrayList<>();
        try (Stream<Path> files = Files.list(TABLES)) {
            for (Path file : files.toList()) {
                String name = file.getFileName().toString();
                if (name.startsWith("Cache") && name.endsWith("Test.java")) {
                    Class<?> tests = Class.forName("io.weir.policy.cache." + name.replace(".java", ""));
                    tables.addAll(Arrays.asList(tests.getDeclaredMethods()));
                }
            }
        }
        tables.removeIf(method -> !method.isAnnotationPresent(CsvSource.class));
        return tables;
    }

    /** A table whose rows name no rules is a rule itself. */
    private static Stream<Row> rows(Method table) {
        String lines = table.getAnnotation(CsvSource.class).textBlock();
        return lines.lines().map(line -> {
            Matcher rule =
                    RULE.matcher(line.substring(line.lastIndexOf('|') + 1).strip());
            if (!rule.matches()) {
                return new Row("", table.getDeclaringClass().getSimpleName() + "." + table.getName());
            }
            String document = rule.group(1);
            return new Row((document == null ? "" : document + "§") + rule.group(2), rule.group(3));
        });
    }

    /** What the table of rules names, line by line. */
    private static Set<Row> named() throws IOException {
        Set<Row> named = new TreeSet<>();
        for (String[] rule : PAGE.rules()) {
            for (String name : RulesPage.quoted(rule[3])) {
                named.add(new Row(RulesPage.isTest(name) ? "" : rule[1].strip(), name));
            }
        }
        return named;
    }

    @Test
    void everyRowIsInALineOfItsSection() throws Exception {
        Set<Row> tested = new TreeSet<>();
        for (Method table : tables()) {
            rows(table).forEach(tested::add);
        }
        Set<Row> named = named();

        assertThat(tested).hasSizeGreaterThan(300);
        assertThat(named).containsAll(tested);
        named.removeIf(row -> row.section().isEmpty());
        assertThat(tested).containsAll(named);
    }

    @Test
    void everyTestThatIsNamedIsThere() throws IOException {
        assertThat(PAGE.tests())
                .isNotEmpty()
                .allSatisfy(test -> assertThat(RulesPage.exists(test)).as(test).isTrue());
    }
}
