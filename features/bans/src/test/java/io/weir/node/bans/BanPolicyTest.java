package io.weir.node.bans;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.parse.ConfigReader;
import io.weir.node.admin.ConfigService;
import io.weir.node.bans.decide.Ban;
import io.weir.node.bans.decide.BanKey;
import io.weir.node.configuration.Rollbacks;
import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.routing.FormerRouteTable;
import io.weir.node.state.AddressLists.Networks;
import io.weir.node.state.FormerRoutes;
import io.weir.node.state.Snapshot;
import io.weir.node.state.TrafficRecorder.ConnectionRefusal;
import io.weir.node.support.RecordTexts;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestExchange;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.Blame;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.Identity;
import io.weir.protocol.cluster.ConfigMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("wire")
class BanPolicyTest {
    private static final String PROXY = "trusted: [127.0.0.1, 10.0.0.0/8]";
    private static final String GUARDED = PROXY + ", policies: [b]";
    private static final String CLIENT = from("203.0.113.7");

    private final SimulatedBans cluster = new SimulatedBans(1);
    private final Bans bans = cluster.start("node");
    private final TestGateway gateway = TestGateway.start(
            ports -> FakePorts.with(ports, _ -> new byte[] {'s'}, ports.workers())
                    .with(Bans.class, bans),
            document(PROXY, "on: []"));

    private static String document(String listener, String ban) {
        return """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:0", %s }]
            policies:
              - { name: b, ban: { after: 2, %s } }
              - { name: keys, authenticate: { any-of: [{ api-key: { header: Key } }] } }
            consumers:
              - { name: one, api-keys: [{ sha256: "%s" }] }
              - { name: two, api-keys: [{ sha256: "%s" }] }
            routes:
              - { name: open, match: { path: /open }, respond: { body: ok } }
              - { name: gone, match: { path: /gone }, policies: [keys, b], respond: { status: 410 } }
            """.formatted(listener, ban, Hashes.sha256("one"), Hashes.sha256("two"));
    }

    private static String from(String address) {
        return "X-Forwarded-For: " + address + "\r\n";
    }

    private void configure(String listener, String ban) {
        gateway.change(document(listener, ban));
    }

    @AfterEach
    void stop() {
        gateway.close();
    }

    private void settle() {
        gateway.awaitLoops();
        cluster.run(1_000);
    }

    private int status(String path, String headers) {
        try (WireClient client = gateway.client()) {
            int status = client.get(path, headers).status();
            settle();
            return status;
        }
    }

    private List<Integer> thrice(String path, String headers) {
        return List.of(status(path, headers), status(path, headers), status(path, headers));
    }

    @Test
    void aListenerClosesTheConnectionsOfThePeerWhateverItsHeadersClaim() {
        configure("policies: [b]", "on: [no-route, 400], for: 1m");
        try (WireClient malformed = gateway.client();
                WireClient client = gateway.client()) {
            assertThat(malformed
                            .send("GET / HTTP/1.1\r\nno colon\r\n\r\n")
                            .answer()
                            .status())
                    .isEqualTo(400);
            assertThat(client.get("/.env", CLIENT).status()).isEqualTo(404);
            settle();
            WireMessage denied = client.get("/open");
            assertThat(denied.problem()).isEqualTo("banned");
            assertThat(denied.field("Retry-After")).contains("60");
            assertThat(client.isAtItsEnd()).isTrue();
        }
        assertThat(cluster.audited).map(ban -> ban.key().value()).containsExactly("127.0.0.1");
        assertThatThrownBy(() -> status("/open", ""));
        assertThat(gateway.refusals()).containsExactly(ConnectionRefusal.BANNED);
        cluster.run(60_000);
        assertThat(status("/open", "")).isEqualTo(200);
    }

