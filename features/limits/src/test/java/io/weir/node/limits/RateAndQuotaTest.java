package io.weir.node.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettings.Transport;
import io.weir.config.model.Policy;
import io.weir.node.state.Limiter;
import io.weir.node.state.Limiter.Admission;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.time.Instant;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a request takes from the bucket and the quota of one policy, whose decisions the test sets. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class RateAndQuotaTest implements Limiter.Limiters {
    private static final String LIMIT =
            "{ name: limit, rate-limit: { key: address, rate: 100/m, quota: { requests: 1000, per: day }, %s } }";

    private static final String LATER = "{ name: later, rate-limit: { key: route, rate: 100/m } }";

    private final CountingLimiter later = new CountingLimiter();
    private final CountingLimiter bucket = new CountingLimiter();
    private final CountingLimiter quota = new CountingLimiter();
    private final AtomicLong shadowDenials = new AtomicLong();

    private static final class CountingLimiter implements Limiter, Limiter.QuotaEntry {
        final AtomicLong taken = new AtomicLong();
        final AtomicLong refunds = new AtomicLong();
        volatile Admission decision = Admission.ADMITTED;
        volatile boolean waits;

        /** @param text an {@link Admission}, after {@code late} if the request waits for it */
        void decides(String text) {
            waits = text.startsWith("late ");
            decision = Admission.valueOf(text.replace("late ", ""));
        }

        private Admission decide(LimitStatus status) {
            status.set(7, 0);
            status.setEntry(this);
            taken.addAndGet(decision == Admission.ADMITTED ? 1 : 0);
            return decision;
        }

        @Override
        public Admission admit(byte[] key, int start, int end, long nowNanos, LimitStatus status) {
            return waits ? Admission.WAIT : decide(status);
        }

        @Override
        public void await(byte[] key, int start, int end, Executor loop, Waiter waiter) {
            LimitStatus status = new LimitStatus();
            loop.execute(() -> waiter.decided(decide(status), status));
        }

        @Override
        public void charge(byte[] key, long tokens) {
            taken.addAndGet(tokens);
        }

        @Override
        public Instant periodEnd() {
            return Instant.EPOCH;
        }

        @Override
        public void refund() {
            taken.decrementAndGet();
            refunds.incrementAndGet();
        }
    }

    @Override
    public Limiter of(Policy.RateLimit policy) {
        return policy.name().equals("later") ? later : bucket;
    }

    @Override
    public Limiter quota(Policy.RateLimit policy) {
        return quota;
    }

    @Override
    public void shadowDenied(String policy) {
        shadowDenials.incrementAndGet();
    }

    private WireMessage request(String fields, String header) {
        String response = "HTTP/1.1 200 OK\r\n" + WireMessage.lines(header, "Content-Length: 0", "");
        try (TestBackend backend = TestBackend.answering(_ -> response);
                TestGateway gateway = TestGateway.start(
                        Transport.AUTO,
                        1,
                        this,
                        Documents.to(backend)
                                .route("policies: [limit, later]")
                                .more("policies: [" + LIMIT.formatted(fields) + ", " + LATER + "]")
                                .toString());
                WireClient client = gateway.client()) {
            WireMessage received = client.get("/");
            Await.until(() -> "the exchange is recorded", () -> !gateway.ended().isEmpty());
            return received;
        }
    }

    @ParameterizedTest(name = "{0}, bucket {1}, quota {2}: {3}")
    @CsvSource({
        "enforce, ADMITTED,      ADMITTED,       200, '',             5, 5, 0",
        "enforce, late ADMITTED, ADMITTED,       200, '',             5, 5, 0",
        "enforce, late ADMITTED, late ADMITTED,  200, '',             5, 5, 0",
        "enforce, DENIED,        ADMITTED,       429, rate-limited,   0, 0, 0",
        "enforce, late DENIED,   ADMITTED,       429, rate-limited,   0, 0, 0",
        "enforce, ADMITTED,      DENIED,         429, quota-exceeded, 1, 0, 0",
        "enforce, late ADMITTED, late DENIED,    429, quota-exceeded, 1, 0, 0",
        "enforce, ADMITTED,      late UNDECIDED, 503, undecided,      1, 0, 0",
        "shadow,  late ADMITTED, late ADMITTED,  200, '',             5, 5, 0",
        "shadow,  DENIED,        ADMITTED,       200, '',             0, 0, 1",
        "shadow,  ADMITTED,      late DENIED,    200, '',             1, 0, 1"
    })
    void theCostIsChargedOnlyIfBothAdmit(
            String mode,
            String ofBucket,
            String ofQuota,
            int status,
            String problem,
            long fromBucket,
            long fromQuota,
            long denials) {
        bucket.decides(ofBucket);
        quota.decides(ofQuota);
        WireMessage response = request("mode: " + mode + ", cost: { response-header: X-Cost }", "X-Cost: 5");

        assertThat(response.status()).isEqualTo(status);
        assertThat(response.body()).contains(problem);
        assertThat(response.values("RateLimit").toString().contains("\"limit\""))
                .isEqualTo(mode.equals("enforce"));
        assertThat(bucket.taken).hasValue(fromBucket);
        assertThat(quota.taken).hasValue(fromQuota);
        assertThat(shadowDenials).hasValue(denials);
    }

    @ParameterizedTest
    @CsvSource({"X-Cost: 1.21E1, 13", "X-Cost: 2, 2", "X-Cost: 0, 1", "X-Cost: -5, 1", "X-Other: 5, 1"})
    void aReportedCostIsRoundedUpAndAtLeastOne(String header, long taken) {
        WireMessage response = request("cost: { response-header: X-Cost }", header);

        assertThat(quota.taken).hasValue(taken);
        assertThat(response.values("RateLimit")).anyMatch(line -> line.startsWith("\"limit:quota\";r=7;"));
    }

    @ParameterizedTest
    @CsvSource({"enforce, ADMITTED", "enforce, late ADMITTED", "shadow, late ADMITTED"})
    void aRequestThatALaterPolicyRejectsUsesNoQuota(String mode, String ofQuota) {
        quota.decides(ofQuota);
        later.decides("DENIED");

        assertThat(request("mode: " + mode, "X-Other: 1").status()).isEqualTo(429);
        Await.until(() -> "the refund", () -> quota.refunds.get() == 1);
        assertThat(bucket.taken).hasValue(1);
        assertThat(quota.taken).hasValue(0);
    }
}
