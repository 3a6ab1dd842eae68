package io.weir.node.billing;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Consumer;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.RouteDescription;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.ConsumerJson;
import io.weir.node.auth.Revocations;
import io.weir.node.cluster.ClusterCalls;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.Members;
import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.consumers.ConsumerStore;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.events.BlockingLog;
import io.weir.node.events.ClusterEvents;
import io.weir.node.feature.BackupRules;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import io.weir.node.routing.SnapshotCompiler;
import io.weir.node.state.EndpointStatus;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.HostResolver;
import io.weir.node.state.NodeServices;
import io.weir.node.state.Snapshots;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.InProcessCluster;
import io.weir.node.testkit.TestHead;
import io.weir.node.usage.ClusterUsage;
import io.weir.node.usage.DailyUsage;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.RouteMatch;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.admin.Bill;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes with clocks of their own go through three months. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init")
@Tag("cluster")
class ClusterBillsTest {
    private static final YearMonth APRIL = YearMonth.of(2127, 4);
    private static final YearMonth MAY = APRIL.plusMonths(1);
    private static final YearMonth JUNE = APRIL.plusMonths(2);

    /** More than two blocks. */
    private static final int MANY = 4_100;

    private static final String DOCUMENT = """
            weir: 1
            defaults: { currency: EUR }
            webhooks: [{ name: list, events: bill.* }]
            upstreams: [{ name: u, endpoints: [127.0.0.1:1] }]
            policies: [{ name: k, authenticate: { any-of: [{ api-key: { header: K } }] } }]
            routes:
              - { name: sold, match: { path: /sold }, policies: [k], to: u }
              - { name: other, match: { path: /other }, policies: [k], to: u }
            plans:
              - { name: free, routes: sold }
              - { name: gold, routes: sold, price: { fixed: %d, included: 30, unit: 1 } }
            consumers: [%s]
            """;

    private final List<Node> nodes = new ArrayList<>();
    private InProcessCluster cluster;
    private long revision;
    private List<String> april;

    private static final class Node {
        final Snapshots snapshots = new Snapshots();
        final BlockingLog log;
        final ConsumerStore store;
        final ClusterUsage usage;
        final ClusterEvents events;
        final CountingNodes counting;
        final ClusterBills bills;
        volatile Instant now = Tariff.start(APRIL);

