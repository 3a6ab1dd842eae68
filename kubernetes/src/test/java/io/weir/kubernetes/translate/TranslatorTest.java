package io.weir.kubernetes.translate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.parse.ConfigReader;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the controller needs from a translation besides the part. */
final class TranslatorTest {
    private final Cluster cluster = new Cluster(Cluster.POOL);

    private void addRoute(String name) {
        cluster.put("Service " + name, "{ports: [{name: web, port: 80}]}");
        cluster.put(
                "HTTPRoute " + name,
                "{parentRefs: [{name: gw}], rules: [{name: all, backendRefs: [{name: " + name + ", port: 80}]}]}");
    }

    private static List<String> lines(Translation translation) {
        return translation
                .part()
                .lines()
                .map(line -> line.replaceFirst(",$", ""))
                .toList();
    }

    @Test
    void aNewRouteChangesNothingElse() {
        cluster.put("Gateway gw", "{gatewayClassName: weir, listeners: [{name: l, port: 80, protocol: HTTP}]}");
        List.of("a", "z").forEach(this::addRoute);
        List<String> before = lines(cluster.settle());
        addRoute("m");
        Translation after = cluster.settle();
        assertThat(lines(after)).containsSubsequence(before).hasSize(before.size() + 2);
        assertThat(after.statuses()).containsOnlyKeys(Cluster.key("HTTPRoute m"), Cluster.key("Gateway gw"));
        assertThat(after.servicePorts()).hasSize(3).contains(new ServicePort("app", "m", "web"));
        assertThat(after.origin(new Item("routes", "httproute_app_m_rule-all_0")))
                .contains(Cluster.key("HTTPRoute m"));
        assertThat(after.origin(new Item("listeners", "gateway_app_gw_80"))).contains(Cluster.key("Gateway gw"));
    }

    /** A status that is not written keeps its time for as long as its route is not translated again. */
    @Test
    void whatConcernsOthersDoesNotTranslateARouteAgain() {
        cluster.put(
                "Gateway gw",
                "{gatewayClassName: weir, allowedListeners: {namespaces: {from: All}}, listeners: [{name: l, port: 80, protocol: HTTP}]}");
        List.of("a", "b").forEach(this::addRoute);
        ObjectKey route = Cluster.key("HTTPRoute a");
        cluster.unwritten.add(route);
        String status = cluster.translate().statuses().get(route);

        addRoute("c");
        cluster.put("WeirPolicy p", "{targetRefs: [{kind: HTTPRoute, name: b}], hsts: {}}");
        cluster.put("ListenerSet more", "{parentRef: {name: gw}, listeners: [{name: l, port: 81, protocol: HTTP}]}");
        cluster.rejected.put(new Item("policies", "weirpolicy_app_p"), "by the node");
        assertThat(cluster.translate().statuses()).containsEntry(route, status).containsKey(Cluster.key("HTTPRoute b"));
        cluster.rejected.clear();
        assertThat(cluster.translate().statuses()).containsEntry(route, status);

        cluster.put("Service a", "{ports: [{name: other, port: 80}]}");
        assertThat(cluster.translate().statuses()).containsKey(route).doesNotContainEntry(route, status);
    }

    @Test
    void aPartNamesItsServicePorts() {
        cluster.put("Gateway gw", "{gatewayClassName: weir, listeners: [{name: l, port: 80, protocol: HTTP}]}");
        List.of("a", "b-2").forEach(this::addRoute);
        cluster.put("Service a", "{ports: [{port: 80}]}");
        Translation translation = cluster.settle();
        assertThat(ServicePort.allIn(translation.part())).hasSize(2).isEqualTo(translation.servicePorts());
    }

    @Test
    void needsOnlyPermittedSecretsAndGivesNewContentANewId() {
        cluster.put("Gateway gw", """
                {gatewayClassName: weir, listeners: [{name: l, port: 443, protocol: HTTPS,
                  tls: {certificateRefs: [{name: cert}, {name: missing}, {name: cert, namespace: other}]}}]}""");
        cluster.put("Secret cert", "{hosts: x.test}");
        Translation first = cluster.settle();
        assertThat(first.needed()).containsOnly(Cluster.key("Secret cert"), Cluster.key("Secret missing"));
        assertThat(first.secrets()).hasSize(2);
        cluster.put("Secret cert", "{hosts: x.test}");
        assertThat(cluster.settle().secrets().keySet())
                .hasSize(2)
                .doesNotContainAnyElementsOf(first.secrets().keySet());
    }

