package io.weir.node.combinations;

import static io.weir.node.combinations.CallerGateway.basic;
import static io.weir.node.combinations.CallerGateway.sentBy;
import static io.weir.node.combinations.Gateway.json;
import static io.weir.node.testkit.NeedsFeature.Feature.PORTAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.NeedsFeature;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nobody is served, banned, limited or billed for what another caller, a team or the operator has done. */
@Tag("cluster")
@NeedsFeature(PORTAL)
class RightCallerEndToEndTest {
    private static EmbeddedCluster cluster;
    private static CallerGateway gateway;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        cluster = EmbeddedCluster.start(folder, 1, CallerGateway.EMPTY);
        gateway = new CallerGateway(folder, cluster);
    }

    @AfterAll
    static void stop() {
        if (gateway != null) {
            gateway.close();
        }
    }

    /** The strikes of one node are counted in their order. So this also shows that the earlier ones have banned nobody else. */
    private static void awaitOnlyBanned(String policy, String... clients) {
        String path = "/v1/bans?policy=" + policy;
        Await.until(() -> cluster.get(0, path), () -> Stream.of(clients).allMatch(cluster.get(0, path)::contains));
        assertThat(json(cluster.get(0, path)).findValuesAsString("client")).containsExactlyInAnyOrder(clients);
    }

    @Test
    void usersOfOneApplicationDoNotShareResponsesThatDependOnTheirTokens() {
        gateway.configure("""
              - { name: of-app, authenticate: { any-of: [{ JWT, consumer: { claim: azp } } }] } }
              - { name: passed, authenticate: { forward-credentials: true, any-of: [{ JWT, from: { header: Token }, consumer: { claim: azp } } }] } }
              - { name: own, cache: { key: { consumer: true } } }
            routes:
              - { name: exchanged, match: { path: /exchanged }, policies: [of-app, own], to: exchanging }
              - { name: forwarded, match: { path: /forwarded }, policies: [passed, own], to: app }
            """);
        String cy = gateway.bearer("cy", "azp", "web");
        String dan = gateway.bearer("dan", "azp", "web");
        Map.of("/exchanged", "Authorization: Bearer", "/forwarded", "Token:").forEach((path, start) -> {
            List<String> bodies = Stream.of(cy, dan, cy)
                    .map(header -> gateway.get(path, header.replace("Authorization: Bearer", start))
                            .body())
                    .toList();
            assertThat(bodies.get(0)).as(path).isEqualTo(bodies.get(2)).isNotEqualTo(bodies.get(1));
        });
    }

    @Test
    void routesAndVersionsThatShareAUrlHaveTheirOwnCachedResponses() {
        gateway.configure("""
              - { name: by-id, cache: { key: { query: [id] } } }
              - { name: plain, cache: {} }
            routes:
              - { name: usual, match: { path: /both }, policies: [plain], to: app }
              - { name: beta, match: { path: /both, headers: [{ name: Beta, value: "1" }] }, policies: [plain], to: app }
            apis:
              - { name: o, path: /o, versioning: { by: "query:version" }, policies: [by-id], versions: [{ name: v1, to: app }, { name: v2, to: app }] }
            """);
        gateway.get("/o?version=v1&id=1&other=2");
        assertThat(gateway.backend.requests().getLast().toString()).contains("/o?version=v1&id=1 ");
        assertThat(Stream.of("0", "1", "0", "1")
                        .map(beta -> gateway.get("/both", "Beta: " + beta).body())
                        .distinct())
                .hasSize(2);
    }

    @Test
    void onlyACallersOwnLimitsGetItBanned() {
        gateway.configure("""
              - { name: greedy, ban: { key: consumer, after: 2, within: 1h, on: [429] } }
              - { name: of-all, rate-limit: { key: all, quota: { requests: 1, per: year } } }
              - { name: of-address, rate-limit: { key: address, quota: { requests: 1, per: year } } }
              - { name: of-each, rate-limit: { key: consumer, quota: { requests: 1, per: year } } }
            routes:
              - { name: all, match: { path: /all }, policies: [key, greedy, of-all], to: app }
              - { name: address, match: { path: /address }, policies: [key, greedy, of-address], to: app }
              - { name: each, match: { path: /each }, policies: [key, greedy, of-each], to: app }
            """);
        for (String path : List.of("/all", "/address")) {
            assertThat(gateway.get(path, "Key: ann").status()).isEqualTo(200);
            assertThat(gateway.statuses(3, path, "Key: bob")).containsOnly(429);
        }
        assertThat(gateway.statuses(3, "/each", "Key: ann")).containsExactly(200, 429, 429);
        awaitOnlyBanned("greedy", "ann");
    }

    @Test
    void guessesBanTheirAddressAndNotTheOwnerOfTheName() {
        cluster.configure(gateway.document("guessers", """
              - { name: guessers, ban: { after: 4, within: 1h, on: [401] } }
              - { name: password, authenticate: { failure-limit: { failures: 1, per: 1d }, any-of: [{ basic: { users: "%s" } }] } }
            routes: [{ name: login, match: { path: /login }, policies: [password], respond: { body: ok } }]
            """.formatted(gateway.users("bob"))));
        // Behind a translator, each IPv4 address has a limit of its own.
        for (int stranger = 1; stranger <= 10; stranger++) {
            assertThat(gateway.get("/login", sentBy("64:ff9b::198.51.100." + stranger), basic("bob", "guess"))
                            .status())
                    .isEqualTo(401);
        }
        assertThat(gateway.get("/login", sentBy("198.51.100.11"), basic("bob", "guess"))
                        .status())
                .isEqualTo(429);
        assertThat(gateway.statuses(5, "/login", sentBy("192.0.2.1"), basic("bob", "the office's")))
                .containsOnly(429);

        assertThat(Stream.of("a", "b", "c", "d")
                        .map(guess -> gateway.get("/login", sentBy("203.0.113.7"), basic("eve", guess))
                                .status()))
                .containsExactly(401, 429, 429, 429);
        awaitOnlyBanned("guessers", "203.0.113.7");
    }

    @Test
    void aRollbackLiftsTheBansThatItsChangeHasCaused() {
        String right = gateway.document("clumsy", """
              - { name: clumsy, ban: { after: 2, within: 1h, on: [401, 404, 410], for: 1d } }
            routes:
              - { name: orders, match: { path: /orders }, to: app }
              - { name: rest, match: { path: /** }, to: app }
            """);
        cluster.configure(right);
        long base = json(cluster.get(0, "/v1/config/revisions"))
                .at("/revisions/0/id")
                .asLong();
        cluster.configure(right.replace("path: /orders", "path: /ordres"));
        gateway.statuses(2, "/orders", sentBy("192.0.2.2"), "Status: 404");
        gateway.statuses(2, "/orders", sentBy("192.0.2.1"), "Status: 410");
        gateway.statuses(2, "/.env", sentBy("203.0.113.7"), "Status: 404");
        awaitOnlyBanned("clumsy", "192.0.2.1", "203.0.113.7");
        assertThat(gateway.post("/v1/config/revisions/" + base + "/restore", "").body())
                .contains("the rollback lifted 1 ban");
        awaitOnlyBanned("clumsy", "203.0.113.7");

        String guarded = right.replace("/orders }, to", "/orders }, policies: [key], to");
        cluster.send(0, "PUT", "/v1/config?confirm=1h", guarded);
        gateway.statuses(2, "/orders", sentBy("192.0.2.1"));
        awaitOnlyBanned("clumsy", "192.0.2.1", "203.0.113.7");
        cluster.clock.setTo(cluster.clock.instant().plus(Duration.ofMinutes(61)));
        Await.until(
                () -> "the automatic rollback",
                () -> gateway.get("/orders", sentBy("192.0.2.1")).status() == 200);
        awaitOnlyBanned("clumsy", "203.0.113.7");
    }

    @Test
    void bansKnowCallersByTheNamesThatAdminsUse() {
        gateway.configure("""
              - { name: abusers, ban: { key: consumer, after: 2, within: 1h, on: [4xx], allow-consumers: [monitor] } }
              - { name: guest, authenticate: { any-of: [{ anonymous: { consumer: bob } }] } }
            routes:
              - { name: api, match: { path: /api }, policies: [token, abusers], to: app }
              - { name: keys, match: { path: /keys }, policies: [key, abusers], to: app }
              - { name: trial, match: { path: /trial }, policies: [guest, abusers], to: app }
              - { name: team, match: { path: /team }, policies: [confined, abusers], to: app }
              - { name: portal, match: { path: /portal/** }, policies: [token, abusers], portal: { plans: [free] } }
              - { name: sold, match: { path: /sold }, policies: [key], to: app }
            plans: [{ name: free, routes: [sold] }]
            """);
        gateway.statuses(3, "/api", gateway.bearer("monitor"), "Status: 404");
        assertThat(gateway.statuses(2, "/portal/api/plan", gateway.bearer("ann")))
                .containsOnly(405);
        gateway.statuses(2, "/team", gateway.bearer("sam"), "Status: 404");
        awaitOnlyBanned("abusers", "ann (in the portal)", "sam (in shop)");
        assertThat(gateway.get("/keys", "Key: ann").status()).isEqualTo(200);

        assertThat(cluster.delete(0, "/v1/bans?consumer=sam").statusCode()).isEqualTo(200);
        assertThat(gateway.post("/v1/bans", "{'consumer':'tom'}").statusCode()).isEqualTo(200);
        assertThat(List.of(
                        gateway.get("/team", gateway.bearer("sam")).status(),
                        gateway.get("/team", gateway.bearer("tom")).status()))
                .containsExactly(200, 403);
        assertThat(gateway.post("/v1/bans", "{'consumer':'bob'}").body())
                .contains("does not hold for requests without a credential");
    }

    @Test
    void anUnverifiedAddressNamesNobody() {
        gateway.configure("""
              - { name: by-mail, authenticate: { any-of: [{ JWT, consumer: { claim: email } } }] } }
              - { name: boss, authorize: { claim: { name: email, value: ada@example.com } } }
              - { name: required, authenticate: { any-of: [{ JWT, required-claims: { email: ada@example.com } } }] } }
              - { name: told, authenticate: { forward: { X-Email: "{claim.email}" }, any-of: [{ JWT } }] } }
              - { name: nested, authenticate: { any-of: [{ JWT, consumer: { claim: user.email } } }] } }
            routes:
              - { name: required, match: { path: /required }, policies: [required], to: app }
              - { name: told, match: { path: /told }, policies: [told], to: app }
              - { name: nested, match: { path: /nested }, policies: [nested], to: app }
              - { name: named, match: { path: /named }, policies: [by-mail], to: app }
              - { name: ruled, match: { path: /ruled }, policies: [token, boss], to: app }
            """);
        for (boolean verified : List.of(true, false)) {
            Map<String, Object> user = Map.of("email", "ada@example.com", "email_verified", verified);
            String token = gateway.bearer("eve", "email", "ada@example.com", "email_verified", verified, "user", user);
            assertThat(Stream.of("/named", "/required", "/nested", "/ruled", "/told")
                            .map(path -> gateway.get(path, token).status()))
                    .isEqualTo(verified ? List.of(200, 200, 200, 200, 200) : List.of(401, 401, 401, 403, 200));
            assertThat(gateway.backend.requests())
                    .last()
                    .matches(request -> request.field("X-Email").isPresent() == verified);
        }
    }

    @Test
    void equalSubjectsOfTwoIssuersHaveTheirOwnQuotas() {
        String both = """
              - { name: yearly, rate-limit: { key: consumer, quota: { requests: 1, per: year } } }
              - { name: partners, authenticate: { any-of: [{ jwt: { issuer: other, secret: '@SECRET@'%s } }] } }
            routes:
              - { name: own, match: { path: /own }, policies: [token, yearly], to: app }
              - { name: partners, match: { path: /partners }, policies: [partners, yearly], to: app }
            """;
        assertThat(cluster.tryReplace(0, gateway.document("", both.formatted("")))
                        .body())
                .contains("equal subjects of idp and other share the counts of", "per-issuer: true");

        gateway.configure(both.formatted(", consumer: { per-issuer: true }"));

        assertThat(gateway.statuses(2, "/own", gateway.bearer("kim"))).containsExactly(200, 429);
        assertThat(gateway.statuses(2, "/partners", gateway.bearer("kim", "iss", "other")))
                .containsExactly(200, 429);
        assertThat(gateway.get("/partners", gateway.bearer("ann", "iss", "other"))
                        .status())
                .isEqualTo(200);
        assertThat(gateway.backend.requests().stream().flatMap(request -> request.field("X-Consumer-Name").stream()))
                .contains("ann (in other)");
        assertThat(gateway.get("/own", gateway.bearer("ivy (in other)")).status())
                .isEqualTo(401);
        gateway.post("/v1/revocations", "{'kind':'consumer','value':'joe (in other)'}");
        assertThat(gateway.get("/partners", gateway.bearer("joe", "iss", "other"))
                        .status())
                .isEqualTo(401);
        assertThat(gateway.get("/own", gateway.bearer("joe")).status()).isEqualTo(200);
        assertThat(cluster.tryPut(0, gateway.document("", both.formatted(", consumer: { per-issuer: false }")))
                        .body())
                .contains("the subjects of other start anew in yearly", "not-accepted");
    }

    @ParameterizedTest
    @ValueSource(strings = {"rate: 1/h", "quota: { requests: 1, per: year }"})
    void aLimitCountsTheAddressesOfOneNetworkTogether(String allowance) {
        gateway.configure("""
              - { name: per-network, rate-limit: { key: address, %s } }
            routes:
              - { name: limited, match: { path: /limited }, policies: [per-network], to: app }
            """.formatted(allowance));

        assertThat(Stream.of("2001:db8:0:1::a", "2001:db8:0:1::b", "2001:db8:0:2::a")
                        .map(address -> gateway.get("/limited", CallerGateway.sentBy(address))
                                .status()))
                .containsExactly(200, 429, 200);
    }

    @Test
    void theClaimsOfATeamsIssuerDoNotReachTheCountsOfOthers() {
        gateway.configure("""
              - { name: per-team, rate-limit: { key: "claim:team", quota: { requests: 1, per: year } } }
            routes:
              - { name: main, match: { path: /main }, policies: [token, per-team], to: app }
              - { name: team, match: { path: /team }, policies: [confined, per-team], to: app }
            """);
        assertThat(gateway.statuses(2, "/team", gateway.bearer("eve", "team", "blue")))
                .containsExactly(200, 429);
        assertThat(gateway.statuses(2, "/main", gateway.bearer("cy", "team", "blue")))
                .containsExactly(200, 429);
    }

    @Test
    void aTeamCannotResetTheCountsOfAnother() {
        gateway.configure("""
              - { name: by-team, rate-limit: { key: "claim:team", quota: { requests: 1, per: year } } }
              - { name: of-lab, authenticate: { consumer-groups: [lab], other-routes: keep, any-of: [{ JWT } }] } }
            routes: [{ name: lab, match: { path: /lab }, policies: [of-lab, by-team], to: app }]
            """);
        String part =
                "weir: 1\nroutes: [{ name: cart, match: { path: /shop/** }, policies: [confined, by-team], to: app }]\n";
        assertThat(gateway.putPart(gateway.teamToken("neighbour"), part)).isEqualTo(403);
        assertThat(cluster.send(0, "PUT", "/v1/config/parts/shop?dry-run=true", part)
                        .body())
                .contains("the counts of by-team start anew for route");
    }

    @Test
    void aTeamChangesNoPriceAndNoCountOfOthers() {
        String main = gateway.document("logins", """
              - { name: logins, ban: { on: [401], count-on-listener: false } }
              - { name: of-backend, rate-limit: { key: all, rate: 100/s } }
              - { name: of-team, rate-limit: { key: "metadata:team", rate: 100/s } }
              - { name: once, idempotency: {} }
              - { name: of-client, rate-limit: { key: address, rate: 100/s } }
              - { name: dear, rate-limit: { key: consumer, rate: 100/s, cost: 2 } }
            routes: [{ name: main, match: { path: /main }, policies: [key, of-backend, of-client, of-team, once, dear], to: app }]
            plans: [{ name: metered, routes: ["*"], price: { unit: 1 } }]
            """);
        cluster.configure(main);
        String part = """
            weir: 1
            policies: [{ name: own, rate-limit: { key: consumer, rate: 1000/s, cost: 100 } }]
            routes: [{ name: shop-cart, match: { path: /shop/** }, policies: [key, %s], to: app }]
            """;
        assertThat(cluster.send(0, "PUT", "/v1/config/parts/shop", part.formatted(""))
                        .statusCode())
                .isEqualTo(200);
        String token = gateway.teamToken("team");
        try {
            Map.of(
                            "own",
                            403,
                            "dear",
                            403,
                            "logins",
                            403,
                            "of-backend",
                            403,
                            "of-team",
                            403,
                            "once",
                            403,
                            "of-client",
                            200)
                    .forEach((policy, status) -> assertThat(gateway.putPart(token, part.formatted(policy)))
                            .as(policy)
                            .isEqualTo(status));
            assertThat(cluster.send(0, "PUT", "/v1/config", main.replace("cost: 2", "cost: 10"))
                            .body())
                    .contains("route main is billed as 10 units from now on, instead of 2 units");
        } finally {
            cluster.delete(0, "/v1/config/parts/shop");
        }
    }

    @Test
    void aKeyThatWasRemovedIsNewAccessWhenItReturns() {
        String routes = "routes: [{ name: keys, match: { path: /keys }, policies: [key], to: app }]\n";
        String leaked = gateway.document("", routes);
        gateway.configure(routes);
        String rotated = leaked.replace(Hashes.sha256("ann"), Hashes.sha256("new"));
        assertThat(cluster.send(0, "PUT", "/v1/config?no-new-access=true", rotated)
                        .statusCode())
                .isEqualTo(200);
        assertThat(cluster.send(0, "PUT", "/v1/config?no-new-access=true", leaked)
                        .body())
                .contains("new-access", "of ann valid again");
    }

    @Test
    void aBillHasTheReportedCostsAndNoDaysOfARevocation() {
        Instant month = YearMonth.from(cluster.clock.instant().atZone(ZoneOffset.UTC))
                .plusMonths(1)
                .atDay(1)
                .atStartOfDay()
                .toInstant(ZoneOffset.UTC);
        cluster.clock.setTo(month.plus(Duration.ofHours(36)));
        gateway.configure("""
              - { name: reported, rate-limit: { key: consumer, rate: 1000/s, cost: { response-header: X-Cost } } }
            routes: [{ name: sold, match: { path: /sold }, policies: [key, reported], to: app }]
            plans: [{ name: gold, routes: [sold], price: { fixed: 310, unit: 1 } }]
            """);
        String customer = "{\"plan\":\"%s\",\"api-keys\":[{\"sha256\":\"" + Hashes.sha256("acme") + "\"}]}";
        cluster.send(0, "PUT", "/v1/consumers/acme", "application/json", customer.formatted("gold"));
        Stream.of("0", "0", "5", "none").forEach(cost -> gateway.get("/sold", "Key: acme", "Cost: " + cost));
        Await.until(
                () -> gateway.billOf("acme").toString(),
                () -> gateway.billOf("acme").path("requests").asInt() == 4);
        assertThat(gateway.billOf("acme").path("units").asInt()).isEqualTo(6);
        int days = gateway.billOf("acme").path("days").asInt();

        String revocation = json(gateway.post("/v1/revocations", "{'kind':'consumer','value':'acme'}")
                        .body())
                .findValue("id")
                .asString();
        assertThat(gateway.billOf("acme").path("days").asInt()).isEqualTo(1);
        cluster.clock.setTo(cluster.clock.instant().plus(Duration.ofDays(4)));
        gateway.post("/v1/revocations", "{'kind':'consumer','value':'acme'}");
        cluster.clock.setTo(cluster.clock.instant().plus(Duration.ofDays(6)));
        cluster.delete(0, "/v1/revocations/" + revocation);
        Await.until(
                () -> gateway.billOf("acme").toString(),
                () -> gateway.billOf("acme").path("days").asInt() == days - 9);

        cluster.send(0, "PUT", "/v1/consumers/acme", "application/json", customer.formatted("Gold"));
        Await.until(
                () -> "the unknown plan in the status",
                () -> cluster.get(0, "/v1/status").contains("is that of 1 stored consumer"));
    }

    private static WireMessage portal(String method, String call, String login, String json) {
        try (WireClient client = gateway.client()) {
            return client.send(method + " /portal/api/" + call + " HTTP/1.1\r\nHost: a\r\n" + login
                            + "\r\nContent-Type: application/json\r\nContent-Length: " + json.length() + "\r\n\r\n"
                            + json.replace('\'', '"'))
                    .answer();
        }
    }

    @Test
    void aChangeNamesThePayingCompaniesWhoseOwnersItLocksOut() {
        String document = gateway.document("", """
            routes:
              - { name: portal, match: { path: /portal/** }, policies: [token], portal: { plans: [silver], company-claim: org } }
              - { name: sold, match: { path: /sold }, policies: [key], to: app }
            plans: [{ name: silver, routes: [sold], price: { fixed: 10 } }]
            """);
        cluster.configure(document);
        String owner = gateway.bearer("owner", "org", "initech");
        assertThat(portal("PUT", "plan", owner, "{'plan':'silver'}").status()).isEqualTo(200);
        String token = json(portal("POST", "team/invitations", owner, "{'role':'owner'}")
                        .body())
                .path("token")
                .asString();
        assertThat(portal("POST", "invitation/accept", gateway.bearer("owner"), "{'token':'" + token + "'}")
                        .body())
                .as("an owner who has left the company")
                .contains("yourself");
        assertThat(cluster.send(0, "PUT", "/v1/config", document.replace(", company-claim: org", ""))
                        .body())
                .contains("without the company-claim org, the owners of these accounts can no longer reach them");
    }

    @Test
    void aResponseForAnExchangedTokenIsSharedOnlyIfItSaysSo() {
        gateway.configure("""
              - { name: of-all, cache: {} }
            routes: [{ name: me, match: { path: /me/** }, policies: [token, of-all], to: exchanging }]
            """);
        Map.of("must-revalidate", 2, "public", 1)
                .forEach((directive, bodies) -> assertThat(Stream.of("cy", "dan")
                                .map(user -> gateway.get(
                                                "/me/" + directive,
                                                gateway.bearer(user),
                                                "Control: max-age=60, " + directive)
                                        .body())
                                .distinct())
                        .hasSize(bodies));
    }

    @Test
    void rollbacksOfConsumersAndRolloutsLiftTheirBans() {
        String right = gateway.document("hasty", """
              - { name: hasty, ban: { after: 2, within: 1h, on: [4xx] } }
            routes: [{ name: shop, match: { path: /shop }, policies: [key], to: app }]
            """);
        cluster.configure(right);
        long base = json(cluster.get(0, "/v1/config/revisions"))
                .at("/revisions/0/id")
                .asLong();
        cluster.configure(right.replace(Hashes.sha256("bob"), Hashes.sha256("typo")));
        gateway.statuses(2, "/shop", "Key: bob", sentBy("192.0.2.31"));
        awaitOnlyBanned("hasty", "192.0.2.31");
        gateway.post("/v1/config/revisions/" + base + "/restore?accept=bob", "");
        awaitOnlyBanned("hasty");

        assertThat(cluster.send(
                                0,
                                "POST",
                                "/v1/rollouts/shop",
                                "application/json",
                                "{\"to\":\"keyed\",\"steps\":\"1%\"}")
                        .statusCode())
                .isEqualTo(200);
        gateway.statuses(2, "/shop", "Key: bob", "Status: 404", sentBy("192.0.2.32"));
        awaitOnlyBanned("hasty", "192.0.2.32");
        cluster.delete(0, "/v1/rollouts/shop");
        awaitOnlyBanned("hasty");
    }

    @Test
    void clientsOfARemovedVersionAreNotBanned() {
        String both = gateway.document("picky", """
              - { name: picky, ban: { after: 2, within: 1h, on: [4xx] } }
            apis: [{ name: v, path: /v, versioning: { by: "header:V" }, versions: [{ name: v1, default: true, to: app }, { name: v2, to: app }] }]
            """);
        cluster.configure(both);
        cluster.configure(both.replace("{ name: v1, default: true, to: app }, ", ""));
        assertThat(gateway.statuses(3, "/v/a", "V: v1", sentBy("192.0.2.41"))).containsOnly(400);
        assertThat(gateway.statuses(3, "/v/a", sentBy("192.0.2.42"))).doesNotContain(200, 403);
        gateway.statuses(2, "/v/a", "V: v2", "Status: 404", sentBy("192.0.2.43"));
        awaitOnlyBanned("picky", "192.0.2.43");

        String byPath = both.replace("name: v, path: /v, versioning: { by: \"header:V\" }", "name: w, path: /w");
        cluster.configure(byPath);
        cluster.configure(byPath.replace(", { name: v2, to: app }", ""));
        gateway.statuses(3, "/w/v2/a", "Status: 404", sentBy("192.0.2.44"));
        gateway.statuses(2, "/w/v1/a", "Status: 404", sentBy("192.0.2.45"));
        awaitOnlyBanned("picky", "192.0.2.43", "192.0.2.45");
    }

    @Test
    void aTeamSetsNoPricesForABudgetOfOthers() {
        gateway.configure("""
              - { name: prepaid, budget: { key: consumer, balance: 50 } }
              - { name: priced, budget: { key: consumer, amount: 50, per: month, prices: { m: { input: 1, output: 1 } } } }
            routes: [{ name: chat, match: { path: /chat }, policies: [key, prepaid, priced], to: app }]
            """);
        String part = """
            weir: 1
            policies: [{ name: own, budget: { key: consumer, amount: 9, per: day, prices: { m: { input: 900, output: 900 } } } }]
            routes: [{ name: shop-chat, match: { path: /shop/** }, policies: [key, %s], to: app }]
            """;
        String token = gateway.teamToken("pricer");
        try {
            assertThat(Stream.of("own, prepaid", "own", "priced, prepaid")
                            .map(policies -> gateway.putPart(token, part.formatted(policies))))
                    .containsExactly(403, 200, 200);
        } finally {
            cluster.delete(0, "/v1/config/parts/shop");
        }
    }

    @Test
    void aCostIsFreeOnlyIfAllItsPartsAreKnown() {
        gateway.configure("""
              - { name: parts, rate-limit: { key: consumer, rate: 1000/s, cost: { response-json: [/zero, /missing] } } }
            routes: [{ name: sold, match: { path: /sold }, policies: [key, parts], to: app }]
            plans: [{ name: metered, routes: [sold], price: { unit: 1 } }]
            """);
        cluster.send(
                0,
                "PUT",
                "/v1/consumers/partly",
                "application/json",
                "{\"plan\":\"metered\",\"api-keys\":[{\"sha256\":\"" + Hashes.sha256("partly") + "\"}]}");
        gateway.get("/sold", "Key: partly");
        Await.until(
                () -> "the bill",
                () -> gateway.billOf("partly").path("requests").asInt() == 1);
        assertThat(gateway.billOf("partly").path("units").asInt()).isEqualTo(1);
    }

    @Test
    void subjectsOfTwoIntrospectionServersAreTwoCallers() {
        gateway.configure("""
              - name: asked
                authenticate:
                  any-of:
                    - introspection: { endpoint: "http://@APP@/a", client-id: a, client-secret: "@SECRET@", from: { header: A } }
                    - introspection: { endpoint: "http://@APP@/b", client-id: a, client-secret: "@SECRET@", from: { header: B } }
              - { name: of-each, cache: { key: { consumer: true } } }
            routes: [{ name: asked, match: { path: /asked }, policies: [asked, of-each], to: app }]
            """);
        assertThat(Stream.of("A: t", "B: t", "A: t")
                        .map(token -> gateway.get("/asked", token).body())
                        .distinct())
                .hasSize(2)
                .allMatch(body -> body.contains("active"));
    }
}
