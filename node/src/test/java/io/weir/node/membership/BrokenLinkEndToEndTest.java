package io.weir.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Answer;
import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.KeepAliveClient;
import io.weir.node.testkit.TestBackend;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Only the link between two nodes fails. */
@Tag("cluster")
@Tag("slow")
class BrokenLinkEndToEndTest {
    private static final String KEY = "a-key-that-is-revoked-and-restored";
    private static final int QUOTA = 6;
    private static final String DOCUMENT = """
            weir: 1
            listeners: [ { name: public, address: "127.0.0.1:@PORT@" } ]
            consumers: [ { name: app, api-keys: [ { sha256: "@HASH@" } ] } ]
            upstreams:
              - { name: learned, endpoints: ["@A@", "@B@"], sticky: { key: "header:X-Client" } }
            policies:
              - { name: key, authenticate: { any-of: [{ api-key: { header: X-Client } }], failure-limit: off } }
              - { name: rate, rate-limit: { key: "header:X-Client", rate: 1000/s } }
              - { name: few, rate-limit: { key: "header:X-Client", quota: { requests: 6, per: month } } }
              - { name: many, rate-limit: { key: "header:X-Client", quota: { requests: 100, per: month } } }
              - { name: slots, concurrency: { key: "header:X-Client", max: 2 } }
            routes:
              - { name: many, match: { path: /many }, policies: [many], respond: { body: ok } }
              - { name: slots, match: { path: /slots }, policies: [slots], to: learned }
              - { name: key, match: { path: /key }, policies: [key], respond: { body: ok } }
              - { name: rate, match: { path: /rate }, policies: [rate], respond: { body: ok } }
              - { name: few, match: { path: /few }, policies: [few], respond: { body: ok } }
              - { name: learned, match: { path: /learned }, to: learned }
              - { name: text, match: { path: /text }, respond: { body: "@TEXT@" } }
            """;

    private final TestBackend first = TestBackend.saying("a");
    private final TestBackend second = TestBackend.saying("b");

    @TempDir
    private Path folder;

    @SuppressWarnings("NullAway.Init")
    private EmbeddedCluster cluster;

    @AfterEach
    void stop() {
        cluster.close();
        first.close();
        second.close();
    }

    @Test
    void oneEndOfALinkOfTheLeaderIsRemovedOnceAndTheOthersGoOn() {
        cluster = EmbeddedCluster.start(folder, 3, document("first"));
        int leader = leader();
        int middle = (leader + 1) % 3;
        int far = (leader + 2) % 3;
        cut(leader, far);

        Map<String, String> sessions = new HashMap<>();
        Await.until(
                () -> "the middle node learns of the link", () -> status(middle).contains("has no link to"));
        for (int i = 0; i < 6; i++) {
            sessions.put("early-" + i, get(middle, "/learned", "early-" + i).body());
        }
        revocationAndLiftAreInForceWhereApplied(middle);
        change(middle, "second");

        Await.until(() -> "one end stays out", () -> {
            for (int node = 0; node < 3; node++) {
                assertThat(get(node, "/text", "any").status()).isEqualTo(200);
                String client = "during-" + sessions.size();
                assertThat(get(node, "/many", client).status()).isEqualTo(200);
                sessions.put(client, get(node, "/learned", client).body());
            }
            return status(middle).contains("serves as an edge node");
        });
        int out = isCore(middle, leader) ? far : leader;
        int end = leader + far - out;
        Await.until(() -> "the removed end names the link", () -> status(out).contains("has no link to node-" + end));
        // The report pauses while the removed end starts its next member system.
        Await.until(
                () -> "so does the other end",
                () -> status(end).contains("has no link to node-" + end + ", and serves as an edge node"));
        Await.until(() -> "it is an edge node", () -> role(middle, out).equals("edge") && !isIsolated(out));
        List<Integer> all = List.of(middle, end, out);
        for (int node : all) {
            sessions.put("late-" + node, get(node, "/learned", "late-" + node).body());
            revocationAndLiftAreInForceWhereApplied(node);
            change(node, "by " + node);
            if (node != out) {
                assertThat(List.of(text(middle), text(end))).containsOnly("by " + node);
            }
            Await.until(
                    () -> "all have the change",
                    () -> all.stream().map(this::text).allMatch(("by " + node)::equals));
            rateLimitsDecide(node);
            assertThat(get(node, "/slots", "any").status()).isEqualTo(200);
        }
        assertThat(applied(lift(end, revoke(end)))).containsExactlyInAnyOrderElementsOf(all);
        assertThat(status(end) + status(out)).doesNotContain("no reply");
        assertThat(cluster.isReady(out)).isTrue();
        quotaIsExact(all);
        keepTheirEndpoints(sessions, all);
        assertThat(cluster.node(out).output()).doesNotContain("uses its share of each concurrency limit");
        Await.until(
                () -> "it explains its wait",
                () -> cluster.node(out).output().contains("waits for a link to node-" + end));

        cluster.links.heal();
        Await.until(
                () -> "it has returned",
                () -> isCore(middle, out)
                        && isCore(out, out)
                        && cluster.get(middle, "/v1/cluster").contains("\"cutOff\":[]"));
        Await.until(() -> "it has caught up", () -> cluster.status(out, "/v1/config", cluster.token()) == 200);
        change(out, "third");
        keepTheirEndpoints(sessions, all);
        rateLimitsDecide(out);
        assertThat(cluster.node(out).output().lines())
                .filteredOn(line -> line.contains("and joins again"))
                .hasSize(1);
        assertThat(cluster.node(middle)
                        .output()
                        .lines()
                        .filter(line -> line.contains("has been removed from the cluster")))
                .hasSize(1);
        assertThat(cluster.node(middle).output() + cluster.node(end).output())
                .doesNotContain("cannot reach a majority");
    }

