package io.weir.node.certificates;

import io.weir.node.certificates.decide.ValidityPeriod;
import io.weir.node.cluster.ReplicatedValue.WriteQuorum;
import io.weir.node.secrets.Vault;
import io.weir.node.secrets.Vault.RecordId;
import io.weir.node.state.Certificates.CertificateMaterial;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

/** Uploaded and ACME-issued certificates, stored encrypted on every node. */
public final class ClusterCertificateStore {
    /** Some ACME servers do not backdate certificates, and their clocks may be ahead of this node's. */
    private static final Duration MAX_EARLY = Duration.ofHours(1);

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

    public ClusterCertificateStore(Vault vault, InstantSource clock) {
        this.vault = vault;
        this.clock = clock;
    }

    /** Whether this node has the cluster secret required to store certificates. */
    public boolean isAvailable() {
        return vault.isAvailable();
    }

    /**
     * Stores or replaces a certificate. If it is in the live configuration, all nodes serve it within a second.
     * Completes when the nodes have it on disk.
     *
     * @param chain PEM, in any order
     * @param key PEM; may be the same text
     * @param ocsp DER; empty if none
     * @throws UnusableCertificateException if it cannot be served; nothing is stored
     * @throws IllegalStateException unless {@link #isAvailable}
     */
    public CompletionStage<WriteQuorum> store(Origin origin, String name, String chain, String key, byte[] ocsp)
            throws UnusableCertificateException {
        Instant now = clock.instant();
        StoredCertificate stored = new StoredCertificate(
                chain.getBytes(StandardCharsets.UTF_8), key.getBytes(StandardCharsets.UTF_8), ocsp, now);
        Instant start =
                ValidityPeriod.nextStart(stored.texts().assemble(name, now).chain(), now);
        stored.texts().validate(name, origin == Origin.ACME && start.isBefore(now.plus(MAX_EARLY)) ? start : now);
        byte[] bytes = stored.bytes();
        if (bytes.length > Vault.MAX_BYTES) {
            throw new UnusableCertificateException("has more than " + Vault.MAX_BYTES + " bytes");
        }
        return vault.put(origin.id(name), bytes);
    }

    public CompletionStage<WriteQuorum> remove(Origin origin, String name) {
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
    public Optional<CertificateMaterial> get(Origin origin, String name) throws UnusableCertificateException {
        Optional<StoredCertificate> stored = stored(origin, name);
        return stored.isEmpty()
                ? Optional.empty()
                : Optional.of(stored.get().texts().assemble(name, clock.instant()));
    }

    /** When the certificate was stored; empty if there is none. */
    Optional<Instant> since(Origin origin, String name) {
        return vault.get(origin.id(name)).map(StoredCertificate::since);
    }

    Optional<StoredCertificate> stored(Origin origin, String name) throws UnusableCertificateException {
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

    /**
     * The stored form of a certificate, before encryption.
     *
     * @param chain PEM
     * @param key PEM
     * @param ocsp DER; empty if none
     * @param since when it was uploaded or issued
     */
    record StoredCertificate(byte[] chain, byte[] key, byte[] ocsp, Instant since) {
        private static final int VERSION = 1;

        byte[] bytes() {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (DataOutputStream out = new DataOutputStream(bytes)) {
                out.writeByte(VERSION);
                out.writeLong(since.toEpochMilli());
                for (byte[] part : new byte[][] {chain, key, ocsp}) {
                    out.writeInt(part.length);
                    out.write(part);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return bytes.toByteArray();
        }

        /** Reads only {@link #since} from the stored bytes. The result is arbitrary for an unknown format. */
        static Instant since(byte[] bytes) {
            return bytes.length < 1 + Long.BYTES
                    ? Instant.EPOCH
                    : Instant.ofEpochMilli(ByteBuffer.wrap(bytes, 1, Long.BYTES).getLong());
        }

        /** @throws UnusableCertificateException if a newer Weir version wrote an unknown format */
        static StoredCertificate parse(byte[] bytes) throws UnusableCertificateException {
            try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
                if (in.readByte() != VERSION) {
                    throw new UnusableCertificateException(
                            "it is stored in a format that this version does not support");
                }
                Instant since = Instant.ofEpochMilli(in.readLong());
                return new StoredCertificate(part(in), part(in), part(in), since);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private static byte[] part(DataInputStream in) throws IOException {
            byte[] part = new byte[in.readInt()];
            in.readFully(part);
            return part;
        }

        CertificateTexts texts() {
            return new CertificateTexts(
                    new CertificateTexts.Named("its chain", chain),
                    new CertificateTexts.Named("its key", key),
                    new CertificateTexts.Named("its OCSP response", ocsp));
        }

        @Override
        public String toString() {
            return "a certificate of " + since;
        }
    }
}
