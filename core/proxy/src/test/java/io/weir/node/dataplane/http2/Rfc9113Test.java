package io.weir.node.dataplane.http2;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Repository;
import io.weir.node.testkit.RulesPage;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code docs/dev/rfc9113.md} says which rule is tested by which row, all of them, and by none that is not there. */
@Tag("wire")
final class Rfc9113Test {
    private static final RulesPage PAGE = new RulesPage(Repository.path("docs/dev/rfc9113.md"));

    private static Set<String> rows(int column) throws IOException {
        return PAGE.rules().stream()
                .flatMap(rule -> RulesPage.quoted(rule[column]).stream())
                .filter(one -> !RulesPage.isTest(one))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void everyRowOfClientsIsThere() throws IOException {
        Set<String> tested = Stream.of(
                        ConnectionBreaches.all(),
                        StreamBreaches.all(),
                        Http2RulesTest.ofBeginnings(),
                        Http2RulesTest.bears())
                .flatMap(List::stream)
                .map(Breach::name)
                .collect(Collectors.toCollection(TreeSet::new));
        assertThat(rows(3)).isEqualTo(tested);
    }

    @Test
    void everyRowOfEndpointsIsThere() throws Exception {
        Class<?> tests = Class.forName("io.weir.node.dataplane.Http2HostileBackendsTest");
        Set<String> tested = Arrays.stream(tests.getDeclaredMethods())
                .filter(method -> method.isAnnotationPresent(ParameterizedTest.class))
                .filter(method -> !method.getName().startsWith("aFlood"))
                .flatMap(method ->
                        method.getAnnotation(CsvSource.class).textBlock().lines())
                .map(line -> line.substring(0, line.indexOf(',')).strip())
                .collect(Collectors.toCollection(TreeSet::new));
        assertThat(rows(4)).isEqualTo(tested);
    }

    @Test
    void everyTestThatIsNamedIsThere() throws IOException {
        assertThat(PAGE.tests())
                .isNotEmpty()
                .allSatisfy(test -> assertThat(RulesPage.exists(test)).as(test).isTrue());
    }

    /** A row is in the section that it says. */
    @Test
    void everyRowOfClientsIsInItsSection() throws IOException {
        List<String> lines = Files.readAllLines(PAGE.file());
        Stream.of(ConnectionBreaches.all(), StreamBreaches.all(), Http2RulesTest.ofBeginnings(), Http2RulesTest.bears())
                .flatMap(List::stream)
                .forEach(breach -> assertThat(lines.stream()
                                .filter(line -> line.contains("`" + breach.name() + "`"))
                                .map(line -> line.split("\\|", -1)[1].replace("§", "")))
                        .as(breach.toString())
                        .anySatisfy(section -> assertThat(section).contains(breach.section())));
    }
}
