package io.weir.node.alerts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.model.Alert;
import io.weir.node.outbound.OutboundCalls;
import io.weir.node.state.LocalSecrets;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestErrors;
import io.weir.protocol.json.DataFormat;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.subethamail.smtp.auth.EasyAuthenticationHandlerFactory;
import org.subethamail.smtp.auth.LoginFailedException;
import org.subethamail.smtp.server.SMTPServer;
import tools.jackson.databind.JsonNode;

class AlertSenderTest {
    private static final TestCa CA = TestCa.root("mail");
    private final Map<String, String> environment =
            new HashMap<>(Map.of("CA", CA.pem(), "RIGHT", "s3cret\n", "WRONG", "other"));

    private AlertSender sender() {
        return new AlertSender(
                new OutboundCalls(new TestClock()),
                new LocalSecrets(Path.of("."), environment),
                Optional.of("https://weir.example.com"),
                new TestClock());
    }

    private String send(String to) {
        return sender().send(
                        TestErrors.rule("errors(orders) > 5%", to + ", description: '<!channel> & co'"),
                        new AlertState.Notice("id-1", 0, "firing", "7%", 0, ""),
                        Duration.ofMinutes(1))
                .join();
    }

    @ParameterizedTest
    @CsvSource({
        "/s3cret/slack?a=b, errors(orders) &gt; 5%, &lt;!channel&gt; &amp; co",
        "/s3cret?a=b, errors(orders) > 5%, &lt;!channel> & co"
    })
    void postsJsonThatIsEscapedOnlyForSlack(String target, String rule, String description) throws Exception {
        try (TestBackend receiver = TestBackend.saying("ok")) {
            environment.put("URL", "http://" + receiver.address() + target + "\n");
            assertThat(send("{ webhook: env:URL }")).isEmpty();
            assertThat(receiver.request().target()).isEqualTo(target);
            JsonNode json = DataFormat.JSON.mapper().readTree(receiver.request().body());
            assertThat(json.path("text").asString())
                    .startsWith("[FIRING] high: 7%\norders is failing: 7%, limit 5%")
                    .contains(rule, "https://weir.example.com/ui/#/routes/orders")
                    .endsWith(description);
            assertThat(json.at("/subject/kind").asString()).isEqualTo("route");
        }
    }

    @Test
    void errorsDoNotQuoteTheUrl() {
        try (TestBackend echo = TestBackend.answering(request -> request.target() + "\r\n\r\n")) {
            environment.put("URL", "http://" + echo.address() + "/s3cret");
            assertThat(send("{ webhook: env:URL }")).contains("failed").doesNotContain("s3cret");
        }
        assertThatThrownBy(() -> sender().check(List.of(TestErrors.rule("errors(*) > 1", "{ webhook: env:RIGHT }"))))
                .hasMessageStartingWith("alert high: env:RIGHT does not contain")
                .hasMessageNotContaining("s3cret");
    }

    @ParameterizedTest
    @CsvSource({
        "starttls, starttls, localhost, RIGHT, ''",
        "implicit, implicit, localhost, RIGHT, ''",
        "none, none, localhost, '', ''",
        "starttls, starttls, localhost, WRONG, username or password",
        "none, starttls, localhost, RIGHT, does not offer STARTTLS",
        "starttls, starttls, other.example, RIGHT, another name",
        "implicit, implicit, other.example, RIGHT, another name"
    })
    void sendsMailOnlyToAVerifiedServer(String offered, String wanted, String name, String password, String failure) {
        List<String> mails = new CopyOnWriteArrayList<>();
        SSLContext tls = CA.trusting(CA.leaf(name).hosts(name).issue());
        SMTPServer.Builder builder = SMTPServer.port(0)
                .bindAddress(InetAddress.getLoopbackAddress())
                .hostName("localhost")
                .insertReceivedHeaders(false)
                .requireAuth(!password.isEmpty())
                .authenticationHandlerFactory(new EasyAuthenticationHandlerFactory((user, secret, _) -> {
                    if (!user.equals("weir") || !secret.equals("s3cret")) {
                        throw new LoginFailedException();
                    }
                }))
                .messageHandler((_, _, _, data) -> mails.add(new String(data, StandardCharsets.UTF_8)));
        if (offered.equals("starttls")) {
            builder.enableTLS().requireTLS().startTlsSocketFactory(tls, false);
        } else if (offered.equals("implicit")) {
            builder.serverSocketFactory(tls);
        }
        SMTPServer server = builder.build();
        server.start();
        try {
            String result = send(
                    "{ email: ops@example.com, smtp: { server: 'localhost:%d', from: weir@example.com, tls: %s %s }"
                            .formatted(
                                    server.getPortAllocated(),
                                    wanted,
                                    password.isEmpty()
                                            ? "}"
                                            : ", username: weir, password: env:" + password + " }, trust: env:CA"));
            if (failure.isEmpty()) {
                assertThat(result).isEmpty();
                assertThat(mails)
                        .singleElement()
                        .asString()
                        .contains(
                                "Subject: [FIRING] high",
                                "Message-ID: <id-1@example.com>",
                                "Date: ",
                                "<!channel> & co");
            } else {
                assertThat(result).contains(failure);
                assertThat(mails).isEmpty();
            }
        } finally {
            server.stop();
        }
    }

    @ParameterizedTest
    @CsvSource({"'', '.+\\..+'", "', helo: gw.example.com', gw.example.com"})
    void retriesOnlyTheRecipientsThatWereDeferred(String helo, String greeting) {
        List<String> accepted = new CopyOnWriteArrayList<>();
        List<String> greetings = new CopyOnWriteArrayList<>();
        try (TestBackend server = TestBackend.playing(connection -> {
            BufferedReader in = new BufferedReader(
                    new InputStreamReader(connection.socket().getInputStream(), StandardCharsets.UTF_8));
            connection.write("220 ready\r\n");
            boolean data = false;
            for (String line = in.readLine(); line != null && !line.equals("QUIT"); line = in.readLine()) {
                if (line.startsWith("EHLO ")) {
                    greetings.add(line.substring(5));
                }
                data = line.equals("DATA") || (data && !line.equals("."));
                String code = line.contains("<gone@")
                        ? "550"
                        : line.contains("<oncall@") && greetings.size() == 1 ? "450" : "250";
                if (line.startsWith("RCPT") && code.equals("250")) {
                    accepted.add(line.replaceAll(".*<|@.*", ""));
                }
                connection.write(line.equals("DATA") ? "354 go on\r\n" : data ? "" : code + " text\r\n");
            }
        })) {
            AlertSender sender = sender();
            Alert rule = TestErrors.rule(
                    "errors(orders) > 5%",
                    "{ email: [archive@example.com, oncall@example.com, gone@example.com], smtp: { server: '%s', from: weir@example.com, tls: none %s } }"
                            .formatted(server.address(), helo));
            AlertState.Notice notice = new AlertState.Notice("id-1", 0, "firing", "7%", 0, "");

            assertThat(sender.send(rule, notice, Duration.ofMinutes(1)).join()).contains("deferred 1");
            assertThat(sender.send(rule, notice, Duration.ofMinutes(1)).join()).isEmpty();
            assertThat(accepted).containsExactly("archive", "oncall");
            assertThat(greetings.getFirst()).matches(greeting);
        }
    }
}
