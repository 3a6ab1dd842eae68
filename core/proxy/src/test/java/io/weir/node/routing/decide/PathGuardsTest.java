package io.weir.node.routing.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.PathHandling.Aspect;
import io.weir.config.model.Route.Match;
import io.weir.node.routing.decide.RouteTable.RouteSpec;
import io.weir.node.testkit.Allocations;
import io.weir.node.testkit.TestHead;
import io.weir.policy.api.RouteMatch;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which route takes a path that can be read in several ways. */
final class PathGuardsTest {
    private final List<RouteSpec> specs = new ArrayList<>();
    private final List<GuardedRoute> routes = new ArrayList<>();
    private final RouteMatch captures = new RouteMatch();

    private PathGuardsTest route(String host, String path, String... guards) {
        List<String> hosts = host.isEmpty() ? List.of() : List.of(host);
        specs.add(RouteSpec.of(new Match(hosts, path, List.of(), List.of(), List.of(), List.of()), specs.size()));
        routes.add(GuardedRoute.forwarding(Set.of(guards), Set.of(), EnumSet.allOf(Aspect.class)));
        return this;
    }

    /** Number of the route that the table finds, and of the one that takes the request. */
    private String find(String host, String path) {
        TestHead head = TestHead.of("GET " + path + " HTTP/1.1\r\nHost: " + host);
        RouteTable table = RouteTable.of(specs);
        int written = table.match(head, captures);
        int route = PathGuards.of(table, specs, routes).check(written, head, captures);
        return written + " " + (route == PathGuards.AMBIGUOUS ? "ambiguous" : route);
    }

    @ParameterizedTest(name = "{0}: {1}, {2}")
    @CsvSource({
        "/app/x,         0 0,         nothing to be read otherwise",
        "/app/ADMIN,     0 1,         all guards and more",
        "/app/OPEN,      0 0,         fewer",
        "/app/OTHER,     0 ambiguous, others",
        "/app/admin/Top, 1 2,         from rule to rule",
        "/app/ADMIN/TOP, 0 2,         at once",
        "/app/A%2FB,     0 0,         no rule is for it",
    })
    void theOneWithAllGuardsOfTheOthersTakesIt(String path, String expected, String why) {
        route("", "/app/**", "known")
                .route("", "/app/admin/**", "known", "admins")
                .route("", "/app/admin/top/**", "known", "admins", "top")
                .route("", "/app/open/**")
                .route("", "/app/other/**", "signed");
        assertThat(find("x", path)).as(why).isEqualTo(expected);
    }

    @Test
    void aPatternIsAsGoodInCapitals() {
        route("", "/**").route("", "/App/Admin/**", "admins").route("", "/docs/", "known");
        assertThat(find("x", "/app/admin/x")).isEqualTo("0 1");
        assertThat(find("x", "/docs")).isEqualTo("0 2");
    }

    @Test
    void aCharacterThatFoldsToATrailingSlashDoesNotAvoidAGuard() {
        route("", "/**").route("", "/admin", "admins");
        assertThat(find("x", "/admin%EF%BC%8F")).isEqualTo("0 ambiguous");
        assertThat(find("x", "/admin/%E2%80%A4")).isEqualTo("0 ambiguous");
    }

    @Test
    void whatNeedsNoEscapeIsTheSameWithOne() {
        route("", "/**").route("", "/a%2Ab/**", "known").route("", "/@admin/**", "admins");
        assertThat(find("x", "/a*b/x")).isEqualTo("0 1");
        assertThat(find("x", "/a%2Ab/x")).isEqualTo("1 1");
        assertThat(find("x", "/%40admin/x")).isEqualTo("0 ambiguous");
    }

    @Test
    void whatAPatternSpellsIsItsOwn() {
        route("", "/**").route("", "/Docs/**", "known").route("", "/docs/**").route("", "/docs/{x}/", "other");
        assertThat(find("x", "/docs/x/y"))
                .as("both are there: the operator tells them apart")
                .isEqualTo("2 2");
        assertThat(find("x", "/Docs/x/y")).isEqualTo("1 1");
        assertThat(find("x", "/DOCS/x/y")).as("which of both is meant?").isEqualTo("0 ambiguous");
    }

    @Test
    void routesOfAMoreSpecificHostCount() {
        route("*.example.com", "/a/b").route("api.example.com", "/a/B", "known");
        assertThat(find("api.example.com", "/a/b")).isEqualTo("0 1");
        assertThat(find("www.example.com", "/a/b")).isEqualTo("0 0");
    }

    @Test
    void aLongPathWithManyReadingsIsNotLookedUpInAll() {
        route("", "/**").route("", "/admin/**", "known");
        String path = "/A%2F%5C;%3B/".repeat(600) + "/";
        assertThat(find("x", path)).isEqualTo("0 ambiguous");
        assertThat(find("x", "/" + "A".repeat(8_000))).isEqualTo("0 0");
    }

    @Test
    void anOrdinaryPathAllocatesNothing() {
        route("", "/**").route("", "/admin/**", "known").route("", "/Other/**", "known");
        RouteTable table = RouteTable.of(specs);
        PathGuards guards = PathGuards.of(table, specs, routes);
        TestHead head = TestHead.of("GET /some/usual/path.html HTTP/1.1\r\nHost: x");
        long bytes = Allocations.leastOf(() -> {
            for (int i = 0; i < 1_000; i++) {
                if (guards.check(0, head, captures) != 0) {
                    throw new AssertionError();
                }
            }
        });
        assertThat(bytes).isZero();
    }
}
