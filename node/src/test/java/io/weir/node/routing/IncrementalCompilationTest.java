package io.weir.node.routing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.state.Limiter;
import io.weir.node.state.Secrets;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.ConfigFiles;
import io.weir.policy.api.StagingException;
import io.weir.policy.api.testkit.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * After random changes of routes, upstreams, policies, files and secrets, a gateway responds as a new one does. The new one has its routes in the
 * opposite order, so it shows if the first route of a shape leaves anything of its own to the others.
 */
@Tag("wire")
class IncrementalCompilationTest {
    private static final int CHANGES = 20;
    private static final int ROUTES = 24;

    /** The variants of each policy. */
    private static final Map<String, List<String>> POLICIES = new TreeMap<>(Map.of(
            "schema",
            List.of(
                    "validate: { schema: 'file:a.json' }",
                    "validate: { schema: 'file:b.json' }",
                    "validate: { schema: 'file:a.json', json: { max-depth: 1 } }"),
            "rule",
            List.of(
                    "authorize: { cel: \"request.path.endsWith('/x')\" }",
                    "authorize: { cel: \"request.path.endsWith('/y')\" }"),
            "limit",
            List.of("rate-limit: { key: route, rate: 5/s }", "rate-limit: { key: address, rate: 5/s }"),
            "secret",
            List.of(
                    "headers: { request: { set: { X-Secret: { from: 'env:A' } } } }",
                    "headers: { request: { set: { X-Secret: { from: 'env:B' } } } }"),
            "edit",
            List.of(
                    "transform: { request: { body: [{ project: \"{ 'a': a }\" }] } }",
                    "transform: { request: { body: [{ project: \"{ 'b': a }\" }] } }"),
            "path",
            List.of(
                    "rewrite: { request: { path: '/inner/{path.**}' } }",
                    "rewrite: { request: { headers: { set: { X-A: b } } } }")));

    private static final List<String> POLICY_LISTS =
            List.of("", "schema", "schema, edit", "rule, limit", "limit", "secret", "path", "secret, edit");
    private static final List<String> ACTIONS = List.of("to: one", "to: one", "to: raw", "respond: { status: 202 }");
    private static final List<String> UPSTREAMS =
            List.of("", ", paths: { forward: as-sent }", ", paths: { case: sensitive }", ", host: other");
    private static final List<String> SCHEMAS =
            List.of("{ \"required\": [\"a\"] }", "{ \"required\": [\"b\"] }", "{}", "{ \"type\": 7 }");

    @Test
    void aChangedGatewayRespondsAsANewOne() {
        Seeds.ofCommit(2).forEach(seed -> {
            try (TestBackend backend = TestBackend.answering(IncrementalCompilationTest::echo)) {
                new World(new Random(seed), backend.address()).run();
            }
        });
    }

    private static String echo(WireMessage request) {
        return "HTTP/1.1 201 Created\r\nLocation: /inner/made\r\nContent-Length: 0\r\nX-Got: "
                + List.of(
                        request.start(),
                        request.values("Host"),
                        request.values("X-Secret"),
                        request.values("X-A"),
                        request.body())
                + "\r\n\r\n";
    }

    static CompilerPorts with(CompilerPorts ports, Secrets secrets, ConfigFiles files) {
        return new CompilerPorts(
                ports.statuses(),
                ports.resolver(),
                ports.certificates(),
                ports.backendTls(),
                secrets,
                files,
                ports.workers(),
                ports.services());
    }

    private static final class World implements Limiter {
        private final Random random;
        private final String backend;
        private final Map<String, String> policies = new TreeMap<>();
        private final Map<String, String> routes = new TreeMap<>();
        private final Map<String, String> files =
                new TreeMap<>(Map.of("a.json", SCHEMAS.getFirst(), "b.json", SCHEMAS.get(1)));
        private final Map<String, String> secrets = new TreeMap<>(Map.of("A", "a", "B", "b"));
        private final Map<String, String> upstreams =
                new TreeMap<>(Map.of("one", UPSTREAMS.getFirst(), "raw", UPSTREAMS.get(1)));
        private final List<String> counted = new CopyOnWriteArrayList<>();

        World(Random random, String backend) {
            this.random = random;
            this.backend = backend;
            POLICIES.forEach((name, variants) -> policies.put(name, any(variants)));
            for (int i = 0; i < ROUTES; i++) {
                setRoute("r" + i);
            }
        }