    @Test
    void behindAProxyOnlyTheClientThatItNamesIsBanned() {
        configure(GUARDED, "on: 4xx, allow: [192.0.2.0/24]");
        assertThat(thrice("/none", from("198.51.100.1, 203.0.113.7, 10.1.1.1"))).containsExactly(404, 404, 403);
        try (WireClient proxy = gateway.client()) {
            assertThat(proxy.get("/open", CLIENT).status()).isEqualTo(403);
            assertThat(proxy.get("/open", from("198.51.100.1")).status()).isEqualTo(200);
        }
        for (String exempt : List.of("", from("10.1.1.1"), from("unknown"), from("192.0.2.1"))) {
            assertThat(thrice("/none", exempt)).containsOnly(404);
        }
        assertThat(cluster.audited).map(Ban::reason).containsExactly("2 responses within 1m, last 404 no-route");
    }

    @Test
    void countsIpv6ByItsNetwork() {
        configure(GUARDED, "on: 404, allow: ['2001:db8::9']");
        assertThat(Stream.of("::1", "::2", "::3", "::9", ":0:1::1")
                        .map(host -> status("/none", from("2001:db8" + host))))
                .containsExactly(404, 404, 403, 404, 404);
    }

    @ParameterizedTest
    @CsvSource({"'', true, 200", "b, true, 403", "b, false, 403"})
    void aRequestCountsOnceAndTheBanHoldsWhereThePolicyIs(String ofListener, boolean countsThere, int elsewhere) {
        configure(PROXY + ", policies: [" + ofListener + "]", "on: 4xx, count-on-listener: " + countsThere);
        assertThat(thrice("/gone", CLIENT)).containsExactly(401, 401, 403);
        assertThat(status("/open", CLIENT)).isEqualTo(elsewhere);
        assertThat(thrice("/none", from("192.0.2.1"))).endsWith(countsThere && !ofListener.isEmpty() ? 403 : 404);
    }

    @Test
    void countsByTheReasonOfADenial() {
        configure(PROXY, "on: wrong-credential");
        assertThat(thrice("/gone", CLIENT)).containsOnly(401);
        assertThat(thrice("/gone", CLIENT + "Key: guess\r\n")).containsExactly(401, 401, 403);
    }

    @Test
    void bansOnlyAuthenticatedConsumers() {
        configure(PROXY, "on: 4xx, key: consumer, allow-consumers: [two]");
        assertThat(thrice("/gone", "Key: guess\r\nX-Consumer: one\r\n")).containsOnly(401);
        assertThat(thrice("/gone", "Key: one\r\n")).containsExactly(410, 410, 403);
        assertThat(status("/gone", CLIENT + "Key: one\r\n")).isEqualTo(403);
        assertThat(thrice("/gone", "Key: two\r\n")).containsOnly(410);
    }

