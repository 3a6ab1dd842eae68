package io.weir.node.certificates.local;

import io.weir.config.parse.NamedFiles;
import io.weir.node.certificates.local.LocalAuthority.CertifiedKey;
import io.weir.node.x509.PemKeys;
import io.weir.protocol.text.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;

/**
 * A directory of CAs and their leaf certificates. Valid files are reused, so repeated calls change nothing: a CA
 * indefinitely, a leaf until a third of its lifetime remains, and that of a node if it lasts as long as its CA.
 *
 * <p>Nodes have a separate CA, so that a client certificate cannot be used to join the cluster.
 */
public final class CertFolder {
    private static final Pattern FILE_NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9.@-]{0,62}");
    static final String CLIENTS_AND_SERVERS = "ca";
    public static final String NODES = "cluster-ca";
    /** In every node certificate. Nodes only accept peers that share a name with them. */
    public static final String EVERY_NODE = "weir-node";

    private static final List<String> LOCAL_NAMES = List.of("localhost", "127.0.0.1", "0:0:0:0:0:0:0:1");

    private final Path folder;
    private final Instant now;

    public CertFolder(Path folder, Instant now) {
        this.folder = folder;
        this.now = now;
    }

    /** A leaf certificate's files and expiry, and the action taken. */
    public record Leaf(Outcome outcome, Path chain, Path key, Path authority, Set<String> names, Instant until) {}

    /** The action taken for a leaf certificate. */
    public enum Outcome {
        MADE,
        RENEWED,
        KEPT
    }

    /** Whether a client or a node may have this name, which is also that of its files. */
    public static boolean isName(String name) {
        return FILE_NAME.matcher(name).matches() && LeafSubject.canonical(name).isPresent();
    }

    /** @param hosts added to this machine's names and those already in the certificate */
    public Leaf server(List<String> hosts) throws IOException, GeneralSecurityException {
        return leaf(
                "localhost", CLIENTS_AND_SERVERS, new LeafSubject("localhost", names(hosts), LeafSubject.Use.SERVER));
    }

    public Leaf client(String name) throws IOException, GeneralSecurityException {
        return leaf("client-" + name, CLIENTS_AND_SERVERS, new LeafSubject(name, Set.of(name), LeafSubject.Use.CLIENT));
    }

    /** @param hosts where other nodes reach it, besides this machine's own names */
    public Leaf node(String name, List<String> hosts) throws IOException, GeneralSecurityException {
        Set<String> names = names(hosts);
        names.addAll(List.of(name, EVERY_NODE));
        return leaf("node-" + name, NODES, new LeafSubject(name, names, LeafSubject.Use.NODE));
    }

    private static Set<String> names(List<String> hosts) {
        Set<String> names = new LinkedHashSet<>(LOCAL_NAMES);
        for (String host : hosts) {
            names.add(LeafSubject.canonical(host)
                    .orElseThrow(
                            () -> new IllegalArgumentException("'" + host + "' is not a host name or an address")));
        }
        return names;
    }

    private Leaf leaf(String name, String authorityName, LeafSubject wanted)
            throws IOException, GeneralSecurityException {
        LocalAuthority authority = authority(authorityName);
        PemPair files = PemPair.in(folder, name);
        Optional<CertifiedKey> held = files.read().filter(credential -> authority.issued(credential.leaf()));
        LeafSubject subject =
                held.map(credential -> wanted.withNamesOf(credential.leaf())).orElse(wanted);
        boolean keep = held.isPresent()
                && wanted.isCoveredBy(held.get().leaf())
                && isFresh(held.get().leaf(), wanted.use(), authority);
        CertifiedKey credential = keep ? held.get() : authority.issue(subject, now);
        if (!keep) {
            files.write(credential);
        }
        Outcome outcome = keep ? Outcome.KEPT : held.isPresent() ? Outcome.RENEWED : Outcome.MADE;
        return new Leaf(
                outcome,
                files.chain(),
                files.key(),
                PemPair.in(folder, authorityName).chain(),
                subject.alternatives(),
                credential.leaf().getNotAfter().toInstant());
    }

    private boolean isFresh(X509Certificate leaf, LeafSubject.Use use, LocalAuthority authority) {
        Instant end = leaf.getNotAfter().toInstant();
        if (use == LeafSubject.Use.NODE) {
            return !end.isBefore(authority.end());
        }
        Duration third = Duration.between(leaf.getNotBefore().toInstant(), end).dividedBy(3);
        return now.isBefore(end.minus(third));
    }

    private LocalAuthority authority(String name) throws IOException, GeneralSecurityException {
        Files.createDirectories(folder);
        PemPair files = PemPair.in(folder, name);
        Optional<CertifiedKey> held = files.read();
        if (held.isPresent()) {
            if (held.get().leaf().getNotAfter().toInstant().isBefore(now.plus(LocalAuthority.LEAF_LIFE))) {
                throw new IOException(files.chain()
                        + " expires too soon to issue certificates; remove it and its key to create a new CA");
            }
            return new LocalAuthority(held.get());
        }
        if (Files.exists(files.chain())) {
            throw new IOException(files.chain() + " exists without its key " + files.key()
                    + " and cannot issue certificates; choose another --dir");
        }
        LocalAuthority made =
                LocalAuthority.create(name.equals(NODES) ? "Weir local cluster CA" : "Weir local CA", now);
        files.write(made.own());
        return made;
    }

    /** {@code NAME.pem} with a chain and owner-only {@code NAME.key} with its PKCS#8 key. Each file is replaced atomically. */
    private record PemPair(Path chain, Path key) {
        private static final String OWNER_ONLY = "rw-------";
        private static final String FOR_ALL = "rw-r--r--";

        static PemPair in(Path folder, String name) {
            return new PemPair(folder.resolve(name + ".pem"), folder.resolve(name + ".key"));
        }

        /** Empty when a file is missing. */
        Optional<CertifiedKey> read() throws IOException {
            if (!Files.exists(chain) || !Files.exists(key)) {
                return Optional.empty();
            }
            String text = NamedFiles.read(chain) + "\n" + NamedFiles.read(key);
            try {
                List<X509Certificate> certificates = Pem.certificates(text);
                List<PrivateKey> keys = PemKeys.privateKeys(text);
                if (certificates.isEmpty() || keys.isEmpty()) {
                    throw new IOException("one is missing");
                }
                return Optional.of(new CertifiedKey(certificates, keys.getLast()));
            } catch (IOException e) {
                throw new IOException(chain + " and " + key + " are not a certificate and its key (PEM)", e);
            }
        }

        void write(CertifiedKey credential) throws IOException {
            Path newKey = beside(key, Pem.of("PRIVATE KEY", withPublicKey(credential)), OWNER_ONLY);
            Path newChain = beside(chain, Pem.of(credential.chain()), FOR_ALL);
            Files.move(newKey, key, StandardCopyOption.ATOMIC_MOVE);
            Files.move(newChain, chain, StandardCopyOption.ATOMIC_MOVE);
        }

        /** PKCS #8. The JDK leaves out the optional public key, without which GnuTLS cannot read an EC key. */
        private static byte[] withPublicKey(CertifiedKey credential) throws IOException {
            if (!(credential.key() instanceof ECPrivateKey key)) {
                return credential.key().getEncoded();
            }
            SubjectPublicKeyInfo own = SubjectPublicKeyInfo.getInstance(
                    credential.chain().getFirst().getPublicKey().getEncoded());
            var complete = new org.bouncycastle.asn1.sec.ECPrivateKey(
                    key.getParams().getOrder().bitLength(), key.getS(), own.getPublicKeyData(), null);
            return new PrivateKeyInfo(own.getAlgorithm(), complete).getEncoded();
        }

        /** Writes a temporary sibling file, setting permissions before content. */
        private static Path beside(Path file, String content, String permissions) throws IOException {
            Path fresh = file.resolveSibling(file.getFileName() + ".new");
            Files.deleteIfExists(fresh);
            Files.createFile(fresh, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(OWNER_ONLY)));
            Files.writeString(fresh, content);
            Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString(permissions));
            return fresh;
        }
    }
}
