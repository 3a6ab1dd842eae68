package io.weir.node.credentials;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.state.UpstreamCredentials;
import io.weir.node.testkit.TestClock;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/** The renewal of a role's credentials, in simulated time. Each key lasts for two minutes. */
class AwsIdentityTest {
    private final Queue<Runnable> work = new ArrayDeque<>();
    private Instant now = Instant.EPOCH;
    private int calls;
    private boolean fails;
    private boolean stuck;

    private final AwsIdentity identity =
            new AwsIdentity("the role", this::newProvider, work::add, new TestClock(() -> now));

    /** While it is {@code stuck}, a provider returns the last key that it had, as the SDK does after a failed renewal. */
    private Supplier<AwsCredentialsIdentity> newProvider() {
        AtomicReference<AwsCredentialsIdentity> last = new AtomicReference<>();
        return () -> {
            if (stuck && last.get() != null) {
                return Objects.requireNonNull(last.get());
            }
            calls++;
            if (fails) {
                throw new IllegalStateException("no reply");
            }
            AwsCredentialsIdentity key = AwsSessionCredentials.builder()
                    .accessKeyId("key-" + calls)
                    .secretAccessKey("secret")
                    .sessionToken("token")
                    .expirationTime(now.plusSeconds(120))
                    .build();
            last.set(key);
            return key;
        };
    }

    @Test
    void aProviderThatKeepsAnExpiredKeyIsReplaced() {
        requestAfter(0);
        stuck = true;
        fails = true;
        assertThat(requestAfter(200)).isEqualTo("none waited");
        assertThat(identity.failure())
                .get()
                .extracting(UpstreamCredentials.Failure::critical)
                .isEqualTo(true);

        fails = false;
        assertThat(requestAfter(2)).isEqualTo("key-3 waited");
    }

    /** The id of the key that a request gets after these seconds, and whether it has waited. */
    private String requestAfter(int seconds) {
        now = now.plusSeconds(seconds);
        boolean waits = identity.prepare() != null;
        AwsCredentialsIdentity before = identity.key();
        identity.prepare();
        while (!work.isEmpty()) {
            work.remove().run();
        }
        AwsCredentialsIdentity key = waits ? identity.key() : before;
        return (key == null ? "none" : key.accessKeyId()) + (waits ? " waited" : "");
    }

    @Test
    void onlyARequestWithoutAValidKeyWaits() {
        assertThat(calls).isZero();
        assertThat(Stream.of(0, 29, 1, 0, 3600).map(this::requestAfter))
                .containsExactly("key-1 waited", "key-1", "key-1", "key-2", "key-3 waited");
    }

    @Test
    void aClockThatIsSetBackDoesNotProlongAnOutage() {
        fails = true;
        assertThat(requestAfter(0)).isEqualTo("none waited");
        fails = false;
        assertThat(requestAfter(-3600)).isEqualTo("key-2 waited");
    }

    @Test
    void theOldKeyServesUntilItExpires() {
        requestAfter(0);
        fails = true;

        assertThat(requestAfter(100)).isEqualTo("key-1");
        assertThat(identity.failure())
                .get()
                .extracting(UpstreamCredentials.Failure::critical)
                .isEqualTo(false);
        assertThat(Stream.of(10, 1).map(this::requestAfter)).containsExactly("none waited", "none");
        assertThat(identity.failure())
                .get()
                .extracting(UpstreamCredentials.Failure::critical, UpstreamCredentials.Failure::text)
                .containsExactly(true, "no AWS credentials for the role: no reply");

        fails = false;
        assertThat(requestAfter(1)).isEqualTo("key-4 waited");
        assertThat(identity.failure()).isEmpty();
    }
}
