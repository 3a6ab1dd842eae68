package io.weir.node.routing.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Api;
import io.weir.config.model.Route.Match;
import io.weir.node.routing.decide.RouteTable.RouteSpec;
import io.weir.node.testkit.Allocations;
import io.weir.node.testkit.TestHead;
import io.weir.policy.api.RouteMatch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The table against {@link ReferenceMatcher}, on random routes from few words, so that much overlaps. */
final class RouteTableRandomTest {
    private static final String[] WORDS = {"a", "ab", "abc", "b", "orders", "order", "x.y", ""};
    private static final String[] LABELS = {"a", "b", "api", "example", "com"};
    private static final String[] METHODS = {"PUT", "POST", "DELETE", "PURGE"};

    private final RouteMatch captures = new RouteMatch();

    @Test
    void manySmallTablesFindWhatTheReferenceFinds() {
        for (long seed = 0; seed < 2_000; seed++) {
            compare(seed, 1 + (int) (seed % 30), 60);
        }
    }

    @Test
    void aTableOfTenThousandRoutesFindsWhatTheReferenceFinds() {
        compare(42, 10_000, 400);
    }

    @Test
    void aChangedTableFindsWhatANewOneFindsAndLeavesTheEarlierOneAlone() {
        for (long seed = 0; seed < 150; seed++) {
            Random random = new Random(seed);
            List<Match> matches = new ArrayList<>(Stream.generate(() -> anyRoute(random))
                    .limit(random.nextInt(200))
                    .toList());
            List<RouteSpec> specs = specs(matches);
            RouteTable table = RouteTable.of(specs);
            for (int round = 0; round < 10; round++) {
                change(matches, random);
                List<TestHead> heads =
                        Stream.generate(() -> head(random)).limit(100).toList();
                List<String> earlier = results(table, heads);
                List<RouteSpec> next = specs(matches);
                RouteTable changed = table.after(specs, next);

                assertThat(results(changed, heads))
                        .as("seed %s, round %s", seed, round)
                        .isEqualTo(results(RouteTable.of(next), heads));
                assertThat(results(table, heads))
                        .as("seed %s, round %s", seed, round)
                        .isEqualTo(earlier);
                table = changed;
                specs = next;
            }
        }
    }

    @Test
    void aChangedTableSharesItsOtherRoutes() {
        Random random = new Random(1);
        List<Match> matches = new ArrayList<>(
                Stream.generate(() -> route(random)).limit(10_000).toList());
        List<RouteSpec> before = specs(matches);
        RouteTable table = RouteTable.of(before);
        matches.set(5_000, route(random));
        matches.remove(4_990);
        List<RouteSpec> next = specs(matches);

        assertThat(Allocations.leastOf(() -> table.after(before, next)))
                .isLessThan(Allocations.leastOf(() -> RouteTable.of(next)) / 10);
    }

    private static void change(List<Match> matches, Random random) {
        for (int left = 1 + random.nextInt(4); left > 0; left--) {
            int kind = matches.isEmpty() ? 0 : random.nextInt(5);
            if (kind < 2) {
                matches.add(random.nextInt(matches.size() + 1), anyRoute(random));
            } else if (kind < 4) {
                matches.remove(random.nextInt(matches.size()));
            } else {
                int at = random.nextInt(matches.size());
                Collections.swap(matches, at, Math.max(0, at - 3));
            }
        }
    }

    /** Routes for PURGE have versions, of which none is the default. */
    private static List<RouteSpec> specs(List<Match> matches) {
        return IntStream.range(0, matches.size())
                .mapToObj(i -> matches.get(i).methods().contains("PURGE") && matches.size() < 1000
                        ? new RouteSpec(
                                matches.get(i),
                                3 * i,
                                new VersionSelector(
                                        new Api.Versioning(Api.By.HEADER, "X-A"),
                                        List.of("0", "1"),
                                        3 * i,
                                        RouteTable.NONE,
                                        3 * i + 2))
                        : RouteSpec.of(matches.get(i), 3 * i))
                .toList();
    }

    /** Also with priorities, expressions for hosts, and enough values of a header on one path for an index. */
    private static Match anyRoute(Random random) {
        Match plain = route(random);
        boolean byHeader = random.nextInt(5) == 0;
        return new Match(
                byHeader
                        ? List.of()
                        : random.nextInt(30) == 0
                                ? List.of(Match.REGEX + LABELS[random.nextInt(LABELS.length)])
                                : plain.hosts(),
                byHeader ? "/a/**" : plain.path(),
                plain.methods(),
                byHeader ? List.of(new Match.FieldMatch("X-A", Optional.of("" + random.nextInt(3)))) : List.of(),
                List.of(),
                List.of(),
                List.of(),
                Optional.empty(),
                random.nextInt(40) == 0 ? random.nextInt(5) : 0,
                Match.Extras.NONE);
    }

    private static TestHead head(Random random) {
        return TestHead.of(METHODS[random.nextInt(METHODS.length)] + " " + path(random) + " HTTP/1.1\r\nHost: "
                + host(random) + (random.nextBoolean() ? "" : "\r\nX-A: " + random.nextInt(3)));
    }

    private List<String> results(RouteTable table, List<TestHead> heads) {
        return heads.stream()
                .map(head -> table.match(head, captures) + " " + captures.allowedMethods())
                .toList();
    }

    private void compare(long seed, int size, int requests) {
        Random random = new Random(seed);
        List<Match> matches = new ArrayList<>();
        List<RouteSpec> specs = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            matches.add(route(random));
            specs.add(RouteSpec.of(matches.get(i), i));
        }
        RouteTable table = RouteTable.of(specs);
        ReferenceMatcher reference = new ReferenceMatcher(matches);
        for (int i = 0; i < requests; i++) {
            String method = METHODS[random.nextInt(METHODS.length)];
            String host = host(random);
            String path = path(random);
            int found = table.match(TestHead.of(method + " " + path + " HTTP/1.1\r\nHost: " + host), captures);
            assertThat(found)
                    .as("seed %s, %s %s%s in %s", seed, method, host, path, size < 40 ? matches : "many routes")
                    .isEqualTo(reference.match(method, host, path));
        }
    }

    private static Match route(Random random) {
        StringBuilder path = new StringBuilder();
        int segments = random.nextInt(4);
        for (int i = 0; i < segments; i++) {
            boolean parameter = random.nextInt(4) == 0;
            path.append('/').append(parameter ? "{p" + i + "}" : WORDS[random.nextInt(WORDS.length - 1)]);
        }
        String end = random.nextInt(3) == 0 ? "/**" : segments == 0 || random.nextInt(5) == 0 ? "/" : "";
        List<String> methods = random.nextBoolean() ? List.of() : List.of(METHODS[random.nextInt(METHODS.length)]);
        List<String> hosts = switch (random.nextInt(3)) {
            case 0 -> List.<String>of();
            case 1 -> List.of(host(random));
            default -> List.of("*." + host(random));
        };
        return new Match(hosts, path + end, methods, List.of(), List.of(), List.of());
    }

    private static String host(Random random) {
        StringBuilder host = new StringBuilder(LABELS[random.nextInt(LABELS.length)]);
        for (int i = random.nextInt(3); i > 0; i--) {
            host.append('.').append(LABELS[random.nextInt(LABELS.length)]);
        }
        return host.toString();
    }

    private static String path(Random random) {
        StringBuilder path = new StringBuilder();
        for (int i = 1 + random.nextInt(4); i > 0; i--) {
            path.append('/').append(WORDS[random.nextInt(WORDS.length)]);
        }
        return path.toString();
    }
}
