package io.weir.node.mcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Policy;
import io.weir.node.budget.BudgetCounters;
import io.weir.node.state.Limiter;
import io.weir.node.state.Limiter.Admission;
import io.weir.node.state.Limiter.LimitStatus;
import io.weir.node.state.Limiter.Waiter;
import io.weir.node.state.Spending;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Calls in which the server asks the user questions, under a quota of one call. The tool costs 1. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
class QuestionsTest {
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:0" }]
            upstreams: [{ name: server, endpoints: ["%s"] }]
            policies:
              - { name: mcp, mcp: {} }
              - { name: calls, rate-limit: { key: mcp-tool, quota: { requests: 1, per: year } } }
              - { name: money, budget: { key: all, balance: 2, tools: { "*": 1 } } }
            routes: [{ name: r, policies: [mcp, calls, money], to: server }]
            """;

    private final List<Spending.Spend> spent = new CopyOnWriteArrayList<>();
    private final AtomicInteger counted = new AtomicInteger();

    private final class OneCall implements Limiter.QuotaEntry, Limiter, Limiter.Limiters {
        @Override
        public Admission admit(byte[] key, int start, int end, long nowNanos, LimitStatus status) {
            status.setEntry(this);
            return counted.getAndIncrement() == 0 ? Admission.ADMITTED : Admission.DENIED;
        }

        @Override
        public Instant periodEnd() {
            return Instant.MAX;
        }

        @Override
        public void refund() {
            throw new AssertionError("no counted request is rejected");
        }

        @Override
        public void await(byte[] key, int start, int end, Executor loop, Waiter waiter) {
            throw new AssertionError("no request waits");
        }

        @Override
        public Limiter of(Policy.RateLimit policy) {
            throw new AssertionError("there is no rate");
        }

        @Override
        public Limiter quota(Policy.RateLimit policy) {
            return this;
        }
    }

    private static String call(WireClient client, String answer) {
        String body = ("{'jsonrpc':'2.0','id':1,'method':'tools/call','params':{'name':'drop'" + answer + "}}")
                .replace('\'', '"');
        return client.send(
                        "POST /mcp HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nMCP-Protocol-Version: 2026-07-28\r\nContent-Length: "
                                + body.length() + "\r\n\r\n" + body)
                .answer()
                .body();
    }

    @ParameterizedTest
    @CsvSource({"application/json, %s", "text/event-stream, data: %s~"})
    void aCallWithQuestionsCountsOnce(String type, String frame) {
        Spending spending = (_, _, spend) -> spent.add(spend);
        try (TestBackend server = TestBackend.answering(request -> {
                    String result = request.body().contains("second") ? "complete" : "input_required";
                    String body = frame.replace("~", "\n\n")
                            .formatted("{\"result\":{\"resultType\":\"" + result + "\"},\"id\":1}");
                    return "HTTP/1.1 200 OK\r\nContent-Type: " + type + "\r\nContent-Length: " + body.length()
                            + "\r\n\r\n" + body;
                });
                TestGateway gateway = TestGateway.start(
                        ports -> ports.with(Limiter.Limiters.class, new OneCall())
                                .with(Spending.class, spending)
                                .with(BudgetCounters.class, new BudgetCounters(spending, InstantSource.system())),
                        DOCUMENT.formatted(server.address()));
                WireClient client = gateway.client()) {
            assertThat(call(client, "")).contains("input_required");
            assertThat(call(client, ",'requestState':'first'")).contains("input_required");
            assertThat(call(client, ",'inputResponses':{'second':{}}")).contains("complete");
            assertThat(counted).hasValue(1);

            assertThat(call(client, ",'inputResponses':{'second':{}}"))
                    .as("an answer that nobody has asked for")
                    .contains("The quota is used up");
            assertThat(spent.stream().mapToLong(Spending.Spend::requests).sum()).isEqualTo(1);
            assertThat(spent.stream().mapToLong(Spending.Spend::cost).sum()).isEqualTo(1_000_000);
            assertThat(spent).allMatch(spend -> spend.unknown() == 0);
        }
    }
}
