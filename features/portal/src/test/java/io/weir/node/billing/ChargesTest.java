package io.weir.node.billing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Plan;
import io.weir.config.parse.ConfigReader;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import io.weir.node.usage.PlanCounts;
import io.weir.policy.api.testkit.Seeds;
import io.weir.protocol.admin.Bill;
import java.time.Instant;
import java.time.LocalDate;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChargesTest {
    private static final YearMonth APRIL = YearMonth.of(2027, 4);
    private static final YearMonth MAY = APRIL.plusMonths(1);
    private static final String PLANS = """
            - { name: free, routes: r }
            - { name: metered, routes: r, price: { unit: 0.50, per: 1000 } }
            - { name: gold, routes: r, price: { fixed: 60, included: 3000, unit: 0.01 } }
            """;

    private final NavigableMap<Instant, Tariff.PriceList> prices =
            new TreeMap<>(Map.of(Instant.EPOCH, Tariff.PriceList.of(config("EUR", PLANS))));
    private PlanCounts.Additions counts = new PlanCounts.Additions();
    private String plan = "";
    private RevokedDays revoked = RevokedDays.NONE;

    static GatewayConfig config(String currency, String plans) {
        return ConfigReader.read("""
                weir: 1
                defaults: { currency: %s }
                policies: [{ name: k, authenticate: { any-of: [{ api-key: { header: K } }] } }]
                routes: [{ name: r, match: { path: / }, policies: [k], respond: { status: 200 } }]
                plans:
                %s
                """.formatted(currency, plans), "test.yaml").orThrow();
    }

    private void change(LocalDate day, String next) {
        if (!plan.isEmpty()) {
            counts.leave(day, "acme", plan);
        }
        if (!next.isEmpty()) {
            counts.enter(day, "acme", next);
        }
        plan = next;
    }

    private void use(int day, long units) {
        counts.use(APRIL.atDay(day), "acme", plan, 1, units);
    }

    private Charges charges() {
        NavigableMap<YearMonth, Map<String, PlanCounts>> byMonth = new TreeMap<>();
        for (Rows rows : counts.rows()) {
            Map<String, long[]> sums = new TreeMap<>();
            for (Row row : Row.unpack(rows.packed())) {
                long[] sum =
                        sums.computeIfAbsent(Ledger.text(row).substring("acme ".length()), _ -> new long[rows.width()]);
                long[] more = Row.columns(row.value(), rows.width());
                Arrays.setAll(sum, column -> sum[column] + more[column]);
            }
            sums.forEach((name, sum) -> byMonth.computeIfAbsent(PlanCounts.monthOf(rows.table()), _ -> new TreeMap<>())
                    .put(name, PlanCounts.of(Row.counts(sum))));
        }
        return new Charges(new Customer("acme", plan, "", "", ""), "acme", byMonth, revoked);
    }

    private List<Bill.Line> april() {
        return charges().lines(Tariff.of(APRIL, prices));
    }

    private static Stream<String> texts(List<Bill.Line> lines) {
        return lines.stream()
                .map(line -> "%s %dd %d/%d %s+%s=%s"
                        .formatted(
                                line.plan(),
                                line.days(),
                                line.units(),
                                line.included(),
                                line.fixed(),
                                line.usage(),
                                line.amount()));
    }

    @Test
    void aRevokedCustomerPaysNoFeeUntilTheRevocationEnds() {
        revoked = RevokedDays.sinceMillis(Instant.parse("2027-04-02T10:00:00Z").toEpochMilli());
        RevokedDays ended = revoked;
        change(APRIL.atDay(2), "gold");
        assertThat(texts(april())).containsExactly("gold 1d 0/100 2.00+0.00=2.00");

        revoked = RevokedDays.NONE;
        counts = ended.marks("acme", APRIL.atDay(21));
        counts.enter(APRIL.atDay(2), "acme", "gold");
        assertThat(texts(april())).containsExactly("gold 11d 0/1100 22.00+0.00=22.00");
    }

    @Test
    void aCustomerWithoutChangesOrRequestsPaysTheFee() {
        plan = "gold";

        assertThat(texts(april())).containsExactly("gold 30d 0/3000 60.00+0.00=60.00");
    }

    @Test
    void anUpgradeGivesTwoLinesWithTheirShares() {
        change(APRIL.atDay(6), "metered");
        use(21, 2_510);
        change(APRIL.atDay(21), "gold");
        use(21, 1_200);
        change(MAY.atDay(1), "");

        assertThat(texts(april()))
                .containsExactly("gold 10d 1200/1000 20.00+2.00=22.00", "metered 15d 2510/0 0.00+1.26=1.26");
    }

    @Test
    void leavingBeforeMidnightDoesNotSaveTheDaysFee() {
        plan = "free";
        change(APRIL.atDay(9), "gold");
        change(APRIL.atDay(9), "free");

        assertThat(texts(april())).containsExactly("free 29d 0/0 0.00+0.00=0.00", "gold 1d 0/100 2.00+0.00=2.00");
    }

    @Test
    void anUpgradeThatARestoreHasUndoneCostsOnlyItsDaysOfUse() {
        plan = "free";
        change(APRIL.atDay(9), "gold");
        use(10, 5);
        plan = "free";

        assertThat(texts(april())).containsExactly("free 29d 0/0 0.00+0.00=0.00", "gold 1d 5/100 2.00+0.00=2.00");
    }

    @Test
    void aDayCostsTheLastFeeThatThePlanHadOnIt() {
        plan = "new";
        prices.put(
                Instant.parse("2027-04-11T23:00:00Z"),
                Tariff.PriceList.of(config("JPY", "- { name: new, routes: r, price: { fixed: 10 } }")));
        prices.put(
                Instant.parse("2027-04-12T00:00:00Z"),
                Tariff.PriceList.of(config("JPY", "- { name: new, routes: r, price: { fixed: 1000 } }")));
        prices.put(Instant.parse("2027-04-21T00:00:00Z"), Tariff.PriceList.NONE);
        prices.put(
                Tariff.start(MAY),
                Tariff.PriceList.of(config("EUR", "- { name: new, routes: r, price: { fixed: 7 } }")));

        assertThat(texts(april())).containsExactly("new 10d 0/0 300+0=300");
        assertThat(texts(charges().lines(Tariff.of(MAY, prices)))).containsExactly("new 31d 0/0 7.00+0.00=7.00");
    }

    @Test
    void lateCountsFirstUseWhatWasIncludedAndAreBilledOnce() {
        plan = "gold";
        use(30, 2_900);
        List<Bill.Line> billed = new ArrayList<>(april());
        use(30, 250);

        List<Bill.Line> late = charges().corrections(MAY, Tariff.of(APRIL, prices), billed);
        billed.addAll(late);

        assertThat(texts(late)).containsExactly("gold 0d 250/100 0.00+1.50=1.50");
        assertThat(billed).extracting(Bill.Line::id).doesNotHaveDuplicates();
        assertThat(charges().corrections(MAY.plusMonths(1), Tariff.of(APRIL, prices), billed))
                .isEmpty();
    }

    @Test
    void eachDayWithAPlanIsChargedOnceInAnyHistory() {
        List<String> choices = List.of("", "free", "metered", "gold");
        Seeds.ofCommit(300).forEach(seed -> {
            Random random = new Random(seed);
            counts = new PlanCounts.Additions();
            plan = choices.get(random.nextInt(4));
            int withPlan = 0;
            int withGold = 0;
            for (LocalDate day : APRIL.atDay(1)
                    .minusDays(5)
                    .datesUntil(MAY.atEndOfMonth().plusDays(5))
                    .toList()) {
                Set<String> held = new HashSet<>(Set.of(plan));
                while (random.nextInt(3) == 0) {
                    change(day, choices.get(random.nextInt(4)));
                    held.add(plan);
                }
                if (YearMonth.from(day).equals(APRIL)) {
                    withPlan += held.equals(Set.of("")) ? 0 : 1;
                    withGold += held.contains("gold") ? 1 : 0;
                }
            }

            assertThat(april().stream().mapToInt(Bill.Line::days).sum()).isEqualTo(withPlan);
            assertThat(april().stream()
                            .mapToDouble(line -> Double.parseDouble(line.amount()))
                            .sum())
                    .isEqualTo(2.0 * withGold);
        });
    }

    @Test
    void warnsOfAPriceThatChangesPastDays() {
        GatewayConfig live = config("EUR", PLANS);

        assertThat(io.weir.config.change.PlanChanges.repriced(live, config("JPY", PLANS)))
                .singleElement()
                .asString()
                .contains("currency");

        assertThat(io.weir.config.change.PlanChanges.repriced(
                        live, config("EUR", PLANS + "- { name: new, routes: r, price: { fixed: 1 } }")))
                .isEmpty();
        assertThat(io.weir.config.change.PlanChanges.repriced(live, config("EUR", PLANS.replace("60", "70"))))
                .isEmpty();
        assertThat(io.weir.config.change.PlanChanges.repriced(live, config("EUR", "- { name: gold, routes: r }")))
                .singleElement()
                .asString()
                .contains("no longer counted");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{} | fixed",
                "{ fixed: 5, included: 9 } | unit",
                "{ fixed: -1 } | fixed",
                "{ unit: 1, per: 0 } | per"
            })
    void rejectsAnIncompletePrice(String price, String field) {
        assertThatThrownBy(() -> config("EUR", "- { name: p, routes: r, price: " + price + " }"))
                .hasMessageContaining("price")
                .hasMessageContaining(field);
    }

    @ParameterizedTest
    @CsvSource({"25, '', 5", "25, gold, 10", "4, gold, 30"})
    void aRestoreChargesAPlanFromTheDayOnWhichItGivesItBack(int day, String afterwards, int days) {
        plan = "gold";
        change(APRIL.atDay(4), "");
        plan = "gold";
        counts.enter(APRIL.atDay(day), "acme", Charges.RESTORED);
        if (afterwards.isEmpty()) {
            change(APRIL.atDay(day), "");
        }
        assertThat(april()).extracting(Bill.Line::days).containsExactly(days);
    }

    @Test
    void unitsOfAnEarlierReleaseKeepTheirPriceToo() {
        plan = "gold";
        use(5, 5_500);
        String raised = PLANS.replace("unit: 0.01", "unit: 1");
        prices.put(Instant.parse("2027-04-25T12:00:00Z"), Tariff.PriceList.of(config("EUR", raised)));

        assertThat(texts(april())).containsExactly("gold 30d 5500/3000 60.00+25.00=85.00");
    }

    @Test
    void unitsKeepTheirPriceAndTheFirstOnesAreIncluded() {
        plan = "gold";
        String raised = PLANS.replace("unit: 0.01", "unit: 1");
        counts.use(
                APRIL.atDay(5),
                "acme",
                "gold\0" + PlanCounts.atPrice("gold", new Plan.Price(0, 0, 10_000, 1), "EUR"),
                1,
                5_500);
        assertThat(texts(april())).containsExactly("gold 30d 5500/3000 60.00+25.00=85.00");
        prices.put(Instant.parse("2027-04-05T12:00:00Z"), Tariff.PriceList.of(config("EUR", raised)));
        assertThat(texts(april())).containsExactly("gold 30d 5500/3000 60.00+25.00=85.00");
        counts.use(
                APRIL.atDay(5),
                "acme",
                "gold\0" + PlanCounts.atPrice("gold", new Plan.Price(0, 0, 1_000_000, 1), "EUR"),
                1,
                10);
        assertThat(texts(april())).containsExactly("gold 30d 5510/3000 60.00+35.00=95.00");
    }
}