        Node(ActorSystem<Void> system, Path folder) {
            InstantSource clock = () -> now;
            ClusterLog shared = ClusterLog.get(system);
            log = new BlockingLog(shared);
            ClusterCalls calls = ClusterCalls.start(system);
            StoredConsumers stored =
                    new StoredConsumers(() -> shared.table(StoredConsumers.TABLE), shared::tableVersion);
            Supplier<List<Consumer>> configured =
                    () -> snapshots.current().document().consumers();
            ConsumerKeys keys = new ConsumerKeys(stored, configured);
            store = new ConsumerStore(
                    stored, ConsumerStore.Log.of(shared), configured, _ -> Optional.empty(), ForkJoinPool.commonPool());
            try {
                usage = new ClusterUsage(
                        folder, 1 << 24, calls, clock, Optional.of(new DailyUsage(folder, shared, clock)), keys, "");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            events = new ClusterEvents(
                    system, snapshots, stored, _ -> new CompletableFuture<>(), _ -> new byte[0], clock);
            events.start(shared::caughtUp);
            counting = new CountingNodes(calls, usage, clock);
            bills = new ClusterBills(
                    system,
                    NodeServices.NONE
                            .with(Snapshots.class, snapshots)
                            .with(StoredConsumers.class, stored)
                            .with(ConsumerKeys.class, keys)
                            .with(ConsumerStore.class, store)
                            .with(ClusterEvents.class, events),
                    counting,
                    clock);
            bills.start(shared::caughtUp, Revocations.NONE);
        }

        void store(String... lines) {
            List<ConsumerStore.Valid> all = Stream.of(lines)
                    .map(json -> store.validate(ConsumerJson.read(Ledger.key(json.replace('\'', '"')))))
                    .toList();
            await(store.change(
                    1,
                    edits -> all.stream()
                            .map(valid -> edits.put(valid.consumer(), valid.json(), false))
                            .toList()));
        }

        void delete(String name) {
            log.catchUp();
            await(store.change(1, edits -> {
                edits.delete(name);
                return true;
            }));
        }

        void request(String consumer, String path, boolean forwarded, int status, long units) {
            log.catchUp();
            ExchangeRecord exchange = new ExchangeRecord();
            exchange.route = snapshots
                    .current()
                    .routing()
                    .match(TestHead.of("GET " + path + " HTTP/1.1\r\nHost: h"), new RouteMatch());
            exchange.consumer = ConsumerPlan.of(store.consumers().find(consumer).orElseThrow());
            exchange.upstreamStartNanos = forwarded ? 1 : 0;
            exchange.status = status;
            exchange.units = units == 0 ? -1 : units;
            usage.forLoop().accept(exchange);
            await(usage.flushAll());
        }

        Bill page(YearMonth month, String after, int limit) {
            return await(bills.page(new BillReports.Query(month, after, limit, _ -> true)))
                    .orElseThrow();
        }

        List<String> lines(YearMonth month) {
            List<String> lines = new ArrayList<>();
            String after = "";
            do {
                Bill page = page(month, after, 1_500);
                page.lines()
                        .forEach(line -> lines.add(String.join(
                                        " ",
                                        line.consumer().replaceAll(" \\w{12}", ""),
                                        line.email(),
                                        line.plan(),
                                        line.corrects(),
                                        line.days() + "d",
                                        "" + line.units(),
                                        line.amount())
                                .replaceAll(" +", " ")));
                after = page.next();
            } while (!after.isEmpty());
            return lines;
        }

        Bill.Closed awaitClosed(int count) {
            return Await.result(
                            months -> count + " closed months in " + months,
                            () -> await(bills.months()),
                            months -> months.closed().size() == count)
                    .closed()
                    .get(count - 1);
        }
    }

    private static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    @BeforeAll
    void start(@TempDir Path folder) {
        cluster = InProcessCluster.of(
                3, folder, system -> nodes.add(new Node(system, folder.resolve("usage-" + nodes.size()))));
        nodes.forEach(node -> await(node.log.log().whenCaughtUp()));
    }

    @AfterAll
    void stop() {
        nodes.forEach(node -> node.usage.close());
        cluster.close();
    }

    private void configure(int fee, String consumers) {
        GatewayConfig document = ConfigReader.read(DOCUMENT.formatted(fee, consumers), "test.yaml")
                .orThrow();
        revision++;
        nodes.forEach(node -> node.snapshots.activate(new SnapshotCompiler(FakePorts.compiler(
                        new EndpointStatus.EndpointStatuses(), FakePorts.NO_LIMITS, HostResolver.NONE))
                .compile(revision, "", document)));
        await(nodes.getFirst().bills.months());
    }

    private void goTo(YearMonth month, int day) {
        nodes.forEach(node -> node.now = month.atDay(day).atTime(12, 0).toInstant(ZoneOffset.UTC));
    }

    private int leader() {
        return IntStream.range(0, 3)
                .filter(node -> Members.of(cluster.system(node)).leads())
                .findFirst()
                .orElseThrow();
    }

    @Test
    void warnsOfARouteThatCustomersCouldUseForNothing() {
        GatewayConfig config =
                ConfigReader.read(DOCUMENT.formatted(1, ""), "test.yaml").orThrow();

        assertThat(new BillingModule().warnings(config, RouteDescription.of(config)))
                .singleElement()
                .asString()
                .contains("other", "is in no plan");
    }

    @Test
    @Order(1)
    void nothingIsStoredWithoutAPrice() {
        Node node = nodes.getFirst();
        node.store(IntStream.range(0, MANY)
                .mapToObj(number -> "{'name':'many-" + number + "','plan':'gold'}")
                .toArray(String[]::new));

        assertThat(await(node.bills.months())).isEqualTo(new Bill.Months(List.of(), List.of()));
        assertThat(await(node.log.log().tableNames())).noneMatch(table -> table.contains("bill"));
    }

