package io.weir.node.control.certificates;

import io.weir.node.control.secret.Vault;
import io.weir.node.control.secret.Vault.RecordId;
import io.weir.node.control.shared.Reach;
import io.weir.node.state.CertificateMaterial;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

/** Uploaded and ACME-issued certificates, stored encrypted on every node. */
public final class KeptCertificates {
    private final Vault vault;
    private final InstantSource clock;

    /** The source of a stored certificate. Each has its own namespace. */
    public enum Origin {
        UPLOADED("uploaded"),
        ACME("acme");

        private final String word;
        private final String kind;

        Origin(String word) {
            this.word = word;
            this.kind = word + "-certificate";
        }

        /** The name used in the configuration. */
        String word() {
            return word;
        }

        private RecordId id(String name) {
            return new RecordId(kind, name);
        }
    }

    public KeptCertificates(Vault vault, InstantSource clock) {
        this.vault = vault;
        this.clock = clock;
    }

    /** Whether this node has the cluster secret required to store certificates. */
    public boolean isPossible() {
        return vault.isPossible();
    }

    /**
     * Stores or replaces a certificate. If it is in the live configuration, all nodes serve it within a second.
     * Completes when the nodes have it on disk.
     *
     * @param chain PEM, in any order
     * @param key PEM; may be the same text
     * @param ocsp DER; empty if none
     * @throws UnusableCertificate if it cannot be served; nothing is stored
     * @throws IllegalStateException unless {@link #isPossible}
     */
    public CompletionStage<Reach> keep(Origin origin, String name, String chain, String key, byte[] ocsp)
            throws UnusableCertificate {
        Instant now = clock.instant();
        StoredCertificate stored = new StoredCertificate(
                chain.getBytes(StandardCharsets.UTF_8), key.getBytes(StandardCharsets.UTF_8), ocsp, now);
        stored.texts().judge(name, now);
        byte[] bytes = stored.bytes();
        if (bytes.length > Vault.MAX_BYTES) {
            throw new UnusableCertificate("has more than " + Vault.MAX_BYTES + " bytes");
        }
        return vault.put(origin.id(name), bytes);
    }

    public CompletionStage<Reach> forget(Origin origin, String name) {
        return vault.remove(origin.id(name));
    }

    /** The names in the local replica, sorted. */
    public Set<String> names(Origin origin) {
        return vault.names(origin.kind);
    }

    /** Whether the certificate exists but this node cannot decrypt it. */
    public boolean isUnreadable(Origin origin, String name) {
        return vault.isUnreadable(origin.id(name));
    }

    /** The local copy, even if expired; empty if none. */
    public Optional<CertificateMaterial> get(Origin origin, String name) throws UnusableCertificate {
        Optional<StoredCertificate> stored = stored(origin, name);
        return stored.isEmpty()
                ? Optional.empty()
                : Optional.of(stored.get().texts().assemble(name, clock.instant()));
    }

    /** When the certificate was stored; empty if there is none. */
    Optional<Instant> since(Origin origin, String name) {
        return vault.get(origin.id(name)).map(StoredCertificate::since);
    }

    Optional<StoredCertificate> stored(Origin origin, String name) throws UnusableCertificate {
        Optional<byte[]> bytes = vault.get(origin.id(name));
        return bytes.isEmpty() ? Optional.empty() : Optional.of(StoredCertificate.parse(bytes.get()));
    }

    /** Reads from the other nodes; completes when {@link #get} is up to date. */
    public CompletionStage<Boolean> refresh(Origin origin, String name) {
        return vault.fetch(origin.id(name)).thenApply(Optional::isPresent);
    }

    /** Calls {@code listener} on any thread when a certificate is stored or removed. It must not block. */
    void onChange(BiConsumer<Origin, String> listener) {
        vault.onChange(id -> {
            for (Origin origin : Origin.values()) {
                if (origin.kind.equals(id.kind())) {
                    listener.accept(origin, id.name());
                }
            }
        });
    }
}