    /** The two members that are left both count the vote of the node that is out, and must not remove each other. */
    @Test
    void aLinkBetweenFollowersThatMovesToTheTwoMembersCostsOneOfThem() {
        cluster = EmbeddedCluster.start(folder, 3, document("first"));
        int leader = leader();
        cut((leader + 1) % 3, (leader + 2) % 3);
        Await.until(() -> "one end stays out", () -> status(leader).contains("serves as an edge node"));
        int out = isCore(leader, (leader + 1) % 3) ? (leader + 2) % 3 : (leader + 1) % 3;
        int end = 3 - leader - out;

        cut(leader, end);
        Await.until(() -> "the members lose their majority", () -> isIsolated(leader) && isIsolated(end));
        cluster.links.heal((from, to) -> from == out || to == out);

        Await.until(
                () -> "the first end has joined",
                () -> !isIsolated(out) && isCore(out, out) && status(out).contains("serves as an edge node"));
        int member = isCore(out, leader) ? leader : end;
        change(member, "second");
        Await.until(
                () -> "all have the change",
                () -> IntStream.range(0, 3).mapToObj(this::text).allMatch("second"::equals));
        assertThat(cluster.node(member).output()).doesNotContain("joins again");
    }

    /** Either end may then be the one that stays out. Its voter does not hear the other one. */
    @Test
    void theNodeBetweenTheEndsCrashesAndReturns() {
        cluster = EmbeddedCluster.start(folder, 3, document("first"));
        int middle = leader();
        List<Integer> all = List.of(0, 1, 2);
        Map<String, String> sessions = new HashMap<>();
        IntStream.range(0, 32)
                .forEach(i -> sessions.put(
                        "early-" + i, get(i % 3, "/learned", "early-" + i).body()));
        cut((middle + 1) % 3, (middle + 2) % 3);
        Await.until(
                () -> "one end is an edge node",
                () -> all.stream().anyMatch(node -> role(middle, node).equals("edge")));

        cluster.node(middle).kill();
        Await.until(() -> "both ends are isolated", () -> isIsolated((middle + 1) % 3) && isIsolated((middle + 2) % 3));
        cluster.startAgain(middle);

        Await.until(
                () -> "all take part",
                () -> all.stream().noneMatch(node -> role(middle, node).isEmpty() || isIsolated(node)));
        IntStream.range(0, 48)
                .forEach(i -> sessions.put(
                        "late-" + i, get(i % 3, "/learned", "late-" + i).body()));
        keepTheirEndpoints(sessions, all);
    }

    /** The third node has restarted, so no node that the removed end reaches knows it as a former member. */
    @Test
    void aRemovedEndLearnsOfItsRemovalFromANodeThatHasNeverKnownIt() {
        cluster = EmbeddedCluster.start(folder, 3, document("first"));
        cluster.links.isolate(2);
        Await.until(() -> "its removal", () -> cluster.node(0).output().contains("has been removed from the cluster"));
        cluster.node(1).kill();
        cluster.startAgain(1);
        change(0, "second");

        cluster.links.heal((from, to) -> from + to == 3);

        Await.until(() -> "it starts over", () -> cluster.node(2).output().contains("joins again"));
        Await.until(() -> "it has the change", () -> text(2).equals("second"));
    }

