package io.weir.node.secrets;

import io.weir.config.formation.NodeSettings;
import io.weir.config.parse.NamedFiles;
import io.weir.node.support.PrivateFiles;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.stream.Collectors;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts with the shared cluster secret: AES-256-GCM with a key per purpose (HKDF-SHA-256, RFC 5869). The output is
 * {@code version, key id, nonce, ciphertext and tag}; version, key id, purpose and name are authenticated. With two
 * secrets, the first encrypts and both decrypt.
 *
 * <p>Nonces are 96 random bits. That is safe for 2^32 messages per purpose (NIST SP 800-38D §8.3), far more than
 * certificates or ticket keys need.
 */
public final class ClusterSecret implements Sealer {
    private static final int SECRET_BYTES = 32;
    private static final int MAX_SECRETS = 2;
    private static final byte VERSION = 1;
    private static final int ID_BYTES = 8;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final int HEAD_BYTES = 1 + ID_BYTES;
    private static final String EXPECTED = "one or two lines of 32 bytes each, in base64 or hex";

    private final SecureRandom random = new SecureRandom();
    private final List<Secret> secrets;
    private final boolean generated;

    private ClusterSecret(List<Secret> secrets, boolean generated) {
        this.secrets = List.copyOf(secrets);
        this.generated = generated;
    }

    /** The secret of this node. A single node that has none creates one. Blocks. */
    public static Sealer of(NodeSettings settings) throws IOException {
        Path own = generatedFile(settings.dataDir());
        Optional<Path> named = settings.cluster().secretFile();
        if (named.isEmpty() && settings.isSingle()) {
            generate(settings.dataDir());
        } else if (named.isEmpty() && !settings.cluster().invited()) {
            return UNAVAILABLE;
        }
        Path file = named.orElse(own);
        return read(
                file,
                file.toAbsolutePath().normalize().equals(own.toAbsolutePath().normalize()));
    }

    /** Where a node keeps a secret that it has created, or has got with an invitation. */
    public static Path generatedFile(Path dataDir) {
        return dataDir.resolve("cluster-secret");
    }

    /** Creates the {@link #generatedFile} unless it exists, and returns it. Blocks. */
    public static Path generate(Path dataDir) throws IOException {
        Path file = generatedFile(dataDir);
        if (Files.notExists(file)) {
            byte[] bytes = new byte[SECRET_BYTES];
            new SecureRandom().nextBytes(bytes);
            PrivateFiles.replace(
                    file, StandardCharsets.US_ASCII.encode(Base64.getEncoder().encodeToString(bytes) + "\n"));
        }
        return file;
    }

    /**
     * @param file one base64 or hex secret per line, the encrypting one first; blank lines and # comments are ignored
     * @throws IOException describing the error without quoting the content
     */
    public static ClusterSecret inFile(Path file) throws IOException {
        return read(file, false);
    }

    private static ClusterSecret read(Path file, boolean generated) throws IOException {
        return parse(NamedFiles.text("weir.cluster.secret-file", file), file.toString(), generated);
    }

    /** @param content as {@link #text} returns it */
    public static ClusterSecret parse(String content, String file) throws IOException {
        return parse(content, file, false);
    }

    private static ClusterSecret parse(String content, String file, boolean generated) throws IOException {
        List<Secret> secrets = new ArrayList<>();
        int number = 0;
        for (String line : content.lines().toList()) {
            number++;
            String text = line.strip();
            if (text.isEmpty() || text.startsWith("#")) {
                continue;
            }
            byte[] secret = decode(text);
            if (secret == null || secrets.size() == MAX_SECRETS) {
                throw new IOException("weir.cluster.secret-file: line " + number + " of " + file
                        + " is invalid; expected " + EXPECTED);
            }
            secrets.add(new Secret(secret));
        }
        if (secrets.isEmpty()) {
            throw new IOException("weir.cluster.secret-file: " + file + " is empty (expected " + EXPECTED + ")");
        }
        return new ClusterSecret(secrets, generated);
    }

    /** The content of a file with this secret, for a node that joins. */
    public String text() {
        return secrets.stream()
                .map(secret -> Base64.getEncoder().encodeToString(secret.bytes) + "\n")
                .collect(Collectors.joining());
    }

    /** Whether it is in the {@link #generatedFile}, so that the operator may have no copy. */
    public boolean isGenerated() {
        return generated;
    }

