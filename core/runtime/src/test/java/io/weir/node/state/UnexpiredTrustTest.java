package io.weir.node.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestClock;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class UnexpiredTrustTest {
    private static X509Certificate[] clientOf(TestCa ca) {
        return ca.leaf("client").client().issue().chain().toArray(X509Certificate[]::new);
    }

    @Test
    void eachAuthorityIsTrustedUntilItExpires() throws Exception {
        TestCa first = TestCa.root("first", Duration.ofHours(1));
        TestCa second = TestCa.root("second", Duration.ofHours(3));
        TestClock clock = new TestClock();
        UnexpiredTrust trust = new UnexpiredTrust(List.of(first.certificate(), second.certificate()), clock);
        trust.checkClientTrusted(clientOf(first), "EC");

        clock.advance(Duration.ofHours(2));
        assertThatThrownBy(() -> trust.checkClientTrusted(clientOf(first), "EC"))
                .isInstanceOf(CertificateException.class);
        trust.checkClientTrusted(clientOf(second), "EC");
        assertThat(trust.getAcceptedIssuers()).containsExactly(second.certificate());

        clock.advance(Duration.ofHours(2));
        assertThatThrownBy(() -> trust.checkClientTrusted(clientOf(second), "EC"))
                .isInstanceOf(CertificateException.class);

        clock.setTo(Instant.now());
        trust.checkClientTrusted(clientOf(first), "EC");
    }
}
