package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.NodeCluster;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** A scanner that spreads its requests over three nodes, and the admin API of bans. */
final class BanScenario {
    private static final String SCANNER = "203.0.113.7";
    private static final String DOCUMENT = """
        weir: 1
        listeners:
          - { name: public, address: "127.0.0.1:@PORT@", trusted: [127.0.0.1], policies: [scanners] }
        policies:
          - { name: scanners, ban: { after: 21, within: 1h, on: [404], for: 1h, allow: [192.0.2.1] } }
        routes:
          - { name: open, match: { path: /open }, respond: { body: ok } }
          - { name: hidden, match: { path: /hidden/** }, respond: { status: 404 } }
        """;

    private final NodeCluster cluster;

    BanScenario(NodeCluster cluster) {
        this.cluster = cluster;
    }

    void run() {
        cluster.configure(DOCUMENT);
        scan("203.0.113.8", 20);
        scan(SCANNER, 21);
        Await.until(() -> "the ban on all nodes", () -> !statuses(SCANNER).contains(200));
        Await.until(
                () -> "the audit entry",
                () -> cluster.get(2, "/v1/audit").contains("banned " + SCANNER + " for 1h in scanners"));
        assertThat(cluster.get(0, "/v1/bans")).contains(SCANNER, "21 responses within 1h, last 404 on hidden");
        assertThat(cluster.get(0, "/v1/status")).contains("The policy scanners has 1 ban.");
        assertThat(cluster.post(
                                0,
                                "/v1/explain",
                                "{\"url\":\"http://localhost/open\",\"client\":\"" + SCANNER + "\"}",
                                cluster.token())
                        .body())
                .contains("banned by scanners");
        assertThat(cluster.send(
                                0,
                                "PUT",
                                "/v1/config?dry-run=true",
                                cluster.document(DOCUMENT.replace("scanners", "renamed")))
                        .body())
                .contains("suspends 1 ban");
        adminsAddAndLift();

        cluster.node(1).kill();
        assertThat(List.of(status(0, SCANNER, "/open"), status(2, SCANNER, "/open")))
                .containsOnly(403);
        cluster.startAgain(1);
        assertThat(statuses(SCANNER)).containsOnly(403);
        assertThat(statuses("203.0.113.8")).as("one response below the count").containsOnly(200);

        cluster.configure(DOCUMENT.replace("scanners", "renamed"));
        assertThat(cluster.delete(0, "/v1/bans?all=true").body())
                .as("also those of a former policy")
                .contains(SCANNER);
    }

    private void adminsAddAndLift() {
        Map.of("127.0.0.1", 409, "192.0.2.1", 409, "10.0.0.0/2", 400, "example.com", 400)
                .forEach((address, status) ->
                        assertThat(add(address)).as(address).isEqualTo(status));
        assertThat(add("2001:db8:1::/48")).isEqualTo(200);
        assertThat(statuses("2001:db8:1:2::3")).containsOnly(403);
        assertThat(cluster.get(2, "/v1/bans?address=2001:db8:1:2::3"))
                .contains("scraping")
                .doesNotContain(SCANNER);
        assertThat(cluster.delete(2, "/v1/bans").statusCode()).isEqualTo(400);
        assertThat(cluster.delete(2, "/v1/bans?address=2001:db8:1:2::3").body())
                .contains("still bans the whole network");
        assertThat(cluster.delete(2, "/v1/bans?address=2001:db8:1::/48").statusCode())
                .isEqualTo(200);
        assertThat(statuses("2001:db8:1:2::3")).containsOnly(200);
    }

    private int add(String address) {
        return cluster.post(0, "/v1/bans", "{\"address\":\"" + address + "\",\"reason\":\"scraping\"}", cluster.token())
                .statusCode();
    }

    private void scan(String address, int requests) {
        for (int i = 0; i < requests; i++) {
            assertThat(status(i % 3, address, "/hidden/.env" + i)).isEqualTo(404);
        }
    }

    private List<Integer> statuses(String address) {
        return IntStream.range(0, 3)
                .mapToObj(node -> status(node, address, "/open"))
                .toList();
    }

    private int status(int node, String address, String path) {
        try (WireClient client = new WireClient(new InetSocketAddress("127.0.0.1", cluster.dataPort(node)))) {
            return client.get(path, "X-Forwarded-For: " + address + "\r\n").status();
        }
    }
}