    @Test
    @Order(2)
    void anOpenMonthHasTheChangesAndRequestsOfAllNodes() {
        configure(30, "{ name: moves, plan: gold }, { name: removed, plan: gold, metadata: { email: r@example.com } }");
        nodes.get(0)
                .store(
                        "{'name':'acme','plan':'free'}",
                        "{'name':'idle','plan':'gold'}",
                        "{'name':'none'}",
                        "{'name':'twice','plan':'gold','metadata':{'email':'old@example.com'}}");
        nodes.get(1).request("acme", "/sold", true, 200, 0);

        goTo(APRIL, 21);
        nodes.get(2).store("{'name':'acme','plan':'gold'}", "{'name':'idle','plan':'gold','disabled':true}");
        nodes.forEach(node -> node.request("acme", "/sold", true, 500, 4));
        nodes.get(0).request("acme", "/other", true, 200, 1);
        Stream.of(200, 429, 503).forEach(status -> nodes.get(0).request("acme", "/sold", false, status, 1));
        nodes.get(1).delete("twice");
        nodes.get(1).store("{'name':'twice','plan':'free'}");
        nodes.get(0)
                .store
                .takeOver(
                        nodes.get(0).snapshots.current().document().consumers().subList(0, 1));
        configure(30, "{ name: added, plan: gold }");

        april = nodes.get(1).lines(APRIL);
        assertThat(april)
                .filteredOn(line -> !line.startsWith("many-"))
                .containsExactlyInAnyOrder(
                        "acme free 20d 1 0.00",
                        "acme gold 10d 12 12.00",
                        "added gold 10d 0 10.00",
                        "idle gold 21d 0 21.00",
                        "moves gold 30d 0 30.00",
                        "removed r@example.com gold 21d 0 21.00",
                        "twice (former) old@example.com gold 21d 0 21.00",
                        "twice free 10d 0 0.00");
        assertThat(Set.copyOf(april)).hasSameSizeAs(april).hasSize(MANY + 8);
    }

    @Test
    @Order(3)
    void aMonthIsClosedOnceWithoutTheLinesOfAnUnfinishedAttempt() {
        Node node = nodes.get(1);
        List<Row> unfinished = Stream.of("00000000", "ffffffff")
                .map(attempt -> new Row(Ledger.key(Ledger.lines(APRIL, attempt) + "acme"), Ledger.key("[]")))
                .toList();
        node.log.write(Command.of(Ledger.put(unfinished)));

        node.now = Tariff.start(JUNE);
        assertThat(node.counting.mostCoresHavePassed(Tariff.start(MAY)))
                .as("one clock is ahead")
                .isFalse();
        nodes.forEach(each -> each.now = MonthClosing.due(APRIL).plusSeconds(1));
        node.store("{'name':'many-0','plan':'free'}");
        configure(62, "");

        assertThat(node.awaitClosed(1))
                .isEqualTo(new Bill.Closed(
                        "2127-04",
                        "2127-05-01T00:01:01Z",
                        "EUR",
                        MANY + 8,
                        MANY * 30 + 115 + ".00",
                        List.of(),
                        List.of()));
        assertThat(node.lines(APRIL)).isEqualTo(april);
        Await.until(
                () -> "the other lines are deleted",
                () -> unfinished.stream().allMatch(row -> node.log.get(Ledger.TABLE, row.key()).length == 0));
        assertThat(Await.result(
                        _ -> "an event",
                        () -> await(node.events.reports().page(0, 10)).events(),
                        events -> !events.isEmpty()))
                .singleElement()
                .asString()
                .contains("bill.closed", "\"total\":\"123115.00\"");
    }

    @Test
    @Order(4)
    void lateCountsAreCorrectionsInTheNextMonth() {
        Node behind = nodes.get((leader() + 1) % 3);
        behind.now = Tariff.start(MAY).minusSeconds(1);
        behind.request("acme", "/sold", true, 200, 5);
        goTo(MAY, 2);

        assertThat(behind.lines(APRIL)).isEqualTo(april);
        assertThat(behind.lines(MAY))
                .startsWith("acme gold 31d 0 62.00", "acme gold 2127-04 0d 5 5.00")
                .filteredOn(line -> line.contains("2127-04"))
                .hasSize(1);
    }

