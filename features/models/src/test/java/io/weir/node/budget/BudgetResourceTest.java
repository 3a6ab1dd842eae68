package io.weir.node.budget;

import static io.weir.node.admin.AdminClient.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.Configuration;
import io.weir.node.admin.AdminClient;
import io.weir.node.admin.ConfigService.Live;
import io.weir.node.admin.FakeNode;
import io.weir.node.consumers.ConsumerStore;
import io.weir.node.state.NetworkCounts;
import io.weir.node.testkit.LocalCalls;
import io.weir.node.testkit.TestConsumers;
import io.weir.policy.api.ClusterState;
import io.weir.policy.api.testkit.LocalState;
import io.weir.protocol.hash.Sha256;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The results of {@code /v1/budgets}, of top-ups, and of the budgets' part in the status. */
@Tag("wire")
class BudgetResourceTest {
    private static final String DOCUMENT = """
            weir: 1
            defaults: { currency: CHF }
            upstreams: [{ name: a, endpoints: ["127.0.0.1:1"] }]
            consumers: [{ name: ann, metadata: { team: lab } }, { name: bob, metadata: { team: lab } }, { name: cy }]
            policies:
              - { name: keys, authenticate: { any-of: [{ api-key: { header: X-Key } }] } }
              - { name: company, budget: { key: all, balance: 10, prices: { m: { input: 1, output: 1 } } } }
              - { name: each, budget: { key: consumer, balance: 1, amounts: { cy: 3 } } }
              - { name: team, budget: { key: "metadata:team", balance: 5 } }
              - { name: tenant, budget: { key: "header:X-Tenant", balance: 1 } }
            routes: [{ name: r, to: a, policies: [keys, company, each, team, tenant] }]
            """;

    private final FakeNode node = new FakeNode();
    private final Map<String, LocalState> states = new ConcurrentHashMap<>();
    private final BudgetNotices notices = node.get(BudgetCounters.class).notices;
    private final AdminClient admin;

    BudgetResourceTest() {
        node.live = new Live(12, Sha256.hex(DOCUMENT), Configuration.of(DOCUMENT));
        node.states = policy -> state(policy.name());
        admin = AdminClient.of(node);
    }

    @AfterEach
    void stop() {
        admin.close();
    }

    private LocalState state(String policy) {
        return states.computeIfAbsent(policy, _ -> new LocalState(InstantSource.system()));
    }

    private ClusterState.Reservation reserve(String policy, String key, long amount) {
        return state(policy)
                .reserve(key, amount, Long.MAX_VALUE, Instant.MAX)
                .toCompletableFuture()
                .join()
                .orElseThrow();
    }

    private void spend(String policy, String key, long amount) {
        reserve(policy, key, amount).settle(amount);
    }

    private static String row(JsonNode budget) {
        return Stream.of("policy", "key", "amount", "spent", "reserved", "left", "usedUp")
                .map(field -> budget.path(field).asString())
                .collect(Collectors.joining(" "));
    }

    private List<String> rows(String query) throws Exception {
        return json(admin.get("/v1/budgets" + query))
                .path("budgets")
                .valueStream()
                .map(BudgetResourceTest::row)
                .toList();
    }

    private List<String> problems() {
        ConsumerStore consumers = new TestConsumers(node.get(ConsumerStore.KeyCheck.class)).store(List::of);
        BudgetStatus status = new BudgetStatus(
                new BudgetDirectory(node, consumers.consumers(), NetworkCounts.ALWAYS),
                new Budgets(node.states, InstantSource.system()),
                notices,
                new LocalCalls("node-1"));
        return status.findings().toCompletableFuture().join().stream()
                .map(problem -> problem.severity() + " " + problem.name() + " " + problem.text())
                .toList();
    }