    @Test
    void anEdgeNodeWithoutALinkToTheLeaderWorksThroughItsHome() {
        cluster = EmbeddedCluster.start(folder, 4, document("first"), "3:weir.node.role=edge");
        int leader = leader();
        int other = (leader + 1) % 3;
        cut(leader, 3);
        // If the leader was its home, it can be isolated until it has another one.
        Await.until(
                () -> "the edge node has a home that it reaches",
                () -> cluster.node(3)
                                .homePort()
                                .filter(port -> port != cluster.clusterPort(leader))
                                .isPresent()
                        && !isIsolated(3)
                        && cluster.isReady(3));

        quotaIsExact(List.of(3, other));
        for (int node : List.of(leader, other, 3)) {
            revocationAndLiftAreInForceWhereApplied(node);
        }
        for (int node : List.of(leader, other, 3)) {
            change(node, "by " + node);
            Await.until(() -> "the edge node has the change", () -> text(3).equals("by " + node));
        }

        rateLimitsDecide(3);
        Map<String, String> sessions = new HashMap<>();
        IntStream.range(0, 8)
                .forEach(i -> sessions.put(
                        "client-" + i, get(3, "/learned", "client-" + i).body()));
        keepTheirEndpoints(sessions, List.of(leader, other, 3));
        assertThat(cluster.node(other).output()).doesNotContain("has been removed from the cluster");
    }

    private void revocationAndLiftAreInForceWhereApplied(int node) {
        HttpResponse<String> revocation = revoke(node);
        assertThat(applied(revocation))
                .contains(node)
                .allMatch(other -> get(other, "/key", KEY).status() == 401);
        assertThat(applied(lift(node, revocation)))
                .contains(node)
                .allMatch(other -> get(other, "/key", KEY).status() == 200);
    }

    private HttpResponse<String> revoke(int node) {
        return cluster.post(node, "/v1/revocations", "{\"kind\":\"consumer\",\"value\":\"app\"}", cluster.token());
    }

    private HttpResponse<String> lift(int node, HttpResponse<String> revocation) {
        return cluster.delete(
                node,
                "/v1/revocations/" + json(revocation.body()).findValue("id").asString());
    }

    private static List<Integer> applied(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 202);
        List<Integer> nodes = new ArrayList<>();
        json(response.body()).findValue("applied").forEach(name -> nodes.add(number(name.asString())));
        return nodes;
    }

    /** So many keys that each core node owns some. */
    private void rateLimitsDecide(int node) {
        IntStream.range(0, 20)
                .forEach(key -> assertThat(get(node, "/rate", "key-" + key).status())
                        .as("key " + key)
                        .isEqualTo(200));
    }

    private void quotaIsExact(List<Integer> nodes) {
        for (int i = 0; i < QUOTA + nodes.size(); i++) {
            assertThat(get(nodes.get(i % nodes.size()), "/few", "client").status())
                    .isEqualTo(i < QUOTA ? 200 : 429);
        }
    }

    private void keepTheirEndpoints(Map<String, String> sessions, List<Integer> nodes) {
        sessions.forEach((client, endpoint) ->
                nodes.forEach(node -> assertThat(get(node, "/learned", client).body())
                        .as(client + " on node " + node)
                        .isEqualTo(endpoint)));
    }

    private void change(int node, String text) {
        HttpResponse<String> response = cluster.tryPut(node, document(text));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    private String document(String text) {
        return DOCUMENT.replace("@TEXT@", text)
                .replace("@HASH@", Hashes.sha256(KEY))
                .replace("@A@", first.address())
                .replace("@B@", second.address());
    }

    private void cut(int one, int other) {
        cluster.links.cut((from, to) -> from == one && to == other);
    }

    private int leader() {
        return Await.result(
                        _ -> "one leader",
                        () -> {
                            List<Integer> leaders = new ArrayList<>();
                            json(cluster.get(0, "/v1/cluster")).get("voters").forEach(voter -> {
                                if (voter.get("leader").asBoolean()) {
                                    leaders.add(number(voter.get("name").asString()));
                                }
                            });
                            return leaders;
                        },
                        leaders -> leaders.size() == 1)
                .getFirst();
    }

    private boolean isCore(int observer, int node) {
        return role(observer, node).equals("core");
    }

    /** Empty if it is no member. */
    private String role(int observer, int node) {
        return json(cluster.get(observer, "/v1/cluster"))
                .get("members")
                .valueStream()
                .filter(member -> member.get("name").asString().equals("node-" + node))
                .map(member -> member.get("role").asString())
                .collect(Collectors.joining());
    }

    private boolean isIsolated(int node) {
        return cluster.readiness(node).contains("\"isolated\":true");
    }

    private String status(int node) {
        return cluster.get(node, "/v1/status");
    }

    private String text(int node) {
        return get(node, "/text", "any").body();
    }

    private Answer get(int node, String path, String client) {
        try (KeepAliveClient connection = new KeepAliveClient(cluster.dataPort(node))) {
            return connection.get(path, "X-Client: " + client + "\r\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int number(String name) {
        return Integer.parseInt(name.substring("node-".length()));
    }

    private static JsonNode json(String text) {
        return DataFormat.JSON.mapper().readTree(text);
    }
}