    @Test
    @Order(5)
    void aCustomerGetsNeitherTheLinesOfALongerNameNorOfAFormerConsumer() {
        Node node = nodes.get(2);
        Function<String, List<String>> own = name ->
                await(node.bills.statements(node.store.consumers().find(name).orElseThrow())).stream()
                        .flatMap(month -> month.lines().stream()
                                .map(line -> month.month() + " " + month.closed() + " " + line.amount()))
                        .toList();

        assertThat(own.apply("many-1")).containsExactly("2127-05 false 62.00", "2127-04 true 30.00");
        assertThat(own.apply("twice")).containsExactly("2127-05 false 0.00", "2127-04 true 0.00");
        assertThat(own.apply("none")).isEmpty();
    }

    @Test
    @Order(6)
    void restoringABackupTwiceChangesNothing() {
        Node node = nodes.getFirst();
        List<String> may = node.lines(MAY);
        SavedBills rules = new SavedBills();
        Map<String, List<Row>> saved = new TreeMap<>();
        await(node.log.log().tableNames()).stream()
                .filter(table -> rules.handling(table).equals(Optional.of(BackupRules.Handling.ADDED)))
                .forEach(table ->
                        saved.put(table, node.log.stream(table, Row.NONE, 1_000).toList()));
        node.log.write(Command.of(saved.keySet().stream()
                .map(table -> Rows.of(table, Rows.Op.DROP, List.of()))
                .toArray(Rows[]::new)));
        assertThat(await(node.bills.months()).closed()).isEmpty();

        for (int round = 0; round < 2; round++) {
            saved.forEach((table, rows) -> {
                assertThat(rows).allMatch(row -> rules.isIntact(table, row));
                node.log.write(rules.restore(table, rows, 0).orElseThrow());
            });
        }

        assertThat(node.lines(APRIL)).isEqualTo(april);
        assertThat(node.lines(MAY)).isEqualTo(may);
    }

    @Test
    @Order(7)
    void theContactOutlastsASecondSignUpAndARestore() {
        Node node = nodes.getFirst();
        String name = Consumer.SIGNED_UP_PREFIX + "a".repeat(Consumer.SIGNED_UP_DIGITS);
        node.store("{'name':'" + name + "','plan':'gold','external-id':'cus_1'}");
        node.delete(name);
        node.store("{'name':'" + name + "','plan':'free'}");

        assertThat(node.page(MAY, "portal", 1).lines())
                .extracting(Bill.Line::externalId)
                .containsExactly("cus_1", "cus_1");

        node.store("{'name':'undone','plan':'gold','external-id':'cus_2'}");
        node.request("undone", "/sold", true, 200, 1);
        node.log.write(Command.of(
                Rows.of(StoredConsumers.TABLE, Rows.Op.PUT, List.of(new Row(Ledger.key("cundone"), Row.NONE)))));
        assertThat(node.page(MAY, "u", 1).lines())
                .extracting(Bill.Line::externalId)
                .containsExactly("cus_2");

        node.store("{'name':'vanished','plan':'gold','metadata':{'email':'v@example.com'}}");
        node.request("vanished", "/sold", true, 200, 1);
        node.log.write(Command.of(
                Rows.of(StoredConsumers.TABLE, Rows.Op.PUT, List.of(new Row(Ledger.key("cvanished"), Row.NONE)))));
        assertThat(node.page(MAY, "v", 1).lines()).extracting(Bill.Line::email).containsExactly("v@example.com");
    }

    @Test
    @Order(8)
    void anotherNodeClosesTheMonthAndNamesTheOneThatIsAway() {
        int away = leader();
        Node node = nodes.get((away + 1) % 3);
        String name = cluster.name(away);
        cluster.silence(away);
        Await.until(
                () -> "a new leader of the log",
                () -> await(node.bills.months().handle((_, failure) -> failure == null)));
        goTo(JUNE, 1);

        assertThat(node.awaitClosed(2).missing()).contains(name);
        assertThat(node.lines(MAY)).contains("acme gold 2127-04 0d 5 5.00");
        assertThat(node.lines(JUNE)).contains("acme gold 30d 0 62.00").noneMatch(line -> line.contains("2127-"));
    }
}
