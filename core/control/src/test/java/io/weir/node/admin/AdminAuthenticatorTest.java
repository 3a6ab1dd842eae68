package io.weir.node.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.weir.config.model.HostPort;
import io.weir.node.admin.AdminRequest.AdminCaller;
import io.weir.node.testkit.TestCa;
import java.lang.reflect.Proxy;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLSession;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.SslSessionInfo;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The steps of a login, and the checks of a credential while its response is open. */
final class AdminAuthenticatorTest {
    private static final X509Certificate CERTIFICATE =
            TestCa.root("clients").leaf("monitor").client().issue().leaf();

    private final FakeTokens tokens = new FakeTokens();
    private final FakeGuessLimit guesses = new FakeGuessLimit();
    private final AuditEventBuilder attempt = new AuditEventBuilder("POST", "/", "", 1);
    private Instant now = Instant.EPOCH;

    private AdminAuthenticator authenticator(boolean certificateRequired) {
        AdminListenerSettings plain =
                AdminListenerSettings.plain(new HostPort("127.0.0.1", 0), AdminToken.of(AdminClient.TOKEN));
        AdminIssuer issuer = token -> CompletableFuture.completedFuture(
                switch (token) {
                    case "issued" -> new AdminIssuer.Result.Holder("alice", AdminRole.VIEWER);
                    case "without-role" -> new AdminIssuer.Result.NoRole("alice");
                    default -> AdminIssuer.Result.INVALID;
                });
        return new AdminAuthenticator(
                tokens,
                issuer,
                new AdminLoginLimiter(_ -> guesses, Runnable::run),
                new AdminListenerSettings(
                        plain.address(),
                        plain.token(),
                        List.of(),
                        Optional.empty(),
                        plain.clients(),
                        certificateRequired),
                () -> now);
    }

    private static HttpRequest withCertificate() {
        SSLSession session = (SSLSession) Proxy.newProxyInstance(
                AdminAuthenticatorTest.class.getClassLoader(), new Class<?>[] {SSLSession.class}, (_, _, _) ->
                        new Certificate[] {CERTIFICATE});
        return HttpRequest.create().addAttribute(AttributeKeys.sslSession, SslSessionInfo.create(session));
    }

    private boolean isStillValid(HttpRequest request) {
        return authenticator(false).isStillValid(request).toCompletableFuture().join();
    }

    private HttpResponse login(AdminAuthenticator authenticator, HttpRequest request, int status) {
        return authenticator.login(new AdminRequest(request, Map.of(), AdminCaller.ANONYMOUS, attempt), _ -> {
            if (status != 200) {
                throw AdminException.of(status, "failed", "Failed", "");
            }
            return HttpResponse.create();
        });
    }

    @ParameterizedTest
    @CsvSource({
        "secret-of-deploy, 9, true",
        "secret-of-deploy, 10, false",
        AdminClient.TOKEN + ", 10, true",
        "issued, 0, true",
        "without-role, 0, false",
        "revoked, 0, false"
    })
    void aTokenStaysValidUntilItExpiresOrLosesItsRole(String token, long second, boolean valid) {
        tokens.create("deploy", AdminRole.ADMIN, Optional.of(Instant.ofEpochSecond(10)), "test", "");
        now = Instant.ofEpochSecond(second);

        assertThat(isStillValid(withCertificate().addHeader(RawHeader.create("Authorization", "Bearer " + token))))
                .isEqualTo(valid);
        assertThat(guesses.left).as("no failed attempt").hasValue(1000);
    }

    @ParameterizedTest
    @CsvSource({"-1, true", "0, false"})
    void aCertificateStaysValidUntilItExpires(long seconds, boolean valid) {
        now = CERTIFICATE.getNotAfter().toInstant().plusSeconds(seconds);
        assertThat(isStillValid(withCertificate())).isEqualTo(valid);
    }

    @ParameterizedTest
    @CsvSource({"200, 0", "400, 0", "401, 1", "503, 0"})
    void onlyAnInvalidCredentialCountsAsAFailedLogin(int status, int failures) {
        AdminAuthenticator authenticator = authenticator(false);
        assertThat(catchThrowable(() -> login(authenticator, HttpRequest.create(), status)) == null)
                .isEqualTo(status == 200);

        assertThat(authenticator.wrongCredentials()).isEqualTo(failures);
        assertThat(guesses.left).hasValue(1000 - failures);
        assertThat(attempt.isAudited()).isEqualTo(failures == 1);
    }

    @Test
    void aLoginNeedsTheCertificateThatIsRequired() {
        assertThat(login(authenticator(true), withCertificate(), 200).status().intValue())
                .isEqualTo(200);
        assertThatThrownBy(() -> login(authenticator(true), HttpRequest.create(), 200))
                .hasMessage("A client certificate is required");
    }

    @ParameterizedTest
    @CsvSource({"Bearer other, The token is not valid.", "Basic b3RoZXI=, The request carries no bearer token."})
    void aRejectionHasItsCause(String authorization, String detail) {
        HttpRequest request = HttpRequest.create().addHeader(RawHeader.create("Authorization", authorization));

        assertThatThrownBy(() -> authenticator(false).authenticate(request, attempt))
                .isInstanceOfSatisfying(
                        AdminException.class,
                        rejection -> assertThat(rejection.report().detail()).startsWith(detail));
    }
}
