package io.weir.node.alerts;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.weir.config.model.Alert;
import io.weir.config.model.Alert.SmtpTls;
import io.weir.config.model.SecretRef;
import io.weir.config.parse.ServerUrls;
import io.weir.node.alerts.AlertState.Notice;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.Secrets;
import io.weir.node.state.TlsContexts;
import io.weir.node.support.Daemons;
import io.weir.node.support.Failures;
import io.weir.node.support.NodeClock;
import io.weir.policy.api.StagingException;
import io.weir.protocol.admin.AlertsReport;
import jakarta.mail.Address;
import jakarta.mail.AuthenticationFailedException;
import jakarta.mail.Message;
import jakarta.mail.MessagingException;
import jakarta.mail.SendFailedException;
import jakarta.mail.Session;
import jakarta.mail.Transport;
import jakarta.mail.internet.MimeMessage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.angus.mail.smtp.SMTPAddressFailedException;
import org.eclipse.angus.mail.smtp.SMTPSendFailedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Sends one notification by webhook or SMTP. Secrets are read for each attempt. Thread-safe. */
public final class AlertSender {
    private static final Logger LOG = LoggerFactory.getLogger(AlertSender.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_RESPONSE_BYTES = 1 << 20;
    private static final int MAX_PARTLY_SENT = 1_000;

    private final HttpCalls http;
    private final NodeClock clock;
    private final Secrets secrets;
    private final Optional<String> adminUrl;

    /** By notice: the recipients that have the mail or were rejected for good, while others are still to get it. */
    private final Cache<String, Set<Address>> settled =
            Caffeine.newBuilder().maximumSize(MAX_PARTLY_SENT).build();

    /** A thread for each attempt, so that a stalled receiver delays no other. */
    private final Executor threads = task -> Daemons.start("weir-alerts-send", task);

    /** @param adminUrl where people reach the admin API, without a slash at its end; for links to the dashboard */
    public AlertSender(HttpCalls http, Secrets secrets, Optional<String> adminUrl, NodeClock clock) {
        this.clock = clock;
        this.adminUrl = adminUrl;
        this.http = http;
        this.secrets = secrets;
    }

    /** Reads the secrets of all receivers. Blocks.
     *
     * @throws StagingException if one cannot be used */
    public void check(List<Alert> alerts) {
        for (Alert rule : alerts) {
            try {
                rule.to().forEach(this::checkReceiver);
            } catch (StagingException e) {
                throw new StagingException("alert " + rule.name() + ": " + e.getMessage());
            }
        }
    }

    private void checkReceiver(Alert.Receiver receiver) {
        receiver.trust().ifPresent(this::certificates);
        switch (receiver) {
            case Alert.Webhook webhook -> url(webhook);
            case Alert.Email email -> email.smtp().password().ifPresent(this::secret);
        }
    }

    /** Completes with the reason of the failure, which has no secrets, or with the empty text. */
    CompletableFuture<String> send(Alert rule, Notice notice, Duration timeout) {
        return clock.orTimeout(CompletableFuture.supplyAsync(() -> attempt(rule, notice), threads), timeout)
                .exceptionally(AlertSender::reason);
    }

    private String attempt(Alert rule, Notice notice) {
        Alert.Receiver receiver = rule.to().get(notice.receiver());
        if (receiver instanceof Alert.Webhook webhook) {
            return post(webhook, rule, notice);
        }
        try {
            return mail((Alert.Email) receiver, rule, notice);
        } catch (MessagingException | GeneralSecurityException | IOException e) {
            return reason(e);
        }
    }

    private static String title(Alert rule, Notice notice) {
        return "[" + notice.event().toUpperCase(Locale.ROOT) + "] " + rule.name();
    }

    private static String summary(Alert rule, Notice notice) {
        return notice.event().equals("firing") ? AlertText.summary(rule.when(), notice.value()) : "";
    }

    private String link(Alert rule) {
        return adminUrl.map(url -> url + "/ui/" + AlertText.subject(rule).page())
                .orElse("");
    }

    private String text(Alert rule, Notice notice) {
        return Stream.of(
                        title(rule, notice) + ": " + notice.value(),
                        summary(rule, notice),
                        "Rule: " + rule.when().text(),
                        "Time: " + time(notice),
                        link(rule),
                        rule.description())
                .filter(line -> !line.isEmpty())
                .collect(Collectors.joining("\n"))
                .strip();
    }

    /** Slack reads {@code <…>} as a link or a mention. Other receivers may pass the text on to it, so mentions are never sent. */
    private static String escaped(String text, URI url) {
        boolean slack = (ServerUrls.host(url) + url.getPath()).matches("(?i)hooks\\.slack(-gov)?\\.com/.*|.*/slack/?");
        return slack
                ? text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;")
                : text.replaceAll("<(?=[!@#])", "&lt;");
    }

    private static Instant time(Notice notice) {
        return Instant.ofEpochSecond(notice.time() / 1000);
    }

    private String post(Alert.Webhook webhook, Alert rule, Notice notice) {
        URI url = url(webhook);
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("text", escaped(text(rule, notice), url))
                .put("mrkdwn", false)
                .put("id", notice.id())
                .put("alert", rule.name())
                .put("event", notice.event())
                .put("when", rule.when().text())
                .put("value", notice.value())
                .put("description", rule.description())
                .put("time", time(notice).toString())
                .put("summary", summary(rule, notice))
                .put("link", link(rule));
        AlertsReport.Subject subject = AlertText.subject(rule);
        json.putObject("subject")
                .put("kind", subject.kind())
                .put("name", subject.name())
                .put("page", subject.page());
        HttpCalls.Call call = new HttpCalls.Call(
                "POST",
                url,
                Map.of("Content-Type", "application/json", "Idempotency-Key", notice.id()),
                json.toString().getBytes(StandardCharsets.UTF_8),
                TIMEOUT,
                MAX_RESPONSE_BYTES,
                webhook.trust().map(this::certificates).orElse(List.of()));
        int status = http.send(call).toCompletableFuture().join().status();
        return status / 100 == 2 ? "" : "the webhook responded with status " + status;
    }

    /** Returns the reason if some recipients are to be tried again. */
    private String mail(Alert.Email email, Alert rule, Notice notice)
            throws MessagingException, GeneralSecurityException, IOException {
        Alert.Smtp smtp = email.smtp();
        Set<Address> done = Objects.requireNonNullElse(settled.getIfPresent(notice.id()), Set.of());
        Session session = Session.getInstance(properties(email));
        MimeMessage message = new MimeMessage(session);
        message.setFrom(smtp.from());
        message.setRecipients(Message.RecipientType.TO, String.join(",", email.addresses()));
        message.setSubject(title(rule, notice) + ": " + rule.when().text(), "UTF-8");
        message.setText(text(rule, notice) + "\n", "UTF-8");
        message.setHeader("Auto-Submitted", "auto-generated");
        message.saveChanges(); // sets a random Message-ID
        message.setHeader(
                "Message-ID",
                "<" + notice.id() + smtp.from().substring(smtp.from().indexOf('@')) + ">");
        Address[] open = Stream.of(message.getAllRecipients())
                .filter(address -> !done.contains(address))
                .toArray(Address[]::new);
        if (open.length == 0) {
            return "";
        }
        Transport transport = session.getTransport("smtp");
        try {
            transport.connect(
                    smtp.server().host(),
                    smtp.server().port(),
                    smtp.username().isEmpty() ? null : smtp.username(),
                    smtp.password().map(this::secret).orElse(null));
            transport.sendMessage(message, open);
            return "";
        } catch (SendFailedException e) {
            List<Address> sent = addresses(e.getValidSentAddresses()).toList();
            List<Address> rejected = addresses(e.getInvalidAddresses()).toList();
            if (sent.isEmpty() && (done.isEmpty() || rejected.isEmpty())) {
                throw e;
            }
            if (!rejected.isEmpty()) {
                LOG.warn("alert {}: the mail server rejected the recipients {}", rule.name(), rejected);
            }
            settled.put(
                    notice.id(),
                    Stream.of(done, sent, rejected).flatMap(Collection::stream).collect(Collectors.toSet()));
            int deferred = open.length - sent.size() - rejected.size();
            return deferred == 0 ? "" : "the mail server has deferred " + deferred + " of the recipients";
        } finally {
            try {
                transport.close();
            } catch (MessagingException _) {
                LOG.debug("the SMTP connection did not close in order");
            }
        }
    }

    private static Stream<Address> addresses(Address @Nullable [] some) {
        return some == null ? Stream.empty() : Stream.of(some);
    }

    /** Servers may require a fully qualified name (RFC 5321 §2.3.5), which a container does not have. */
    private static String greetingName(Alert.Smtp smtp) {
        if (!smtp.helo().isEmpty()) {
            return smtp.helo();
        }
        String domain = smtp.from().substring(smtp.from().indexOf('@') + 1);
        try {
            String own = InetAddress.getLocalHost().getHostName();
            return own.contains(".") ? own : own + "." + domain;
        } catch (UnknownHostException _) {
            return "weir." + domain;
        }
    }

    private Properties properties(Alert.Email email) throws GeneralSecurityException, IOException {
        Alert.Smtp smtp = email.smtp();
        Properties properties = new Properties();
        Stream.of("connectiontimeout", "timeout")
                .forEach(name -> properties.setProperty("mail.smtp." + name, Long.toString(TIMEOUT.toMillis())));
        Map.of(
                        "auth",
                        smtp.password().isPresent(),
                        "starttls.enable",
                        smtp.tls() == SmtpTls.STARTTLS,
                        "starttls.required",
                        smtp.tls() == SmtpTls.STARTTLS,
                        "ssl.enable",
                        smtp.tls() == SmtpTls.IMPLICIT,
                        "ssl.checkserveridentity",
                        true,
                        "socketFactory.fallback",
                        false,
                        "sendpartial",
                        true,
                        "quitwait",
                        false)
                .forEach((name, on) -> properties.setProperty("mail.smtp." + name, on.toString()));
        properties.setProperty("mail.smtp.localhost", greetingName(smtp));
        properties.setProperty("mail.from", smtp.from());
        if (email.trust().isPresent()) {
            properties.put(
                    "mail.smtp.ssl.socketFactory",
                    TlsContexts.of(
                                    null,
                                    TlsContexts.trusting(
                                            certificates(email.trust().get())))
                            .getSocketFactory());
        }
        return properties;
    }

    /** The messages of libraries and servers may quote the URL or the password, so none is passed on. */
    private static String reason(Throwable failure) {
        return Failures.ofCall(failure, AlertSender::known);
    }

    private static Optional<String> known(Throwable cause) {
        return switch (cause) {
            case StagingException _ -> Optional.ofNullable(cause.getMessage());
            case AuthenticationFailedException _ -> Optional.of("the mail server rejected the username or password");
            case SMTPAddressFailedException rejected ->
                Optional.of("the mail server rejected a recipient with code " + rejected.getReturnCode());
            case SMTPSendFailedException rejected ->
                Optional.of("the mail server rejected the mail with code " + rejected.getReturnCode());
            case MessagingException _
            when String.valueOf(cause.getMessage()).startsWith("STARTTLS is required") ->
                Optional.of("the mail server does not offer STARTTLS");
            default -> Optional.empty();
        };
    }

    private URI url(Alert.Webhook webhook) {
        return ServerUrls.any(secret(webhook.url()).strip())
                .orElseThrow(() -> new StagingException(webhook.url() + " does not contain " + ServerUrls.ANY));
    }

    private String secret(SecretRef ref) {
        try {
            return secrets.text(ref).replaceFirst("[\\r\\n]+\\z", "");
        } catch (IOException e) {
            throw new StagingException(String.valueOf(e.getMessage()));
        }
    }

    private List<X509Certificate> certificates(SecretRef ref) {
        return TlsContexts.trustedCertificates(ref, secrets);
    }
}