    @Test
    void aRequestThatHasLostItsRouteDoesNotCount() {
        configure(GUARDED, "on: 404");
        Snapshot before = gateway.snapshots().current();
        gateway.change(document(GUARDED, "on: 404").replace("/open", "/opne"));
        gateway.snapshots().formerRoutes = FormerRouteTable.after(
                FormerRoutes.NONE, before, gateway.snapshots().current(), gateway.clock.millis());

        assertThat(thrice("/open", CLIENT)).containsOnly(404);
        assertThat(thrice("/none", CLIENT)).containsExactly(404, 404, 403);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "401 | '' | '' | true",
                "404 | credentials: { bearer: 'env:A' } | '' | true",
                "401 | credentials: { bearer: 'env:A' } | '' | false",
                "429 | credentials: { bearer: 'env:A' } | '' | false",
                "403 | '' | request-headers: { set: { X-Api-Key: ours } } | false",
                "500 | '' | '' | false"
            })
    void aBackendsErrorCountsUnlessItIsAboutTheGateway(int status, String upstream, String route, boolean counts) {
        try (TestBackend backend =
                TestBackend.answering(_ -> "HTTP/1.1 " + status + " No\r\nContent-Length: 0\r\n\r\n")) {
            gateway.change(document(GUARDED, "on: [4xx, 500]")
                    + "  - { name: app, match: { path: /app }, to: app, %s }\nupstreams: [{ name: app, endpoints: ['%s'], %s }]\n"
                            .formatted(route, backend.address(), upstream));
            thrice("/app", CLIENT);
            assertThat(cluster.audited).hasSize(counts ? 1 : 0);
        }
    }

    @Test
    void aRollbackLiftsTheBansFromItsRoutesAndForgetsTheirStrikes() {
        configure(GUARDED, "on: 4xx");
        long since = bans.now();
        thrice("/gone", CLIENT);
        thrice("/none", from("192.0.2.1"));
        status("/gone", from("192.0.2.2"));
        RevisionBans revisions = new RevisionBans(bans, ConsumerKeys.NONE);

        assertThat(rollBack(revisions, since, true)).singleElement().asString().contains("left 1 ban", "203.0.113.7");
        assertThat(rollBack(revisions, bans.now() + 1, true)).isEmpty();
        assertThat(status("/open", CLIENT)).isEqualTo(403);

        assertThat(rollBack(revisions, since, false)).singleElement().asString().contains("lifted 1 ban");
        assertThat(status("/open", from("192.0.2.1"))).isEqualTo(403);
        assertThat(thrice("/gone", from("192.0.2.2"))).containsExactly(401, 401, 403);
        assertThat(thrice("/gone", CLIENT)).containsExactly(401, 401, 403);
        assertThat(cluster.audited).map(Ban::times).containsOnly(1);
    }

    private List<String> rollBack(RevisionBans revisions, long since, boolean limited) {
        CompletionStage<List<String>> notes =
                revisions.onRollback(new Rollbacks.Rollback(since, List.of("gone"), limited));
        settle();
        return notes.toCompletableFuture().join();
    }

    @Test
    void manyBansAfterARevisionAreAFinding() {
        configure(GUARDED, "on: 4xx");
        List<ConfigService.Revision> history = List.of(new ConfigService.Revision(
                "2", 2, ConfigService.RevisionState.LIVE, bans.now(), "admin", 1, ConfigMark.Note.NONE));
        RevisionBans revisions = new RevisionBans(bans, ConsumerKeys.NONE);
        for (int client = 1; client <= 5; client++) {
            assertThat(revisions.findings(history)).isEmpty();
            thrice("/gone", from("192.0.2." + client));
        }
        assertThat(revisions.findings(history))
                .singleElement()
                .asString()
                .contains("followed by 5 bans", "weir revert 2");

        ConfigService.Revision manual = history.getFirst();
        ConfigService.Revision ofController = new ConfigService.Revision(
                "9",
                9,
                ConfigService.RevisionState.LIVE,
                manual.atMillis(),
                "kubernetes",
                8,
                ConfigMark.Note.NONE,
                true,
                2);
        assertThat(revisions.findings(List.of(ofController, manual)))
                .satisfiesExactly(
                        first -> assertThat(first).asString().contains("change the objects in Kubernetes"),
                        second -> assertThat(second).asString().contains("weir revert 2"));
    }

    private static BanPolicy policy(String fields) {
        return BanPolicy.in(
                        ConfigReader.read(document(PROXY, fields), "weir.yaml").orThrow())
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({
        "shadow: false, b,     false, false, true",
        "shadow: false, other, false, false, false",
        "shadow: false, b,     true,  false, false",
        "key: consumer, b,     true,  false, true",
        "shadow: false, b,     false, true,  false",
        "shadow: true,  b,     false, true,  true",
    })
    void aPolicyHasOnlyTheBansOfItsPresentKeyAndMode(
            String field, String name, boolean ofConsumer, boolean shadow, boolean has) {
        Ban ban = new Ban(new BanKey(name, ofConsumer, "192.0.2.1", ""), 0, 1, 1, 1, "", "", shadow, List.of());

        assertThat(policy("on: 404, " + field).has(ban)).isEqualTo(has);
    }

    @Test
    void aPolicyThatCountsNothingCannotGetTheClientsOfOthersBanned() {
        assertThat(policy("on: 404").countsForOthers()).isTrue();
        assertThat(policy("on: []").countsForOthers()).isFalse();
    }

    /** The caller ann has a token of the issuer id. In a place, only a ban without an issuer, which an admin adds, has her name. */
    @ParameterizedTest
    @CsvSource({
        "false, '',   id,    true",
        "false, '',   other, false",
        "true,  '',   id,    false",
        "true,  '',   '',    true",
        "false, team, id,    false",
        "false, team, '',    true",
    })
    void aBanOfASubjectIsForItsIssuerUnlessAnAdminHasAddedIt(
            boolean declared, String place, String issuer, boolean banned) {
        ConsumerPlan ann =
                declared ? ConsumerPlan.declared("ann", Set.of(), "") : ConsumerPlan.undeclared("ann", Set.of());
        BanKey key = new BanKey("b", true, ann.key(), issuer);
        bans.table().set(key.id(), new Ban(key, 0, bans.now() + 1_000, 0, 1, "why", "", false, List.of()));
        Identity caller =
                new Identity(place.isEmpty() ? ann : ann.in(place), "jwt", Set.of(), Map.of("iss", "id"), new byte[0]);
        BanFilter filter = new BanFilter(
                policy("on: 404, key: consumer, shadow: true"),
                bans,
                Networks.NONE,
                Map.of(),
                new BanFilter.Routes(Set.of(), Set.of()));
        List<String> notes = new ArrayList<>();

        filter.explain(TestExchange.of("GET /").identifiedAs(caller), notes::add);

        assertThat(notes).hasSize(banned ? 1 : 0).allMatch(note -> note.startsWith("banned by b in shadow mode until"));
    }

    @ParameterizedTest
    @CsvSource({"address, CLIENT, true", "address, ADDRESS, true", "consumer, ADDRESS, false", "address, GATEWAY, false"
    })
    void aConsumerIsNotBlamedForWhatItsAddressHasDone(String key, Blame blame, boolean counts) {
        assertThat(policy("on: 404, key: " + key).counts(blame)).isEqualTo(counts);
    }

    @Test
    void readsABanOfVersion1() {
        String text = """
            {"key":{"policy":"b","consumer":false,"value":"192.0.2.1","issuer":""},
             "since":1,"until":2,"forgetAt":3,"times":1,"reason":"404","by":"","shadow":false}""";
        assertThat(RecordTexts.decode(text, Ban.class).routes()).isEmpty();
    }

    @Test
    void shadowOnlyReportsAndLeavesNoConsequences() {
        configure(GUARDED, "on: 404, shadow: true");
        assertThat(thrice("/none", CLIENT)).containsOnly(404);
        configure(GUARDED, "on: 404");
        assertThat(thrice("/none", CLIENT)).containsExactly(404, 404, 403);
        assertThat(cluster.audited).map(ban -> ban.shadow() + " " + ban.times()).containsExactly("true 1", "false 1");
        configure(GUARDED, "on: 404, shadow: true");
        assertThat(status("/open", CLIENT)).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "for: 1h | the responses that count",
                "on: [4o4] | a status such as 404",
                "on: banned | a status such as 404",
                "on: 404, max-for: 1m | at least 1h",
                "on: 404, key: 'header:X-User' | header:X-User",
                "on: 404, key: consumer | a ban by address",
                "on: 404, allow-consumers: [one] | key: consumer"
            })
    void rejectsMistakes(String ban, String expected) {
        assertThat(ConfigReader.read(document(GUARDED, ban), "weir.yaml"))
                .asString()
                .contains(expected);
    }
}
