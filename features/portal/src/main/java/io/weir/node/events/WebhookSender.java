package io.weir.node.events;

import io.weir.config.model.SecretRef;
import io.weir.config.model.Webhook;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.Secrets;
import io.weir.node.state.TlsContexts;
import io.weir.node.support.Failures;
import io.weir.policy.api.StagingException;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import tools.jackson.databind.JsonNode;

/** Signs and sends events as the Standard Webhooks specification says. Secrets are read for each batch. Thread-safe. */
final class WebhookSender {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final int MAX_RESPONSE_BYTES = 1 << 20;
    private static final int MIN_KEY_BYTES = 24;

    private final HttpCalls http;
    private final Secrets secrets;
    private final InstantSource clock;

    WebhookSender(HttpCalls http, Secrets secrets, InstantSource clock) {
        this.http = http;
        this.secrets = secrets;
        this.clock = clock;
    }

    /**
     * What sends one event. Blocks.
     *
     * @throws StagingException if a secret cannot be used
     */
    Function<JsonNode, CompletableFuture<Attempt>> to(Webhook receiver) {
        List<byte[]> keys =
                receiver.secrets().stream().map(ref -> key(receiver, ref)).toList();
        List<X509Certificate> trust = receiver.trust()
                .map(ref -> TlsContexts.trustedCertificates(ref, secrets))
                .orElse(List.of());
        return event -> {
            String id = event.path("id").asString("");
            String time = Long.toString(clock.instant().getEpochSecond());
            byte[] body = Event.bytes(event);
            Map<String, String> headers = Map.of(
                    "Content-Type",
                    "application/json",
                    "webhook-id",
                    id,
                    "webhook-timestamp",
                    time,
                    "webhook-signature",
                    keys.stream().map(key -> signature(key, id, time, body)).collect(Collectors.joining(" ")));
            return http.send(new HttpCalls.Call(
                            "POST", receiver.url().orElseThrow(), headers, body, TIMEOUT, MAX_RESPONSE_BYTES, trust))
                    .handle((reply, failure) -> failure != null
                            ? Attempt.withoutResponse(Failures.ofCall(failure, _ -> Optional.empty()))
                            : Attempt.of(reply, clock.millis()))
                    .toCompletableFuture();
        };
    }

    static String signature(byte[] key, String id, String time, byte[] body) {
        Mac mac = Sha256.hmac(key);
        mac.update((id + "." + time + ".").getBytes(StandardCharsets.US_ASCII));
        return "v1," + Base64.getEncoder().encodeToString(mac.doFinal(body));
    }

    private byte[] key(Webhook receiver, SecretRef ref) {
        String place = "webhook " + receiver.name() + ": ";
        byte[] key;
        try {
            key = Base64.getDecoder().decode(secrets.text(ref).strip().replaceFirst("^whsec_", ""));
        } catch (IOException e) {
            throw new StagingException(place + e.getMessage());
        } catch (IllegalArgumentException _) {
            key = new byte[0];
        }
        if (key.length < MIN_KEY_BYTES) {
            throw new StagingException(place + ref + " must contain whsec_ and at least " + MIN_KEY_BYTES
                    + " bytes in base64, as from: echo whsec_$(openssl rand -base64 32)");
        }
        return key;
    }
}
