package io.weir.node.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.consumers.StoredConsumers;
import io.weir.node.log.Row;
import io.weir.node.log.Table;
import io.weir.node.routing.CompilerPorts;
import io.weir.node.state.StalenessGuard;
import io.weir.node.support.DamagedException;
import io.weir.node.support.UnreadableTableException;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.SwitchedRevocations;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Requests to a node that was away and has not heard yet what has changed. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class OutOfDateOnTheWireTest {
    private static final String KEY = "X-Api-Key: secret\r\n";
    private static final long LONG = Duration.ofHours(1).toNanos();
    private static final String DOCUMENT = """
            weir: 1
            listeners: [ { name: public, address: "127.0.0.1:0" } ]
            policies: [ { name: in, authenticate: { any-of: [{ api-key: { header: X-Api-Key } }] } } ]
            routes:
              - { name: open, match: { path: /open }, respond: { status: 200, body: "@BODY@" } }
              - { name: keyed, match: { path: /keyed }, policies: [in], respond: { status: 200, body: "@BODY@" } }
            consumers: [ { name: acme, api-keys: [{ sha256: %s }] } ]
            """.formatted(Hashes.sha256("secret"));

    private final SwitchedRevocations revocations = new SwitchedRevocations();

    private TestGateway gateway(String body) {
        UnaryOperator<CompilerPorts> change = ports -> ports.with(Revocations.class, revocations);
        return TestGateway.start(change, DOCUMENT.replace("@BODY@", body));
    }

    private static void expire(StalenessGuard freshness) {
        freshness.extend(System.nanoTime() - 1);
    }

    /** What comes when nobody tells the node anything. */
    private static WireMessage inVain(StalenessGuard freshness, Supplier<WireMessage> request) {
        CompletableFuture<WireMessage> response = CompletableFuture.supplyAsync(request);
        Await.until(() -> "it is answered", () -> {
            freshness.timeOut(System.nanoTime());
            return response.isDone();
        });
        return response.join();
    }

    @Test
    void aRequestIsDecidedByTheConfigurationThatTheNodeHearsOf() {
        try (TestGateway gateway = gateway("old");
                WireClient client = gateway.client()) {
            assertThat(client.get("/open", "").body()).isEqualTo("old");
            expire(gateway.freshness());
            WireMessage refused = inVain(gateway.freshness(), () -> client.get("/open", ""));
            assertThat(refused.status()).isEqualTo(503);
            assertThat(refused.problem()).isEqualTo("node-out-of-date");

            CompletableFuture<WireMessage> response = CompletableFuture.supplyAsync(() -> client.get("/open", ""));
            gateway.change(DOCUMENT.replace("@BODY@", "new"));
            gateway.freshness().extend(System.nanoTime() + LONG);
            Await.until(() -> "it is answered", () -> {
                gateway.freshness().extend(System.nanoTime() + LONG);
                return response.isDone();
            });
            assertThat(response.join().body()).isEqualTo("new");
        }
    }

    @Test
    void aKeyThatCannotBeLookedUpIsNeitherWrongNorAnErrorOfTheGateway() {
        Table damaged = new Table() {
            @Override
            public byte[] get(byte[] key) {
                throw new UnreadableTableException(new DamagedException("the table is damaged"));
            }

            @Override
            public List<Row> scan(byte[] from, int limit) {
                return List.of();
            }
        };
        UnaryOperator<CompilerPorts> change =
                ports -> ports.with(StoredConsumers.class, new StoredConsumers(() -> damaged, () -> 0));
        try (TestGateway gateway = TestGateway.start(change, DOCUMENT.replaceAll("consumers:.*", ""));
                WireClient client = gateway.client()) {
            WireMessage refused = client.get("/keyed", KEY);
            assertThat(refused.status()).isEqualTo(503);
            assertThat(refused.problem()).isEqualTo("node-out-of-date");
            assertThat(client.get("/open", "").status()).isEqualTo(200);
        }
    }

    @Test
    void anAnonymousCallerHasNothingThatCouldBeRevoked() {
        String optional = DOCUMENT.replace("X-Api-Key } }]", "X-Api-Key } }, { anonymous: {} }]");
        try (TestGateway gateway = TestGateway.start(ports -> ports.with(Revocations.class, revocations), optional);
                WireClient client = gateway.client()) {
            expire(revocations.freshness());

            assertThat(inVain(revocations.freshness(), () -> client.get("/keyed", ""))
                            .status())
                    .isEqualTo(200);
            assertThat(inVain(revocations.freshness(), () -> client.get("/keyed", KEY))
                            .problem())
                    .isEqualTo("node-out-of-date");
        }
    }

    @Test
    void onlyCredentialsWaitForRevocations() {
        try (TestGateway gateway = gateway("in");
                WireClient client = gateway.client()) {
            assertThat(client.get("/keyed", KEY).status()).isEqualTo(200);
            expire(revocations.freshness());
            assertThat(client.get("/open", "").status()).isEqualTo(200);
            WireMessage refused = inVain(revocations.freshness(), () -> client.get("/keyed", KEY));
            assertThat(refused.status()).isEqualTo(503);
            assertThat(refused.problem()).isEqualTo("node-out-of-date");
            revocations.freshness().extend(System.nanoTime() + LONG);
            assertThat(client.get("/keyed", KEY).status()).isEqualTo(200);
        }
    }
}