    /** Tells secrets apart without revealing them. The encrypting one is first. */
    public List<String> ids() {
        return secrets.stream()
                .map(secret -> HexFormat.of().formatHex(secret.id))
                .toList();
    }

    private static byte @Nullable [] decode(String text) {
        try {
            byte[] bytes = text.length() == 2 * SECRET_BYTES
                    ? HexFormat.of().parseHex(text)
                    : Base64.getDecoder().decode(text.replace('-', '+').replace('_', '/'));
            return bytes.length == SECRET_BYTES ? bytes : null;
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    @Override
    public boolean isAvailable() {
        return true;
    }

    @Override
    public byte[] seal(String purpose, String name, byte[] content) {
        Secret secret = secrets.getFirst();
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        byte[] head =
                ByteBuffer.allocate(HEAD_BYTES).put(VERSION).put(secret.id).array();
        try {
            Cipher cipher = cipher(Cipher.ENCRYPT_MODE, secret.key(purpose), nonce, head, purpose, name);
            byte[] sealed = cipher.doFinal(content);
            return ByteBuffer.allocate(HEAD_BYTES + NONCE_BYTES + sealed.length)
                    .put(head)
                    .put(nonce)
                    .put(sealed)
                    .array();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime lacks AES-GCM", e);
        }
    }

    @Override
    public byte @Nullable [] open(String purpose, String name, byte[] sealed) {
        Secret secret = secretOf(sealed);
        if (secret == null || sealed.length < HEAD_BYTES + NONCE_BYTES + TAG_BITS / 8) {
            return null;
        }
        byte[] head = Arrays.copyOf(sealed, HEAD_BYTES);
        byte[] nonce = Arrays.copyOfRange(sealed, HEAD_BYTES, HEAD_BYTES + NONCE_BYTES);
        int start = HEAD_BYTES + NONCE_BYTES;
        try {
            return cipher(Cipher.DECRYPT_MODE, secret.key(purpose), nonce, head, purpose, name)
                    .doFinal(sealed, start, sealed.length - start);
        } catch (GeneralSecurityException _) {
            return null;
        }
    }

    @Override
    public boolean isOutdated(byte[] sealed) {
        Secret secret = secretOf(sealed);
        return secret != null && !Arrays.equals(secret.id, secrets.getFirst().id);
    }

    private @Nullable Secret secretOf(byte[] sealed) {
        if (sealed.length < HEAD_BYTES || sealed[0] != VERSION) {
            return null;
        }
        for (Secret secret : secrets) {
            if (Arrays.equals(secret.id, 0, ID_BYTES, sealed, 1, HEAD_BYTES)) {
                return secret;
            }
        }
        return null;
    }

    private static Cipher cipher(int mode, SecretKey key, byte[] nonce, byte[] head, String purpose, String name)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, nonce));
        cipher.updateAAD(head);
        cipher.updateAAD(purpose.getBytes(StandardCharsets.UTF_8));
        cipher.updateAAD(new byte[1]);
        cipher.updateAAD(name.getBytes(StandardCharsets.UTF_8));
        return cipher;
    }

    @Override
    public String toString() {
        return "a cluster secret";
    }

    /** One of the lines of the file. */
    private static final class Secret {
        private final byte[] bytes;
        private final byte[] id;
        private final ConcurrentMap<String, SecretKey> keys = new ConcurrentHashMap<>();

        Secret(byte[] bytes) {
            this.bytes = bytes;
            this.id = derive(bytes, "weir 1 id", ID_BYTES);
        }

        /** Purposes are constants, so the map is bounded. */
        SecretKey key(String purpose) {
            return keys.computeIfAbsent(
                    purpose, word -> new SecretKeySpec(derive(bytes, "weir 1 key " + word, SECRET_BYTES), "AES"));
        }

        /** The first block of HKDF without a salt. Bouncy Castle has it too, but verifying its jar would slow each start. */
        private static byte[] derive(byte[] secret, String label, int length) {
            byte[] extracted = Sha256.hmac(new byte[SECRET_BYTES]).doFinal(secret);
            return Arrays.copyOf(
                    Sha256.hmac(extracted).doFinal((label + '\1').getBytes(StandardCharsets.US_ASCII)), length);
        }
    }
}
