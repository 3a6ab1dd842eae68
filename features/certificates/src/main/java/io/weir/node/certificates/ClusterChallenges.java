package io.weir.node.certificates;

import io.weir.node.certificates.ClusterCertificateStore.StoredCertificate;
import io.weir.node.cluster.ReplicatedValue;
import io.weir.node.cluster.ReplicatedValue.WriteQuorum;
import io.weir.node.secrets.Sealer;
import io.weir.node.state.Certificates.CertificateMaterial;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.ddata.LWWMap;
import org.apache.pekko.cluster.ddata.LWWMapKey;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps pending challenges in one non-durable distributed data entry. */
public final class ClusterChallenges implements AcmeChallenges {
    private static final Duration MAX_DURATION = Duration.ofHours(1);
    private static final int MAX = 60;
    private static final String PURPOSE = "acme-challenge";
    private static final String HTTP = "http:";
    private static final String TLS = "tls:";
    private static final Logger LOG = LoggerFactory.getLogger(ClusterChallenges.class);

    private final Sealer sealing;
    private final InstantSource clock;

    private final ReplicatedValue<LWWMap<String, String>> value;
    private volatile Map<String, Open> open = Map.of();

    /** @param certificate null for an HTTP challenge */
    private record Open(
            Instant until,
            String keyAuthorization,
            @Nullable CertificateMaterial certificate) {}

    private ClusterChallenges(ActorSystem<?> system, Sealer sealing, InstantSource clock) {

        this.sealing = sealing;
        this.clock = clock;

        this.value = new ReplicatedValue<>(system, LWWMapKey.create("weir-challenges"), LWWMap.create());
    }

    /** Subscribes to the challenges of all nodes. */
    public static ClusterChallenges start(ActorSystem<?> system, Sealer sealing, InstantSource clock) {
        ClusterChallenges challenges = new ClusterChallenges(system, sealing, clock);
        challenges.value.subscribe(map -> challenges.use(map.getEntries()));
        return challenges;
    }

    @Override
    public CompletionStage<WriteQuorum> openHttp(String token, String keyAuthorization) {
        return put(HTTP + token, keyAuthorization.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public CompletionStage<WriteQuorum> openTls(String host, String certificatePem, String keyPem) {
        byte[] none = new byte[0];
        return put(
                TLS + host,
                new StoredCertificate(
                                certificatePem.getBytes(StandardCharsets.US_ASCII),
                                keyPem.getBytes(StandardCharsets.US_ASCII),
                                none,
                                clock.instant())
                        .bytes());
    }

    @Override
    public CompletionStage<WriteQuorum> closeHttp(String token) {
        return update(map -> map.remove(value.self(), HTTP + token));
    }

    @Override
    public CompletionStage<WriteQuorum> closeTls(String host) {
        return update(map -> map.remove(value.self(), TLS + host));
    }

    @Override
    public @Nullable String http(String token) {
        Open found = find(HTTP + token);
        return found == null ? null : found.keyAuthorization();
    }

    @Override
    public @Nullable CertificateMaterial tls(String host) {
        Open found = find(TLS + host);
        return found == null ? null : found.certificate();
    }

    /** Returns at once in the usual case of no pending challenges. */
    private @Nullable Open find(String key) {
        Map<String, Open> now = open;
        Open found = now.isEmpty() ? null : now.get(key);
        return found == null || clock.instant().isAfter(found.until()) ? null : found;
    }

    private CompletionStage<WriteQuorum> put(String key, byte[] reply) {
        String until = Long.toString(clock.instant().plus(MAX_DURATION).toEpochMilli());
        String sealed = Base64.getEncoder().encodeToString(sealing.seal(PURPOSE, key, reply));
        return update(map -> map.put(value.self(), key, until + ":" + sealed));
    }

    /** Each update also removes expired challenges. */
    private CompletionStage<WriteQuorum> update(UnaryOperator<LWWMap<String, String>> change) {
        long now = clock.instant().toEpochMilli();
        return value.update(map -> {
            LWWMap<String, String> left = map;
            for (Map.Entry<String, String> entry : map.getEntries().entrySet()) {
                if (until(entry.getValue()) < now || left.size() >= MAX) {
                    left = left.remove(value.self(), entry.getKey());
                }
            }
            return change.apply(left);
        });
    }

    private static long until(String text) {
        return Long.parseLong(text.substring(0, text.indexOf(':')));
    }

    private void use(Map<String, String> entries) {
        Map<String, Open> next = new HashMap<>();
        entries.forEach((key, text) -> {
            byte[] reply =
                    sealing.open(PURPOSE, key, Base64.getDecoder().decode(text.substring(text.indexOf(':') + 1)));
            Open found = reply == null ? null : read(key, Instant.ofEpochMilli(until(text)), reply);
            if (found == null) {
                LOG.error(
                        "an ACME challenge cannot be decrypted on this node; is weir.cluster.secret-file the same on all?");
            } else {
                next.put(key, found);
            }
        });
        open = Map.copyOf(next);
    }

    private static @Nullable Open read(String key, Instant until, byte[] reply) {
        if (key.startsWith(HTTP)) {
            return new Open(until, new String(reply, StandardCharsets.UTF_8), null);
        }
        try {
            StoredCertificate stored = StoredCertificate.parse(reply);
            PemText secret = PemText.read(stored.texts().key().text(), "the challenge's key");
            PemText chain = PemText.read(stored.texts().chain().text(), "the challenge's certificate");
            if (secret.key() != null && !chain.certificates().isEmpty()) {
                return new Open(
                        until,
                        "",
                        new CertificateMaterial(
                                key.substring(TLS.length()), chain.certificates(), secret.key(), new byte[0]));
            }
        } catch (UnusableCertificateException e) {
            LOG.error("an ACME challenge cannot be used: {}", e.reason());
        }
        return null;
    }
}
