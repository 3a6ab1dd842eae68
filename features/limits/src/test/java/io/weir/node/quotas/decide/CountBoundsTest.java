package io.weir.node.quotas.decide;

import static io.weir.node.quotas.decide.QuotaCredit.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.quotas.decide.QuotaLedger.Cursor;
import io.weir.node.quotas.decide.QuotaLedger.Page;
import io.weir.node.quotas.decide.QuotaLedger.Poll;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CountBoundsTest {
    private static final long MS = 1_000_000;
    private static final long INDEX = 10;
    private static final long KEY = 7;

    private final CountBounds bounds = new CountBounds();
    private final List<QuotaAccount> accounts = new ArrayList<>();
    private long nowNanos;

    @ParameterizedTest
    @CsvSource({
        "0, 0, 4095",
        "4095, 0, 4095",
        "4096, 0, 8191",
        // The warning is due at 800,000.
        "794623, 0, 794623",
        "798720, 0, -1",
        "802816, 0, 806911",
        "794623, 6000, -1",
        // The margin begins at 990,000.
        "987135, 0, 987135",
        "987136, 0, -1",
        "987135, 13000, -1"
    })
    void isTheEndOfTheStepUnlessADecisionIsNear(long count, long lost, long bound) {
        QuotaAccount account = busy(1_000_000, 1, "~month");
        account.lost = lost;
        reply(true, Map.of(KEY, count), true);

        assertThat(CountBounds.of(account, KEY, INDEX)).isEqualTo(bound);
    }

    @ParameterizedTest
    @CsvSource({"2047, 1, 0", "2048, 1, 1", "100000, 100, 0"})
    void smallQuotasHaveNone(long limit, long cost, int polls) {
        busy(limit, cost, "~month");

        assertThat(bounds.nextPolls(accounts, INDEX, nowNanos)).hasSize(polls);
    }

    @Test
    void aNodeWithFewRequestsHasNone() {
        QuotaAccount account = account(1_000_000, 1, "~month");
        for (int i = 0; i < 1_000; i++) {
            bounds.onMiss(account, nowNanos);
            pass(200);
        }

        assertThat(bounds.isEmpty()).isTrue();
    }

    @Test
    void needAllPagesTheMinimumIndexAndARecentPoll() {
        QuotaAccount account = busy(1_000_000, 1, "~month");
        reply(true, Map.of(), false);
        assertThat(CountBounds.of(account, KEY, INDEX)).isEqualTo(UNKNOWN);

        pass(50);
        reply(false, Map.of(), true);
        assertThat(CountBounds.of(account, KEY, INDEX)).isEqualTo(4_095);
        assertThat(CountBounds.of(account, KEY, INDEX + 1)).isEqualTo(UNKNOWN);

        pass(1_001);
        assertThat(CountBounds.of(account, KEY, INDEX)).isEqualTo(UNKNOWN);
    }

    @Test
    void fallWithAResetAndAreForgottenWhenTheFeedBeginsAgain() {
        QuotaAccount account = busy(1_000_000, 1, "~month");
        reply(true, Map.of(KEY, 50_000L, KEY + 1, 50_000L), true);
        pass(600);
        reply(false, Map.of(KEY, 0L), true);
        assertThat(CountBounds.of(account, KEY, INDEX)).isEqualTo(4_095);
        assertThat(CountBounds.of(account, KEY + 1, INDEX)).isEqualTo(53_247);

        pass(600);
        reply(true, Map.of(), false);
        assertThat(CountBounds.of(account, KEY, INDEX)).isEqualTo(UNKNOWN);
        pass(50);
        reply(false, Map.of(), true);
        assertThat(CountBounds.of(account, KEY + 1, INDEX)).isEqualTo(4_095);
    }

    @Test
    void quotasOfOnePeriodShareTheSmallestStep() {
        QuotaAccount large = busy(1_000_000, 1, "~month");
        reply(true, Map.of(), true);
        QuotaAccount small = account(10_000, 1, "~month");
        QuotaAccount next = account(1_000_000, 1, "~next");
        pass(50);
        assertThat(CountBounds.of(small, KEY, INDEX)).isEqualTo(UNKNOWN);

        miss(small);
        reply(true, Map.of(), true);
        assertThat(CountBounds.of(small, KEY, INDEX)).isEqualTo(63);
        assertThat(CountBounds.of(large, KEY, INDEX)).isEqualTo(63);
        assertThat(CountBounds.of(next, KEY, INDEX)).isEqualTo(UNKNOWN);
    }

    private QuotaAccount account(long limit, long cost, String table) {
        QuotaAccount account = new QuotaAccount(accounts.size(), limit, cost, false, Long.MAX_VALUE / 2, table);
        account.credit = Math.max(cost, limit / 5_000);
        account.threshold = limit - limit / 100;
        accounts.add(account);
        return account;
    }

    private QuotaAccount busy(long limit, long cost, String table) {
        QuotaAccount account = account(limit, cost, table);
        miss(account);
        return account;
    }

    private void miss(QuotaAccount account) {
        IntStream.range(0, 100).forEach(_ -> bounds.onMiss(account, nowNanos));
        pass(0);
    }

    /** All quotas have requests meanwhile. */
    private void pass(long millis) {
        nowNanos += millis * MS;
        accounts.forEach(account -> account.usedNanos = nowNanos);
        bounds.tick(accounts, nowNanos);
    }

    private void reply(boolean restarted, Map<Long, Long> counts, boolean last) {
        List<Poll> polls = bounds.nextPolls(accounts, INDEX, nowNanos);
        assertThat(polls).hasSize(1);
        Cursor cursor = new Cursor(1, 0, last ? null : new byte[1]);
        bounds.onPoll(polls.getFirst(), new Page(INDEX, restarted, counts, cursor), nowNanos);
    }
}
