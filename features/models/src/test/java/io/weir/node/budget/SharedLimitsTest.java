package io.weir.node.budget;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Policy;
import io.weir.node.state.Limiter;
import io.weir.node.state.PolicyStates;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.LocalState;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each customer may send 5 requests, and all together 20. The budgets cover 5 requests too. */
@Tag("wire")
class SharedLimitsTest {
    private static final String CONFIG = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:0" }]
            upstreams: [{ name: a, endpoints: ["%s"] }, { name: b, endpoints: ["%1$s"] }]
            consumers:
              - { name: eager, plan: basic, groups: [team-a], api-keys: [{ sha256: "%s" }] }
              - { name: quiet, plan: basic, groups: [team-a], api-keys: [{ sha256: "%s" }] }
            plans: [{ name: basic, routes: [r], %s }]
            policies:
              - { name: keys, authenticate: { any-of: [{ api-key: { header: X-Api-Key } }] } }
              - { name: route, rate-limit: { key: route, rate: 20/h } }
              - { name: team, rate-limit: { key: "group:team-*", rate: 20/h } }
              - { name: address, rate-limit: { key: address, rate: 20/h } }
              - { name: rate, rate-limit: { key: consumer, rate: 5/h } }
              - { name: quota, rate-limit: { key: consumer, quota: { requests: 5, per: year } } }
              - { name: money, budget: { key: consumer, balance: 0.005, prices: { m: { input: 0, output: 10 } } } }
              - { name: prices, budget: { key: all, balance: 100, prices: { m: { input: 0, output: 10 } } } }
              - { name: once, idempotency: {} }
              - { name: providers, models: { routes: [{ model: m, to: [{ upstream: a }, { upstream: b }] }] } }
            routes: [{ name: r, to: a, policies: [keys, %s] }]
            """;
    private static final String NO_LIMIT = "rate: 1000/h";

    /** By the limit's name and the key. Nothing refills. */
    private final Map<String, Long> taken = new ConcurrentHashMap<>();

    private int sent;

    private final class Counter implements Limiter, Limiter.QuotaEntry {
        private final String name;
        private final long max;

        Counter(String name, long max) {
            this.name = name;
            this.max = max;
        }

        @Override
        public Admission admit(byte[] key, int start, int end, long nowNanos, LimitStatus status) {
            status.setEntry(this);
            long count = taken.merge(name + " " + new String(key, start, end - start, ISO_8859_1), 1L, Long::sum);
            return count <= max ? Admission.ADMITTED : Admission.DENIED;
        }

        @Override
        public void await(byte[] key, int start, int end, Executor loop, Waiter waiter) {
            throw new AssertionError("no request waits");
        }

        @Override
        public Instant periodEnd() {
            return Instant.MAX;
        }

        @Override
        public void refund() {}
    }

    private final class Counters implements Limiter.Limiters {
        @Override
        public Limiter of(Policy.RateLimit policy) {
            return new Counter(policy.name(), policy.burst());
        }

        @Override
        public Limiter quota(Policy.RateLimit policy) {
            return new Counter(
                    policy.name() + ":quota",
                    policy.allowance().quota().orElseThrow().requests());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            route               | rate: 5/h
            team                | rate: 5/h
            address             | rate: 5/h
            route               | quota: { requests: 5, per: year }
            route, once         | quota: { requests: 5, per: year }
            route, prices       | budget: { amount: 0.005, per: year }
            route, rate         |
            rate, route         |
            team, route, quota  |
            route, quota, once  |
            route, money        |
            team, prices, money |
            """)
    void deniedRequestsTakeNothingFromOtherCustomers(String policies, String plan) throws NoSuchAlgorithmException {
        try (TestBackend backend = backend(200);
                TestGateway gateway = gateway(backend, plan == null ? NO_LIMIT : plan, policies)) {
            assertThat(served(gateway, "eager", 30)).isEqualTo(5);
            assertThat(served(gateway, "quiet", 5)).isEqualTo(5);
        }
    }

    @Test
    void aLimitThatWaitsForABudgetStillDenies() throws NoSuchAlgorithmException {
        try (TestBackend backend = backend(200);
                TestGateway gateway = gateway(backend, "budget: { amount: 1, per: year }", "route, prices")) {
            assertThat(served(gateway, "eager", 30)).isEqualTo(20);
        }
    }

    @Test
    void aLimitThatWaitsForABudgetCountsARequestOnceForAllProviders() throws NoSuchAlgorithmException {
        try (TestBackend backend = backend(503);
                TestGateway gateway = gateway(backend, NO_LIMIT, "route, providers, money")) {
            assertThat(served(gateway, "eager", 1)).isZero();
            assertThat(backend.requests()).hasSize(2);
            assertThat(taken).containsEntry("route r", 1L);
        }
    }

    private static TestBackend backend(int status) {
        String usage = "{\"usage\":{\"prompt_tokens\":1,\"completion_tokens\":100}}";
        return TestBackend.answering(_ -> "HTTP/1.1 " + status
                + " X\r\nContent-Type: application/json\r\nContent-Length: " + usage.length() + "\r\n\r\n" + usage);
    }

    private TestGateway gateway(TestBackend backend, String plan, String policies) throws NoSuchAlgorithmException {
        Map<String, LocalState> states = new ConcurrentHashMap<>();
        PolicyStates byPolicy =
                policy -> states.computeIfAbsent(policy.name(), _ -> new LocalState(InstantSource.system()));
        return TestGateway.start(
                ports -> ports.with(PolicyStates.class, byPolicy).with(Limiter.Limiters.class, new Counters()),
                CONFIG.formatted(backend.address(), hash("eager"), hash("quiet"), plan, policies));
    }

    private static String hash(String key) throws NoSuchAlgorithmException {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(key.getBytes(ISO_8859_1)));
    }

    private long served(TestGateway gateway, String customer, int requests) {
        String body = "{\"model\":\"m\",\"max_tokens\":100}";
        return IntStream.range(0, requests)
                .filter(_ -> {
                    try (WireClient client = gateway.client()) {
                        client.send("POST /v1/chat/completions HTTP/1.1\r\nHost: x\r\nX-Api-Key: " + customer
                                + "\r\nIdempotency-Key: k" + sent++
                                + "\r\nContent-Type: application/json\r\nContent-Length: " + body.length()
                                + "\r\n\r\n" + body);
                        return client.answer().status() == 200;
                    }
                })
                .count();
    }
}
