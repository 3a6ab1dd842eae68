package io.weir.config.parse;

import io.weir.config.model.Certificate;
import io.weir.config.model.Certificate.AcmeKey;
import io.weir.config.model.Certificate.Challenge;
import io.weir.config.model.Certificate.ExternalAccount;
import io.weir.config.model.Certificate.Source.Acme;
import io.weir.config.model.SecretRef;
import io.weir.config.parse.ReadContext.NameRegistry;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads one of {@code certificates}. */
final class CertificateReader {
    private static final SecretRef NOWHERE = new SecretRef(SecretRef.Kind.FILE, "");

    private CertificateReader() {}

    static Certificate read(MappingReader fields) {
        String name = fields.reading().names().declare(NameRegistry.Kind.CERTIFICATE, fields);
        Optional<MappingReader> acme = fields.child("acme", "directory and hosts");
        Certificate.Source source;
        if (acme.isPresent()) {
            source = AcmeReader.read(acme.get());
        } else {
            source = fields.has("uploaded") ? uploaded(fields) : pem(fields);
        }
        fields.end();
        return new Certificate(name, source);
    }

    private static Certificate.Source uploaded(MappingReader fields) {
        if (!fields.flag("uploaded", true)) {
            fields.mistake("uploaded", "is false", "true, or chain and key instead");
        }
        return new Certificate.Source.Uploaded();
    }

    private static Certificate.Source pem(MappingReader fields) {
        return new Certificate.Source.Pem(
                fields.required("chain", ValueParsers::secretRef, ValueParsers.SECRET, NOWHERE),
                fields.required("key", ValueParsers::secretRef, ValueParsers.SECRET, NOWHERE),
                fields.value("ocsp", ValueParsers::secretRef, ValueParsers.SECRET));
    }

    /** Reads {@code acme} of a certificate. */
    private static final class AcmeReader {
        private static final int MAX_HOSTS = 100;
        private static final String HOSTS = "DNS names such as shop.example.com";
        private static final String CONTACT = "one mailto: address, e.g. mailto:ops@example.com";
        private static final String KEY_ID = "the key id that the server's operator gave you";
        private static final URI NOWHERE = URI.create("https://nowhere.invalid/");
        private static final Pattern MAIL = Pattern.compile("mailto:[\\x21-\\x7e&&[^@,?%]]{1,64}@[A-Za-z0-9.-]{1,253}");

        private AcmeReader() {}

        static Acme read(MappingReader fields) {
            Acme acme = new Acme(
                    fields.required("directory", ServerUrls::secure, ServerUrls.SECURE, NOWHERE),
                    hosts(fields),
                    fields.value("contact", AcmeReader::contact, CONTACT),
                    fields.value("challenge", AcmeReader::challenge, "http-01, tls-alpn-01, dns-01 or dns-persist-01")
                            .orElse(fields.has("dns") ? Challenge.DNS_01 : Challenge.HTTP_01),
                    fields.value("key", AcmeReader::key, "ec or rsa").orElse(AcmeKey.EC),
                    fields.value("trust", ValueParsers::secretRef, ValueParsers.SECRET),
                    fields.child("external-account", "key-id and secret").map(AcmeReader::account),
                    fields.value("profile", ValueParsers::name, "a profile of the server, e.g. shortlived"),
                    fields.child("dns", DnsUpdatesReader.EXPECTED).map(DnsUpdatesReader::read));
            fields.end();
            if (acme.challenge() == Challenge.DNS_01 && !fields.has("dns")) {
                fields.missing("dns", DnsUpdatesReader.EXPECTED);
            } else if (acme.challenge() != Challenge.DNS_01 && fields.has("dns")) {
                fields.mistake("dns", "has no effect with " + acme.challenge().word(), "challenge: dns-01");
            }
            for (String host : acme.hosts()) {
                if (host.startsWith("*")
                        && acme.challenge() != Challenge.DNS_01
                        && acme.challenge() != Challenge.DNS_PERSIST_01) {
                    fields.mistake(
                            "hosts",
                            "has \"" + host + "\", which " + acme.challenge().word() + " cannot validate",
                            "challenge: dns-01 or dns-persist-01, or names without a wildcard");
                }
            }
            return acme;
        }

        private static List<String> hosts(MappingReader fields) {
            if (!fields.has("hosts")) {
                fields.missing("hosts", "a list of " + HOSTS);
            }
            List<String> hosts = fields.words("hosts", HOSTS, AcmeReader::host);
            Set<String> seen = new HashSet<>();
            for (String host : hosts) {
                if (!seen.add(host)) {
                    fields.mistake("hosts", "has " + host + " twice", "each host once");
                }
            }
            if (hosts.size() > MAX_HOSTS) {
                fields.mistake("hosts", "has " + hosts.size() + " names", "at most " + MAX_HOSTS);
            } else if (hosts.isEmpty() && fields.has("hosts")) {
                fields.mistake("hosts", "has no names", HOSTS);
            }
            return hosts;
        }

        /** Most CAs do not issue for IP addresses. */
        private static Optional<String> host(String text) {
            return ValueParsers.hostPattern(text)
                    .filter(host -> !host.equals("*") && !host.startsWith("[") && !ValueParsers.isV4(host));
        }

        private static Optional<String> contact(String text) {
            return ValueParsers.matching(MAIL, text);
        }

        private static Optional<Challenge> challenge(String text) {
            return ValueParsers.oneOf(Challenge.values(), Challenge::word, text);
        }

        private static Optional<AcmeKey> key(String text) {
            return ValueParsers.oneOf(AcmeKey.values(), AcmeKey::word, text.toLowerCase(Locale.ROOT));
        }

        private static ExternalAccount account(MappingReader fields) {
            ExternalAccount account = new ExternalAccount(
                    fields.required("key-id", ValueParsers::nonEmptyHeaderValue, KEY_ID, "?"),
                    fields.required(
                            "secret",
                            ValueParsers::secretRef,
                            ValueParsers.SECRET,
                            new SecretRef(SecretRef.Kind.FILE, "nowhere")));
            fields.end();
            return account;
        }
    }
}
