package io.weir.node.quotas.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.quotas.decide.QuotaLedger.Claim;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The boundaries of credit, refunds and recalls, for a quota of 1000 whose threshold is 990. */
final class QuotaCreditTest {
    private static final long SECOND = 1_000_000_000;
    private static final long END_MILLIS = 60_000;
    private static final QuotaGrants PLAIN = new QuotaGrants("", "", Map.of(), Map.of());
    private static final QuotaGrants STANDING = PLAIN.withMargins(Map.of(1L, new QuotaGrants.Margin(10, END_MILLIS)));

    private final QuotaAccount account = new QuotaAccount(1, 1000, 1, false, END_MILLIS, "~quota");
    private final QuotaKey key = new QuotaKey(account, 7);
    private final QuotaCredit credit = new QuotaCredit(new CountView());
    private final QuotaRefunds refunds = new QuotaRefunds();
    private final ClaimCeilings ceilings = new ClaimCeilings(new CreditHolder(1));

    @BeforeEach
    void grantCredit() {
        account.credit = 4;
        account.threshold = 990;
    }

    private static QuotaCredit.Counts counted(long count) {
        return new QuotaCredit.Counts() {
            @Override
            public long index() {
                return 0;
            }

            @Override
            public long count(QuotaAccount account, long id) {
                return count;
            }
        };
    }

    private long take(boolean exactly, long count) {
        return exactly ? credit.takeExactly(key, counted(count)) : credit.take(account, key.id(), counted(count));
    }

    private void refund() {
        refunds.add(key);
        refunds.drain();
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void creditEndsWithItsAmountAndAtTheThreshold(boolean exactly) {
        assertThat(take(exactly, 990)).isEqualTo(QuotaCredit.WAIT);
        for (long remaining = 10; remaining > 6; remaining--) {
            assertThat(take(exactly, 989)).isEqualTo(remaining);
        }
        assertThat(take(exactly, 989)).isEqualTo(QuotaCredit.WAIT);
        assertThat(credit.beginReport()).containsExactly(new Claim(key, 4, Long.MAX_VALUE));
    }

    @Test
    void aReportIsUrgentAboveHalfOfTheCredit() {
        take(false, 0);
        take(false, 0);
        assertThat(credit.isUrgent()).isFalse();
        take(false, 0);
        assertThat(credit.isUrgent()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"59999, 1", "60000, 0"})
    void aRefundCancelsWhatIsUnreportedAndEndsWithItsPeriod(long nowMillis, long held) {
        take(true, 0);
        assertThat(credit.hasUnreported()).isTrue();
        refund();
        refund();
        refunds.offset(credit, nowMillis);

        assertThat(credit.hasUnreported()).isFalse();
        assertThat(refunds.held(key)).isEqualTo(held);
        assertThat(refunds.mayHave(key.id())).isEqualTo(held > 0);
        assertThat(refunds.isEmpty()).isEqualTo(held == 0);
    }

    @Test
    void aRefundThatTheLogRejectsWaitsForAnAnnouncement() {
        refund();
        assertThat(refunds.hasLow()).isTrue();
        assertThat(refunds.isAnnouncementDue(3, true, 0)).isFalse();
        List<Claim> claims = refunds.beginWrite(PLAIN, false, 0);
        assertThat(claims).containsExactly(new Claim(key, -1, 988));
        assertThat(refunds.isWriting(key)).isTrue();

        refunds.onRefused(claims.getFirst());
        assertThat(refunds.isWriting(key)).isFalse();
        assertThat(refunds.hasLow()).isFalse();
        assertThat(refunds.beginWrite(PLAIN, false, 0)).isEmpty();
        assertThat(refunds.isAnnouncementDue(3, false, 0)).isTrue();
        assertThat(refunds.beginWrite(PLAIN, true, 0)).containsExactly(new Claim(key, -1, Long.MAX_VALUE));

        refunds.onRefused(claims.getFirst());
        assertThat(refunds.isAnnouncementDue(3, false, 15 * SECOND - 1)).isFalse();
        assertThat(refunds.isAnnouncementDue(3, false, 15 * SECOND)).isTrue();
        assertThat(refunds.isAnnouncementDue(3, true, 0)).as("the node stops").isTrue();
    }

    @ParameterizedTest
    @CsvSource({"989, true, false", "990, true, true", "999, true, true", "1000, true, false", "990, false, false"})
    void aKeyThatEntersTheMarginRecallsStandingCreditOnce(long count, boolean standing, boolean recalls) {
        QuotaGrants grants = standing ? STANDING : PLAIN;
        ceilings.observe(key, count, 1, grants);
        assertThat(ceilings.needsRecall()).isEqualTo(recalls);
        assertThat(ceilings.isRecallDue(0)).isEqualTo(recalls);
        assertThat(ceilings.fits(key, count, grants)).isEqualTo(count < 1000);

        ceilings.beginRecall(0);
        ceilings.observe(key, count, 2, grants);
        assertThat(ceilings.needsRecall()).isFalse();
    }

    @Test
    void recallsArePacedAndRepeatedWhileClaimsDoNotFit() {
        ceilings.beginRecall(0);
        ceilings.onBlocked(key, STANDING, 2 * SECOND - 1);
        ceilings.onBlocked(key, PLAIN, 2 * SECOND);
        assertThat(ceilings.needsRecall()).isFalse();
        ceilings.onBlocked(key, STANDING, 2 * SECOND);
        assertThat(ceilings.needsRecall()).isTrue();

        ceilings.beginRecall(2 * SECOND);
        ceilings.takeBackRecall();
        assertThat(ceilings.isRecallDue(3 * SECOND - 1)).isFalse();
        assertThat(ceilings.isRecallDue(3 * SECOND)).isTrue();
    }
}