        void run() {
            try (TestGateway changed = TestGateway.start(this::ports, text(false))) {
                for (int change = 0; change < CHANGES; change++) {
                    edit();
                    edit();
                    String rejection = rejection(() -> changed.change(text(false)));
                    try (TestGateway fresh = TestGateway.start(this::ports, "weir: 1")) {
                        assertThat(rejection(() -> fresh.change(text(true))).isEmpty())
                                .as("%s: %s", files, rejection)
                                .isEqualTo(rejection.isEmpty());
                        if (rejection.isEmpty()) {
                            assertThat(responses(changed)).as(text(false)).isEqualTo(responses(fresh));
                        } else {
                            files.replaceAll((_, _) -> any(SCHEMAS.subList(0, 3)));
                        }
                    }
                }
            }
        }

        private void edit() {
            switch (random.nextInt(7)) {
                case 0 -> setRoute("r" + random.nextInt(2 * ROUTES));
                case 1 -> routes.remove(any(List.copyOf(routes.keySet())));
                case 2 ->
                    policies.replaceAll((name, before) ->
                            random.nextBoolean() ? before : any(Objects.requireNonNull(POLICIES.get(name))));
                case 3 -> files.replaceAll((_, _) -> any(SCHEMAS));
                case 4 -> upstreams.put(any(List.of("one", "raw")), any(UPSTREAMS));
                case 5 -> upstreams.put("added" + upstreams.size(), "");
                default -> secrets.replaceAll((_, _) -> "s" + random.nextInt(100));
            }
        }

        private void setRoute(String name) {
            String own = any(POLICY_LISTS);
            String action = own.matches(".*(edit|secret|path).*") ? "to: one" : any(ACTIONS);
            // Some lie below another route, so that it matters how upstreams read paths.
            String below = random.nextInt(3) == 0 ? "/r" + random.nextInt(ROUTES) : "";
            routes.put(name, "match: { path: " + below + "/" + name + "/** }, policies: [" + own + "], " + action);
        }

        private String any(List<String> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        private String text(boolean reversed) {
            Map<String, String> withEndpoints = new TreeMap<>(upstreams);
            withEndpoints.replaceAll((_, fields) -> "endpoints: ['" + backend + "']" + fields);
            List<String> lines = items(routes);
            if (reversed) {
                Collections.reverse(lines);
            }
            return """
                    weir: 1
                    listeners: [{ name: public, address: "127.0.0.1:0" }]
                    upstreams:
                    %spolicies:
                    %sroutes:
                    %s""".formatted(
                    String.join("", items(withEndpoints)), String.join("", items(policies)), String.join("", lines));
        }

        private static List<String> items(Map<String, String> byName) {
            List<String> lines = new ArrayList<>();
            byName.forEach((name, fields) -> lines.add("  - { name: " + name + ", " + fields + " }\n"));
            return lines;
        }

        private CompilerPorts ports(CompilerPorts plain) {
            ConfigFiles reader = new ConfigFiles(Path.of(""), _ -> {}, (path, _) -> bytes(files, path.toString()));
            return with(plain, ref -> bytes(secrets, ref.name()), reader).with(Limiter.Limiters.class, _ -> this);
        }

        private static byte[] bytes(Map<String, String> contents, String name) {
            return Objects.requireNonNull(contents.get(name)).getBytes(UTF_8);
        }

        private static String rejection(Runnable change) {
            try {
                change.run();
                return "";
            } catch (StagingException e) {
                return String.valueOf(e.getMessage());
            }
        }

        /** Of each route, also with its last segment in upper case. */
        private List<String> paths() {
            return routes.entrySet().stream()
                    .flatMap(route -> {
                        String path = route.getValue().replaceFirst(".*path: /(\\S+)/\\*\\*.*", "$1");
                        return Stream.of(path, path.replaceFirst("r(\\d+)$", "R$1"));
                    })
                    .toList();
        }

        private List<String> responses(TestGateway gateway) {
            List<String> seen = new ArrayList<>();
            String body = "{\"a\":{\"c\":1}}";
            for (String route : paths()) {
                try (WireClient client = gateway.client()) {
                    counted.clear();
                    WireMessage response = client.send("POST /" + route + "/%61/x HTTP/1.1\r\nHost: h\r\nContent-Type:"
                                    + " application/json\r\nContent-Length: " + body.length() + "\r\n\r\n" + body)
                            .answer();
                    seen.add(route
                            + List.of(
                                    response.status(), response.values("X-Got"), response.values("Location"), counted));
                }
            }
            seen.addAll(gateway.snapshots().current().routing().names().stream()
                    .sorted()
                    .toList());
            return seen;
        }

        @Override
        public Admission admit(byte[] key, int start, int end, long nowNanos, LimitStatus response) {
            counted.add(new String(key, start, end - start, UTF_8));
            response.set(0, 1_000_000_000L);
            return Admission.ADMITTED;
        }

        @Override
        public void await(byte[] key, int start, int end, Executor loop, Waiter waiter) {
            throw new AssertionError("every request is admitted");
        }
    }
}
