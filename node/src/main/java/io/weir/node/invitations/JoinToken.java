package io.weir.node.invitations;

import io.weir.config.model.HostPort;
import io.weir.node.invitations.decide.Invitation;
import io.weir.node.state.TlsContexts;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.spec.EdECPrivateKeySpec;
import java.security.spec.NamedParameterSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32;
import javax.net.ssl.KeyManager;
import org.bouncycastle.asn1.edec.EdECObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * What {@code weir invite} prints. The cluster stores only the hash of its public key.
 *
 * <p>After the prefix, it is in base64url: a byte with the version 1, a byte that is 1 if it is reusable, the private Ed25519 key, the
 * authority's hash, the expiry in five bytes of seconds, the shared name, the addresses, and a CRC-32 of all that. A text begins with
 * its length, and a port has two bytes.
 *
 * @param authority the SHA-256 of the authority's certificate, in hex
 * @param sharedName one that the certificates of all members have
 * @param addresses of peer ports
 */
public record JoinToken(
        byte[] secret,
        String authority,
        String sharedName,
        Instant expires,
        boolean reusable,
        List<HostPort> addresses) {
    public static final String PREFIX = "weirjoin_";
    static final int MAX_ADDRESSES = 3;

    private static final byte VERSION = 1;
    private static final int KEY_BYTES = 32;

    static JoinToken create(
            String authority, String sharedName, Instant expires, boolean reusable, List<HostPort> addresses) {
        byte[] secret = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(secret);
        return new JoinToken(secret, authority, sharedName, expires, reusable, List.copyOf(addresses));
    }

    public String text() {
        ByteBuffer bytes = ByteBuffer.allocate(2048)
                .put(VERSION)
                .put((byte) (reusable ? 1 : 0))
                .put(secret)
                .put(HexFormat.of().parseHex(authority))
                .put((byte) (expires.getEpochSecond() >>> 32))
                .putInt((int) expires.getEpochSecond());
        putText(bytes, sharedName);
        for (HostPort address : addresses) {
            putText(bytes, address.host()).putShort((short) address.port());
        }
        bytes.putInt(checksum(bytes.array(), bytes.position()));
        return PREFIX
                + Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(Arrays.copyOf(bytes.array(), bytes.position()));
    }

    /**
     * Ignores white space, which terminals and mail programs add, and a command before the token.
     *
     * @throws JoinException without quoting the text
     */
    public static JoinToken parse(String text) throws JoinException {
        int start = text.indexOf(PREFIX);
        if (start < 0) {
            throw new JoinException(
                    "this is no token (expected one from `weir invite`, which begins with " + PREFIX + ")");
        }
        try {
            byte[] all = Base64.getUrlDecoder()
                    .decode(text.substring(start + PREFIX.length()).replaceAll("\\s", ""));
            ByteBuffer bytes = ByteBuffer.wrap(all, 0, Math.max(0, all.length - Integer.BYTES));
            if (all.length > Integer.BYTES
                    && ByteBuffer.wrap(all).getInt(bytes.limit()) == checksum(all, bytes.limit())) {
                return read(bytes);
            }
        } catch (IllegalArgumentException | BufferUnderflowException _) {
            // Reported below.
        }
        throw new JoinException(
                "the token is incomplete or has a typing error. Copy the whole line of `weir invite` again");
    }

    private static JoinToken read(ByteBuffer bytes) throws JoinException {
        if (bytes.get() != VERSION) {
            throw new JoinException("the token is from a later release of Weir. Install the release of the cluster");
        }
        boolean reusable = bytes.get() == 1;
        byte[] secret = take(bytes, KEY_BYTES);
        String authority = HexFormat.of().formatHex(take(bytes, Sha256.LENGTH));
        Instant expires = Instant.ofEpochSecond(new BigInteger(1, take(bytes, 5)).longValue());
        String sharedName = takeText(bytes);
        List<HostPort> addresses = new ArrayList<>();
        do {
            addresses.add(new HostPort(takeText(bytes), Short.toUnsignedInt(bytes.getShort())));
        } while (bytes.hasRemaining());
        return new JoinToken(secret, authority, sharedName, expires, reusable, List.copyOf(addresses));
    }

    private static ByteBuffer putText(ByteBuffer bytes, String text) {
        return bytes.put((byte) text.length()).put(text.getBytes(StandardCharsets.US_ASCII));
    }

    private static String takeText(ByteBuffer bytes) {
        return new String(take(bytes, Byte.toUnsignedInt(bytes.get())), StandardCharsets.US_ASCII);
    }

    private static byte[] take(ByteBuffer bytes, int count) {
        byte[] taken = new byte[count];
        bytes.get(taken);
        return taken;
    }

    private static int checksum(byte[] bytes, int length) {
        CRC32 checksum = new CRC32();
        checksum.update(bytes, 0, length);
        return (int) checksum.getValue();
    }

    private SubjectPublicKeyInfo publicKey() {
        return new SubjectPublicKeyInfo(
                new AlgorithmIdentifier(EdECObjectIdentifiers.id_Ed25519),
                new Ed25519PrivateKeyParameters(secret).generatePublicKey().getEncoded());
    }

    /** See {@link Invitation#key}. */
    String keyHash() throws IOException {
        return Sha256.hex(publicKey().getEncoded());
    }

    String id() throws IOException {
        return Invitation.idOf(keyHash());
    }

    /** Presents a self-signed certificate with the token's key. Only its key is checked. */
    KeyManager[] keys() throws GeneralSecurityException, IOException {
        PrivateKey key = KeyFactory.getInstance("Ed25519")
                .generatePrivate(new EdECPrivateKeySpec(NamedParameterSpec.ED25519, secret));
        X500Name name = new X500Name("CN=Weir invitation");
        try {
            var certificate = new X509v3CertificateBuilder(
                            name, BigInteger.ONE, Date.from(Instant.EPOCH), Date.from(expires), name, publicKey())
                    .build(new JcaContentSignerBuilder("Ed25519").build(key));
            return TlsContexts.presenting(key, List.of(new JcaX509CertificateConverter().getCertificate(certificate)));
        } catch (OperatorCreationException e) {
            throw new GeneralSecurityException(e);
        }
    }

    /** Does not show the key. */
    @Override
    public String toString() {
        return "a token for " + addresses;
    }
}
