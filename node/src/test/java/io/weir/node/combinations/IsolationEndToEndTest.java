package io.weir.node.combinations;

import static io.weir.node.combinations.CallerGateway.basic;
import static io.weir.node.combinations.CallerGateway.sentBy;
import static io.weir.node.combinations.Gateway.json;
import static io.weir.node.testkit.NeedsFeature.Feature.PORTAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.NeedsFeature;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Properties that span several callers or revisions. Each is tried for all combinations of two lists of examples. */
@Tag("cluster")
@NeedsFeature(PORTAL)
class IsolationEndToEndTest {
    private static final String ONCE = "quota: { requests: 1, per: year }";
    /** Enough for a ban. */
    private static final int TIMES = 3;

    private static CallerGateway gateway;

    private final List<String> faults = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        gateway = new CallerGateway(folder, Gateway.start(folder, CallerGateway.EMPTY));
    }

    @AfterAll
    static void stop() {
        if (gateway != null) {
            gateway.close();
        }
    }

    @AfterEach
    void hasNoFaults() {
        assertThat(faults).isEmpty();
    }

    /**
     * What Bob is not to blame for. {@code #} stands for the number of the case.
     *
     * @param route the policies and the target of {@code /#/**}
     * @param traffic gets the number of the case
     */
    private record Cause(String name, String policy, String route, IntConsumer traffic) {}

    private static String addressOf(int number) {
        return sentBy("192.0.2." + number);
    }

    private static void asBob(int number, String path, String... more) {
        gateway.statuses(
                TIMES,
                "/" + number + path,
                Stream.concat(Stream.of("Key: bob", addressOf(number)), Stream.of(more))
                        .toArray(String[]::new));
    }

    private static List<Cause> causes() {
        List<Cause> all = new ArrayList<>();
        for (String key : List.of("all", "route", "header:X-Team", "header:X-Api-Key")) {
            all.add(new Cause(
                    "Ann uses up a limit by " + key,
                    "rate-limit: { key: '" + key + "', " + ONCE + " }",
                    "policies: [key, b#, p#], to: app",
                    number -> {
                        gateway.get("/" + number + "/a", "Key: ann", "X-Team: blue");
                        asBob(number, "/a", "X-Team: blue");
                    }));
        }
        for (int status : List.of(401, 403, 429, 500)) {
            all.add(new Cause(
                    "a backend with credentials responds " + status,
                    "",
                    "policies: [key, b#], to: keyed",
                    number -> asBob(number, "/a", "Status: " + status)));
        }
        all.add(new Cause(
                "the operator injects faults",
                "fault: { abort: 429 }",
                "policies: [key, b#, p#], to: app",
                number -> asBob(number, "/a")));
        all.add(new Cause(
                "the operator moves the route", "", "policies: [key, b#], to: app", number -> asBob(number, "-moved")));
        all.add(new Cause(
                "strangers guess his password",
                "authenticate: { failure-limit: { failures: 1, per: 1d }, any-of: [{ basic: { users: '"
                        + gateway.users("bob") + "' } }] }",
                "policies: [b#, p#], to: app",
                number -> {
                    IntStream.rangeClosed(1, 11)
                            .forEach(stranger -> gateway.get(
                                    "/" + number + "/a",
                                    sentBy("10." + number + ".0." + stranger),
                                    basic("bob", "guess")));
                    gateway.statuses(TIMES, "/" + number + "/a", addressOf(number), basic("bob", "his own"));
                }));
        all.add(new Cause(
                "a login of his name makes mistakes in a portal",
                "",
                "policies: [token, b#], portal: { realm: r#, plans: [free] }",
                number -> gateway.statuses(TIMES, "/" + number + "/api/plan", gateway.bearer("bob"))));
        all.add(new Cause(
                "a policy hides a backend's 500",
                "rewrite: { response: [{ when: { status: 5xx }, status: 410 }] }",
                "policies: [key, b#, p#], to: app",
                number -> asBob(number, "/a", "Status: 500")));
        all.add(new Cause(
                "a backend rejects the key in a parameter",
                "rewrite: { request: { query: { set: { api_key: ours } } } }",
                "policies: [key, b#, p#], to: app",
                number -> asBob(number, "/a", "Status: 401")));
        all.add(new Cause(
                "the cache has a backend's 403",
                "cache: {}",
                "policies: [key, b#, p#], to: keyed",
                number -> asBob(number, "/a", "Status: 403", "Control: public, max-age=60")));
        all.add(new Cause(
                "a backend's 429 is replayed",
                "idempotency: { methods: [POST] }",
                "policies: [key, b#, p#], to: keyed",
                number -> {
                    try (WireClient client = gateway.client()) {
                        for (int attempt = 0; attempt <= TIMES; attempt++) {
                            client.send("POST /" + number + "/a HTTP/1.1\r\nHost: a\r\nKey: bob\r\nIdempotency-Key: k"
                                            + number + "\r\nStatus: 429\r\nContent-Length: 0\r\n"
                                            + sentBy("192.0.2." + number) + "\r\n\r\n")
                                    .answer();
                        }
                    }
                }));
        all.add(new Cause(
                "a provider's account has no credit",
                "budget: { key: consumer, amount: 9, per: day, other-operations: ['GET /**'], prices: { m: { input: 1, output: 1 } } }",
                "policies: [key, b#, p#], to: keyed",
                number -> asBob(number, "/a", "Status: 400")));
        all.add(new Cause(
                "the server for logins is overloaded",
                "authenticate: { any-of: [{ forward-auth: { url: 'http://@APP@/', copy-request-headers: [Status] } }] }",
                "policies: [b#, p#], to: app",
                number -> asBob(number, "/a", "Status: 429")));
        all.add(new Cause(
                "the folder of the files is missing",
                "",
                "policies: [key, b#], files: { root: /no/such/folder }",
                number -> asBob(number, "/a")));
        all.add(new Cause(
                "his client tries the hash of a query first",
                "graphql: {}",
                "policies: [key, b#, p#], to: app",
                number -> asBob(
                        number,
                        "/a?extensions="
                                + URLEncoder.encode(
                                        "{\"persistedQuery\":{\"version\":1,\"sha256Hash\":\"" + Hashes.sha256("{a}")
                                                + "\"}}",
                                        StandardCharsets.UTF_8))));
        return all;
    }

    /** The strikes of one node are counted in their order, so the earlier ones have had their effect when this returns. */
    private static void awaitBans(int number) {
        String scanner = "203.0.113." + number;
        gateway.statuses(TIMES, "/.env", sentBy(scanner));
        Await.until(
                () -> "the ban of " + scanner,
                () -> gateway.get("/.env", sentBy(scanner)).status() == 403);
    }

    private static String ban(String name, String more) {
        return "  - { name: %s, ban: { after: %d, within: 1h, on: [4xx, 500], %s } }\n".formatted(name, TIMES, more);
    }

    @Test
    void nobodyIsBannedOrLimitedForWhatOthersHaveDone() {
        StringBuilder policies = new StringBuilder(ban("everywhere", ""));
        StringBuilder routes =
                new StringBuilder("routes:\n  - { name: sold, match: { path: /sold }, policies: [key], to: app }\n");
        List<Cause> cases = new ArrayList<>();
        for (Cause cause : causes()) {
            for (String key : List.of("address", "consumer")) {
                cases.add(new Cause(cause.name + ", with a ban by " + key, cause.policy, cause.route, cause.traffic));
                String number = Integer.toString(cases.size());
                policies.append(ban("b" + number, "key: " + key));
                policies.append(cause.policy.isEmpty() ? "" : "  - { name: p" + number + ", " + cause.policy + " }\n");
                routes.append(("  - { name: r#, match: { path: /#/** }, " + cause.route + " }\n").replace("#", number));
                routes.append("""
                      - { name: moved#, match: { path: /#-moved }, to: app }
                      - { name: probe#, match: { path: /#-probe }, policies: [key, b#], to: app }
                    """.replace("#", number));
            }
        }
        String document =
                gateway.document("everywhere", policies + "" + routes + "plans: [{ name: free, routes: [sold] }]\n");
        gateway.cluster.configure(document);
        gateway.cluster.configure(document.replace("-moved", "-elsewhere"));
        IntStream.rangeClosed(1, cases.size())
                .forEach(number -> cases.get(number - 1).traffic.accept(number));
        awaitBans(1);
        for (int number = 1; number <= cases.size(); number++) {
            if (gateway.get("/" + number + "-probe", "Key: bob", addressOf(number))
                            .status()
                    != 200) {
                faults.add("Bob is banned after " + cases.get(number - 1).name);
            }
        }

        gateway.configure("routes: [{ name: keys, match: { path: /keys }, policies: [key], to: app }]\n");
        IntStream.rangeClosed(1, 110)
                .forEach(guess -> gateway.get("/keys", sentBy("64:ff9b::198.51.100.1"), "Key: guess-" + guess));
        if (gateway.get("/keys", sentBy("64:ff9b::198.51.100.2"), "Key: bob").status() != 200) {
            faults.add("Bob is limited after another client of his translator has guessed keys");
        }
    }

    @Test
    void aTeamChangesNoCountOrPriceOutsideOfItsScope() {
        String token = gateway.teamToken("team");
        List<String> examples = Stream.concat(
                        Stream.of("all", "header:X-Team", "claim:team", "claim:sub", "consumer", "route")
                                .map(key -> "rate-limit: { key: '" + key + "', " + ONCE + " }"),
                        Stream.of(
                                "ban: { after: 1, on: [401], count-on-listener: false }",
                                "rate-limit: { key: consumer, rate: 1000/s, cost: 100 }",
                                "rate-limit: { key: consumer, rate: 1000/s, cost: { response-header: X-Cost } }"))
                .toList();
        int number = 100;
        for (String example : examples) {
            for (boolean ofMain : List.of(true, false)) {
                tryTeam(token, example, ofMain, ++number);
            }
        }
    }

    /** The team puts a policy on its two routes, of which one has its own issuer, and one is in a plan. */
    private void tryTeam(String token, String policy, boolean ofMain, int number) {
        String name = "p" + number;
        String declared = "  - { name: " + name + ", " + policy + " }\n";
        boolean onListener = ofMain && policy.startsWith("ban");
        gateway.cluster.configure(gateway.document(
                onListener ? "scanners, " + name : "scanners",
                ban("scanners", "").replace("4xx", "no-route")
                        + (ofMain ? declared : "")
                        + """
                routes: [{ name: main, match: { path: /main }, policies: [token, %s], to: app }, { name: sold, match: { path: /sold }, policies: [key], to: app }]
                plans: [{ name: metered, routes: ["*sold"], price: { unit: 1 } }]
                """.formatted(ofMain && !onListener ? name : "")));
        String part = """
            weir: 1
            policies:
              - { name: own-issuer, authenticate: { consumer-groups: [shop], other-routes: keep, any-of: [{ JWT } }] } }
            %sroutes:
              - { name: own, match: { path: /shop/own }, policies: [own-issuer, %s], to: app }
              - { name: shop-sold, match: { path: /shop/sold }, policies: [key, %2$s], to: app }
            """;
        String customer = "customer-" + number;
        gateway.cluster.send(
                0, "PUT", "/v1/consumers/" + customer, "application/json", """
            {"plan":"metered","api-keys":[{"sha256":"%s"}]}""".formatted(Hashes.sha256(customer)));
        assertThat(gateway.putPart(gateway.cluster.token(), part.formatted("", "")))
                .isEqualTo(200);
        String everywhere = part.formatted(ofMain ? "" : declared, name);
        int status = gateway.putPart(token, everywhere);
        assertThat(status).as(everywhere).isIn(200, 403);

        gateway.statuses(
                TIMES,
                "/shop/own",
                gateway.bearer("cy", "team", "blue"),
                "X-Team: blue",
                "Status: 401",
                addressOf(number));
        gateway.get("/shop/sold", "Key: " + customer, "Cost: 100");
        awaitBans(number);
        String change = "the team has used " + (ofMain ? "the shared " : "its own ") + policy;
        if (gateway.get("/main", gateway.bearer("cy", "team", "blue"), "X-Team: blue", addressOf(number))
                        .status()
                != 200) {
            faults.add("a caller of another route is denied after " + change);
        }
        if (policy.contains("cost")) {
            Await.until(
                    () -> "the bill",
                    () -> gateway.billOf(customer).path("requests").asInt() == 1);
            if (gateway.billOf(customer).path("units").asInt() != 1) {
                faults.add("a request has another price after " + change);
            }
        }
        gateway.cluster.delete(0, "/v1/config/parts/shop");
    }

    @Test
    void aChangeWithoutNewAccessServesNoRequestThatWasDenied() {
        List<String> secrets = List.of("a".repeat(32), "b".repeat(32));
        String document = gateway.document("", """
              - { name: office, address: { allow: [127.0.0.0/8] } }
              - { name: staff, authorize: { consumer: ann } }
              - { name: local, authenticate: { any-of: [{ jwt: { issuer: idp, secret: "SIGNING" } }] } }
              - { name: issued, authenticate: { any-of: [{ jwt: { issuer: "https://example.com/oauth" } }] } }
            routes:
              - { name: oauth, match: { path: /oauth/token }, token-endpoint: { issuer: "https://example.com/oauth", key-set: one } }
              - { name: office, match: { path: /office }, policies: [office], to: app }
              - { name: staff, match: { path: /staff }, policies: [key, staff], to: app }
              - { name: local, match: { path: /local }, policies: [local], to: app }
              - { name: issued, match: { path: /issued }, policies: [issued], to: app }
            """.replace("SIGNING", gateway.file("one", secrets.get(0))));
        Map<String, List<String>> choices = Map.of(
                "trusted: [127.0.0.1]",
                List.of("trusted: []", "trusted: [127.0.0.1, 198.51.100.0/24]"),
                "allow: [127.0.0.0/8]",
                List.of("allow: [198.51.100.0/24]", "deny: [198.51.100.0/24]"),
                "consumer: ann",
                List.of("consumer: bob", "not: { consumer: ann }"),
                Hashes.sha256("ann"),
                List.of(Hashes.sha256("other")),
                gateway.file("one", secrets.get(0)),
                List.of(gateway.file("two", secrets.get(1))),
                "key-set: one",
                List.of("key-set: two"));
        List<List<String>> probes = new ArrayList<>();
        List.of("198.51.100.7", "127.0.0.9, 198.51.100.7", "192.0.2.200")
                .forEach(client -> probes.add(List.of("/office", sentBy(client))));
        List.of("ann", "bob", "other").forEach(key -> probes.add(List.of("/staff", "Key: " + key)));
        secrets.forEach(secret -> probes.add(List.of("/local", CallerGateway.signed(secret, "cy"))));
        // Nobody has a credential before it has been valid once.
        for (String value : List.of("key-set: two", "key-set: one")) {
            gateway.cluster.configure(document.replace("key-set: one", value));
            probes.add(List.of("/issued", "Authorization: Bearer " + issuedToken()));
        }
        choices.forEach((usual, others) -> {
            List<String> values =
                    Stream.concat(Stream.of(usual), others.stream()).toList();
            Map<String, List<Boolean>> served = new HashMap<>();
            for (String value : values) {
                gateway.cluster.configure(document.replace(usual, value));
                served.put(
                        value,
                        probes.stream()
                                .map(probe ->
                                        gateway.get(probe.get(0), probe.get(1)).status() == 200)
                                .toList());
            }
            assertThat(Set.copyOf(served.values()))
                    .as("the probes tell %s apart", values)
                    .hasSizeGreaterThan(1);
            served.forEach((before, earlier) -> {
                gateway.cluster.configure(document.replace(usual, before));
                served.forEach((after, later) -> {
                    boolean gains = IntStream.range(0, probes.size()).anyMatch(i -> later.get(i) && !earlier.get(i));
                    if (gains
                            && gateway.cluster
                                            .send(
                                                    0,
                                                    "PUT",
                                                    "/v1/config?dry-run=true&no-new-access=true",
                                                    document.replace(usual, after))
                                            .statusCode()
                                    != 409) {
                        faults.add("no new access is reported from " + before + " to " + after);
                    }
                });
            });
        });
    }

    private static String issuedToken() {
        String form = "grant_type=client_credentials";
        try (WireClient client = gateway.client()) {
            client.send("POST /oauth/token HTTP/1.1\r\nHost: a\r\n" + basic("bob", "bob")
                    + "\r\nContent-Type: application/x-www-form-urlencoded\r\nContent-Length: " + form.length()
                    + "\r\n\r\n" + form);
            return json(client.answer().body()).path("access_token").asString();
        }
    }

    @Test
    void aWayAroundAGuardOrAPriceIsRejectedAndOneAroundALimitGetsAWarning() {
        String routes = """
            routes:
              - { name: guarded, match: { path: /o/v2/** }, policies: [key, guard], to: app }
              - { name: way, match: { path: /o/v1/** }, %s, to: app }
            plans: [{ name: metered, routes: ["*"], price: { unit: 1 } }]
            """;
        Map<String, String> ways = Map.of(
                "path-rewrite",
                routes.formatted("policies: [key], path-rewrite: { prefix: /o/v1, replacement: /o/v2 }"),
                "rewrite",
                "  - { name: move, rewrite: { request: { path: '/o/v2/{path.**}' } } }\n"
                        + routes.formatted("policies: [key, move]"),
                "an adaptation",
                """
                    apis: [{ name: o, path: /o, policies: [key], versions: [{ name: v1, adapt: { from: v2 } }, { name: v2, policies: [guard], to: app }] }]
                    plans: [{ name: metered, apis: [o], price: { unit: 1 } }]
                    """);
        List<String> guards = List.of(
                "address: { allow: [10.0.0.0/8] }",
                "authorize: { group: staff }",
                "request-limits: { body: 1KiB }",
                "rate-limit: { key: consumer, rate: 100/s, cost: 5 }");
        gateway.cluster.send(
                0, "PUT", "/v1/consumers/payer", "application/json", """
            {"plan":"metered","api-keys":[{"sha256":"%s"}]}""".formatted(Hashes.sha256("payer")));
        ways.forEach((way, text) -> guards.forEach(guard -> {
            HttpResponse<String> change =
                    gateway.cluster.tryPut(0, gateway.document("", "  - { name: guard, " + guard + " }\n" + text));
            String report = change.body();
            if (!guard.startsWith("request-limits")) {
                if (change.statusCode() == 200 || !report.contains("so clients can avoid")) {
                    faults.add(way + " around " + guard + " is not rejected");
                }
                return;
            }
            assertThat(change.statusCode()).as(report).isEqualTo(200);
            assertThat(gateway.get("/o/v1/users", "Key: payer").status())
                    .as(report)
                    .isEqualTo(200);
            assertThat(gateway.backend.requests())
                    .last()
                    .extracting(WireMessage::target)
                    .isEqualTo("/o/v2/users");
            if (!report.contains("so clients can avoid")) {
                faults.add("no warning of " + way + " around " + guard);
            }
        }));
    }
}
