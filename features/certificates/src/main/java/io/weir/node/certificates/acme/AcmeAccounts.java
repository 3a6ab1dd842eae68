package io.weir.node.certificates.acme;

import io.weir.config.model.Certificate.ExternalAccount;
import io.weir.config.model.Certificate.Source.Acme;
import io.weir.node.certificates.decide.OrderState.OrderFingerprint;
import io.weir.node.secrets.Vault;
import io.weir.node.secrets.Vault.RecordId;
import io.weir.node.state.Secrets;
import io.weir.node.support.NodeClock;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Optional;
import org.shredzone.acme4j.AccountBuilder;
import org.shredzone.acme4j.Login;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeServerException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The cluster's ACME accounts, created on first use and then stored. Blocks. */
final class AcmeAccounts {
    private static final String KIND = "acme-account";
    private static final String UNKNOWN = "urn:ietf:params:acme:error:accountDoesNotExist";
    private static final Logger LOG = LoggerFactory.getLogger(AcmeAccounts.class);

    private final Vault vault;
    private final NodeClock clock;
    private final Secrets secrets;

    AcmeAccounts(Vault vault, Secrets secrets, NodeClock clock) {
        this.clock = clock;
        this.vault = vault;
        this.secrets = secrets;
    }

    private static RecordId id(Acme terms) {
        return new RecordId(KIND, OrderFingerprint.account(terms));
    }

    /** Logs in with the stored account, creating one if needed. */
    Login login(Session session, Acme terms) throws AcmeException, OrderFailure, InterruptedException {
        Optional<byte[]> kept = OrderAttempt.await(clock, vault.fetch(id(terms)));
        if (kept.isEmpty() && vault.isUnreadable(id(terms))) {
            throw new OrderFailure("its account cannot be decrypted with the cluster secret of this node");
        }
        if (kept.isPresent()) {
            AccountRecord account = AccountRecord.parse(kept.get());
            return session.login(account.location(), account.keys());
        }
        return create(session, terms, AcmeKeys.ec());
    }

    /** Replaces an account that the server no longer recognizes, reusing its key. */
    Login renew(Login lost, Acme terms) throws AcmeException, OrderFailure, InterruptedException {
        LOG.warn(
                "{} no longer recognises {}; creating a new account",
                terms.directory(),
                lost.getAccount().getLocation());
        Optional<byte[]> kept = OrderAttempt.await(clock, vault.fetch(id(terms)));
        return create(
                lost.getSession(),
                terms,
                kept.isPresent() ? AccountRecord.parse(kept.get()).keys() : AcmeKeys.ec());
    }

    private Login create(Session session, Acme terms, KeyPair keys)
            throws AcmeException, OrderFailure, InterruptedException {
        AccountBuilder builder = new AccountBuilder().useKeyPair(keys).agreeToTermsOfService();
        terms.contact().ifPresent(builder::addContact);
        if (terms.account().isPresent()) {
            ExternalAccount bound = terms.account().get();
            bind(builder, bound);
        }
        LOG.info(
                "an account is created at {}, which accepts its terms of service: {}",
                terms.directory(),
                session.getMetadata().getTermsOfService().map(Object::toString).orElse("(none given)"));
        Login login = builder.createLogin(session);
        OrderAttempt.await(
                clock,
                vault.put(id(terms), new AccountRecord(keys, login.getAccount().getLocation()).bytes()));
        LOG.info("ACME account {} was created", login.getAccount().getLocation());
        return login;
    }

    private void bind(AccountBuilder builder, ExternalAccount bound) throws OrderFailure {
        try {
            String secret = new String(secrets.read(bound.secret()), StandardCharsets.UTF_8);
            builder.withKeyIdentifier(bound.keyId(), secret.strip());
        } catch (IOException e) {
            throw new OrderFailure("external-account: " + e.getMessage());
        } catch (IllegalArgumentException _) {
            throw new OrderFailure("external-account: " + bound.secret() + " is not a key in base64url");
        }
    }

    /** Whether the server reports that the account does not exist, for example after losing its data. */
    static boolean isUnknown(AcmeServerException refused) {
        return UNKNOWN.equals(refused.getType().toString());
    }

    /**
     * The stored form of an account, before encryption.
     *
     * @param keys an EC pair
     * @param location the account URL
     */
    private record AccountRecord(KeyPair keys, URL location) {
        private static final int VERSION = 1;

        byte[] bytes() {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (DataOutputStream out = new DataOutputStream(bytes)) {
                out.writeByte(VERSION);
                out.writeUTF(location.toString());
                for (byte[] key : new byte[][] {
                    keys.getPublic().getEncoded(), keys.getPrivate().getEncoded()
                }) {
                    out.writeShort(key.length);
                    out.write(key);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return bytes.toByteArray();
        }

        /** @throws OrderFailure if a newer Weir version wrote an unknown format */
        static AccountRecord parse(byte[] bytes) throws OrderFailure {
            try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
                if (in.readByte() != VERSION) {
                    throw new OrderFailure("its account is stored in a format that this version does not support");
                }
                URL location = URI.create(in.readUTF()).toURL();
                KeyFactory keys = KeyFactory.getInstance("EC");
                return new AccountRecord(
                        new KeyPair(
                                keys.generatePublic(new X509EncodedKeySpec(part(in))),
                                keys.generatePrivate(new PKCS8EncodedKeySpec(part(in)))),
                        location);
            } catch (IOException | GeneralSecurityException _) {
                throw new OrderFailure("its account cannot be read");
            }
        }

        private static byte[] part(DataInputStream in) throws IOException {
            byte[] part = new byte[in.readUnsignedShort()];
            in.readFully(part);
            return part;
        }

        @Override
        public String toString() {
            return "account " + location;
        }
    }
}