    @Test
    void listsAllBudgetsWithTheirUse() throws Exception {
        spend("company", "all", 1_250_000);
        spend("each", "ann", 1_000_000);
        spend("team", "lab", 1_250_000);
        reserve("each", "bob", 500_000);

        assertThat(rows(""))
                .containsExactly(
                        "company all 10.00 1.25 0.00 8.75 false",
                        "each * 1.00 0.00 0.00 1.00 false",
                        "each ann 1.00 1.00 0.00 0.00 true",
                        "each bob 1.00 0.00 0.50 0.50 false",
                        "each cy 3.00 0.00 0.00 3.00 false",
                        "team * 5.00 0.00 0.00 5.00 false",
                        "team lab 5.00 1.25 0.00 3.75 false",
                        "tenant * 1.00 0.00 0.00 1.00 false");
        assertThat(rows("?policy=company")).hasSize(1);
        assertThat(rows("?key=bob"))
                .containsExactly("each bob 1.00 0.00 0.50 0.50 false", "team lab 5.00 1.25 0.00 3.75 false");
        assertThat(json(admin.get("/v1/budgets")).path("currency").asString()).isEqualTo("CHF");
        assertThat(admin.get("/v1/budgets?policy=eahc").body()).contains("each");
    }

    @Test
    void aTopUpCountsOnce() throws Exception {
        String payment = "{\"key\":\"lab\",\"amount\":\"2.50\",\"id\":\"payment-1\"}";

        JsonNode first = json(admin.post("/v1/budgets/team/top-ups", payment));
        JsonNode second = json(admin.post("/v1/budgets/team/top-ups", payment));

        assertThat(List.of(first, second))
                .map(result -> row(result.path("budget")) + " " + result.path("repeated"))
                .containsExactly("team lab 7.50 0.00 0.00 7.50 false false", "team lab 7.50 0.00 0.00 7.50 false true");
        assertThat(admin.post("/v1/budgets/team/top-ups", payment.replace("2.50", "-1"))
                        .statusCode())
                .isEqualTo(400);
        assertThat(admin.post("/v1/budgets/each/top-ups", payment).statusCode())
                .as("no consumer")
                .isEqualTo(404);
    }

    @Test
    void aBudgetWhoseRestIsReservedIsUsedUpUntilThatIsReleased() {
        spend("company", "all", 9_000_000);
        ClusterState.Reservation lost = reserve("company", "all", 900_000);
        notices.onRejected("company", new BudgetKey("all", "all", ""), 200_000, Instant.MAX);

        assertThat(problems()).singleElement().asString().startsWith("critical company used up");
        lost.settle(0);
        assertThat(problems()).isEmpty();
    }

    @Test
    void aKeyWithoutACeilingGetsNoTopUp() throws Exception {
        String unlimited = DOCUMENT.replaceFirst("balance: 5\\b", "amount: unlimited, per: year");
        node.live = new Live(13, Sha256.hex(unlimited), Configuration.of(unlimited));

        assertThat(admin.post("/v1/budgets/team/top-ups", "{\"key\":\"lba\",\"amount\":\"1\"}")
                        .body())
                .contains("has no ceiling in the budget team");
    }

    @Test
    void aBudgetThatIsUsedUpIsAProblemUntilATopUp() throws Exception {
        spend("company", "all", 9_900_000);
        spend("tenant", "s3cret", 1_000_000);
        notices.onRejected("company", new BudgetKey("all", "all", ""), 200_000, Instant.MAX);
        notices.onRejected("tenant", new BudgetKey("s3cret", BudgetKey.HIDDEN, ""), 1, Instant.MAX);
        notices.warn("m", "it has a gap");

        assertThat(problems())
                .containsExactlyInAnyOrder(
                        "critical company used up: requests of all get 429 until a top-up",
                        "warning tenant used up: requests of (hidden) get 429 until a top-up",
                        "warning m it has a gap");
        assertThat(rows("?policy=company&key=all")).containsExactly("company all 10.00 9.90 0.00 0.10 true");

        admin.post("/v1/budgets/company/top-ups", "{\"key\":\"all\",\"amount\":\"1\"}");

        assertThat(problems()).hasSize(2).noneMatch(problem -> problem.contains("company"));
    }
}
