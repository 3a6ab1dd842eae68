package io.weir.node.invitations;

import io.weir.node.certificates.PemText;
import io.weir.node.certificates.local.LocalAuthority;
import io.weir.node.invitations.decide.Invitation;
import io.weir.node.invitations.decide.RotationStep;
import io.weir.node.membership.NodeIdentity;
import io.weir.node.secrets.Vault;
import io.weir.protocol.text.Pem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * The record of the vault with the authority that signs the certificates of nodes. The names of its components are part of the stored
 * format.
 *
 * @param issuer its certificate and its key, in PEM; during a rotation, those of the new one
 * @param trust what the nodes are to trust now, in PEM
 * @param names the alternative names that the nodes share
 */
record ClusterAuthority(String issuer, String trust, Set<String> names, RotationStep step) {
    static final String KIND = "cluster-authority";
    static final Vault.RecordId RECORD = new Vault.RecordId(KIND, "nodes");

    /** With a new key. */
    static String newIssuer(Instant now) throws IOException {
        try {
            LocalAuthority.CertifiedKey own =
                    LocalAuthority.create("Weir cluster CA", now).own();
            return Pem.of(own.chain()) + Pem.of(own.key());
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    /** @throws JoinException unless the text has the certificate of an authority and its key */
    static LocalAuthority signer(String issuer) throws JoinException {
        PemText text = JoinTexts.read(issuer, "the authority");
        if (text.key() == null
                || text.certificates().size() != 1
                || text.certificates().getFirst().getBasicConstraints() < 0) {
            throw new JoinException("the text is no authority (expected one certificate of a CA, and its key)");
        }
        return new LocalAuthority(new LocalAuthority.CertifiedKey(text.certificates(), text.key()));
    }

    static ClusterAuthority decode(byte[] bytes) throws IOException {
        return JoinMessages.read(new String(bytes, StandardCharsets.UTF_8), ClusterAuthority.class);
    }

    byte[] encode() {
        return JoinMessages.write(this).getBytes(StandardCharsets.UTF_8);
    }

    X509Certificate certificate() throws JoinException {
        return signer(issuer).own().leaf();
    }

    ClusterAuthority afterStep() throws JoinException {
        RotationStep next = step.next();
        return new ClusterAuthority(
                issuer, next == RotationStep.DROP ? Pem.of(List.of(certificate())) : trust, names, next);
    }

    /** It lasts as long as the authority, since a node can be off for months. Only one of a reusable invitation ends sooner. */
    X509Certificate issue(NodeIdentity node, PublicKey key, Instant now) throws IOException {
        LocalAuthority signer = signer(issuer);
        Instant soon = now.plus(Invitation.SHORT_LIFE);
        Instant end = node.invitation().isEmpty() || soon.isAfter(signer.end()) ? signer.end() : soon;
        if (!end.isAfter(now)) {
            throw new JoinException("the authority has expired at " + signer.end() + ". Run `weir cert rotate`");
        }
        try {
            X509Certificate issued = signer.issueForNode(node.subject(), names, key, now, end);
            if (!signer.issued(issued)) {
                throw new JoinException("the key does not belong to the authority's certificate");
            }
            return issued;
        } catch (GeneralSecurityException e) {
            throw new JoinException("the authority cannot sign: " + e.getMessage(), e);
        }
    }

    /** A new key with its certificate, in PEM. */
    String issueWithKey(NodeIdentity node, Instant now) throws IOException {
        KeyPair keys = newKeys();
        return Pem.of(List.of(issue(node, keys.getPublic(), now))) + Pem.of(keys.getPrivate());
    }

    static KeyPair newKeys() throws IOException {
        try {
            return LocalAuthority.keyPair();
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    /** Does not show the key. */
    @Override
    public String toString() {
        return "the authority of the nodes";
    }
}