    @Test
    void allListenersTrustTheLoadBalancer() {
        Cluster behind = new Cluster(new Settings(
                Optional.empty(),
                Optional.empty(),
                "0.0.0.0",
                "weir",
                List.of("10.0.0.0/8"),
                true,
                Optional.empty(),
                false));
        behind.put("Gateway web", "{gatewayClassName: weir, listeners: [{name: l, port: 80, protocol: HTTP}]}");
        assertThat(behind.settle().part()).contains("\"proxy-protocol\":\"accept\"", "\"trusted\":[\"10.0.0.0/8\"]");
    }

    @Test
    void aFullPoolLeavesAGatewayWithoutAddress() {
        Cluster small = new Cluster(new Settings(
                Optional.of("127.0.10.4/30"),
                Optional.empty(),
                "0.0.0.0",
                "weir",
                List.of(),
                false,
                Optional.empty(),
                false));
        for (String name : List.of("first", "second")) {
            small.put("Gateway " + name, "{gatewayClassName: weir, listeners: [{name: l, port: 80, protocol: HTTP}]}");
        }
        assertThat(small.settle().part()).contains("127.0.10.6:80").doesNotContain("second");
        assertThat(small.get("Gateway second").path("status").toString()).contains("AddressNotAssigned");
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.10.0", "127.0.10.0/31", "127.0.300.0/24", "::1/24"})
    void rejectsAPoolThatIsNoNetwork(String pool) {
        assertThatThrownBy(() -> new Settings(
                        Optional.of(pool),
                        Optional.empty(),
                        "0.0.0.0",
                        "weir",
                        List.of(),
                        false,
                        Optional.empty(),
                        false))
                .hasMessageContaining(pool);
    }

    private void putRules(String... paths) {
        cluster.put(
                "Gateway gw",
                "{gatewayClassName: weir, listeners: [{name: http, port: 80, protocol: HTTP, hostname: g.test}]}");
        cluster.put("Service a", "{ports: [{name: web, port: 80}]}");
        cluster.put(
                "HTTPRoute r",
                Stream.of(paths)
                        .map("{matches: [{path: {value: /%s}}], backendRefs: [{name: a, port: 80}]}"::formatted)
                        .collect(Collectors.joining(", ", "{parentRefs: [{name: gw}], rules: [", "]}")));
        cluster.put(
                "Ingress i",
                Stream.of(paths)
                        .map(
                                "{pathType: Prefix, path: /%s, backend: {service: {name: a, port: {number: 80}}}}"
                                        ::formatted)
                        .collect(Collectors.joining(
                                ", ", "{ingressClassName: weir, rules: [{host: i.test, http: {paths: [", "]}}]}")));
    }

    private static List<String> routes(String part) {
        return ConfigReader.read(part, "part.json").orThrow().routes().stream()
                .map(route -> route.name() + " " + route.match().path())
                .toList();
    }

    @Test
    void theNameOfARouteAndWithItItsCountsFollowItsMatch() {
        putRules("x", "y");
        List<String> before = routes(cluster.translate().part());
        putRules("new", "y", "x");

        assertThat(routes(cluster.translate().part())).hasSize(6).containsAll(before);
    }

    @Test
    void namesByPositionStayWithTheirMatches() {
        putRules("x", "y");
        AtomicInteger position = new AtomicInteger();
        String old = Pattern.compile("_(match|path)-\\w+")
                .matcher(cluster.translate().part())
                .replaceAll(name ->
                        "_" + position.getAndIncrement() % 2 + (name.group(1).equals("match") ? "_0" : ""));
        putRules("new", "y", "x");
        String updated = cluster.translateAnew(Cluster.UNLIMITED, old).part();

        assertThat(routes(updated))
                .hasSize(6)
                .contains(
                        "httproute_app_r_0_0 /x/**",
                        "httproute_app_r_1_0 /y/**",
                        "ingress_app_i_i.test_0 /x/**",
                        "ingress_app_i_i.test_1 /y/**");
        assertThat(cluster.translateAnew(Cluster.UNLIMITED, updated).part()).isEqualTo(updated);
    }

    @Test
    void withoutRoomRoutesCanStillBeChangedButNotAdded() {
        putRules("x", "y");
        String live = cluster.translate().part();
        Capacity full = new Capacity(36 * new LiveRoutes(live).characters());
        putRules("x", "z", "more");
        IntStream.range(0, 40).forEach(i -> addRoute("new" + i));
        Translation translation = cluster.translateAnew(full, live);

        assertThat(routes(translation.part()))
                .map(route -> route.split(" ", -1)[1])
                .containsExactly("/x/**", "/z/**", "/x/**", "/z/**");
        assertThat(translation.events())
                .filteredOn(event -> event.reason().equals(Translator.NO_ROOM))
                .hasSize(42);
        assertThat(translation.statuses()).doesNotContainKey(Cluster.key("HTTPRoute new0"));
    }
}
