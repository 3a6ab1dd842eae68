package io.weir.config.parse;

import io.weir.config.model.Certificate.DnsUpdates;
import io.weir.config.model.HostPort;
import io.weir.config.model.SecretRef;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads {@code acme.dns} of a certificate. */
final class DnsUpdatesReader {
    static final String EXPECTED = "a mapping with rfc2136 or webhook";

    private static final String NAME = "a DNS name such as example.com";
    private static final Pattern DNS_NAME = Pattern.compile("(?=.{1,253}$)[\\w-]{1,63}(\\.[\\w-]{1,63})*\\.?");
    private static final Pattern ALGORITHM = Pattern.compile("hmac-sha(256|384|512)");
    private static final Duration MAX_PROPAGATION = Duration.ofMinutes(5);
    private static final SecretRef NO_SECRET = new SecretRef(SecretRef.Kind.FILE, "nowhere");
    private static final URI NOWHERE = URI.create("https://nowhere.invalid/");

    private DnsUpdatesReader() {}

    static DnsUpdates read(MappingReader fields) {
        Optional<DnsUpdates.Provider> server =
                fields.child("rfc2136", "a mapping with server, key and secret").map(DnsUpdatesReader::nameServer);
        Optional<DnsUpdates.Provider> webhook =
                fields.child("webhook", "a mapping with url").map(DnsUpdatesReader::webhook);
        if (server.isPresent() == webhook.isPresent()) {
            fields.mistakes().add(fields.place(), "needs one of rfc2136 and webhook", "exactly one");
        }
        DnsUpdates updates = new DnsUpdates(
                server.or(() -> webhook)
                        .orElse(new DnsUpdates.Webhook(NOWHERE, Optional.empty(), Optional.empty(), Optional.empty())),
                fields.value("alias", DnsUpdatesReader::name, NAME),
                fields.duration("propagation", Duration.ofSeconds(server.isPresent() ? 10 : 60), Duration.ZERO));
        if (updates.propagation().compareTo(MAX_PROPAGATION) > 0) {
            fields.mistake("propagation", "is too long", "at most 5m");
        }
        fields.end();
        return updates;
    }

    private static DnsUpdates.Provider nameServer(MappingReader fields) {
        DnsUpdates.NameServer server = new DnsUpdates.NameServer(
                fields.required(
                        "server",
                        text -> ValueParsers.hostPort(text)
                                .filter(address ->
                                        address.port() > 0 && !address.host().isEmpty()),
                        "a host and a port, e.g. ns1.example.com:53",
                        new HostPort("nowhere.invalid", 53)),
                fields.value("zone", DnsUpdatesReader::name, NAME),
                fields.required("key", DnsUpdatesReader::name, "the name of the TSIG key", "none"),
                fields.value(
                                "algorithm",
                                text -> ValueParsers.matching(ALGORITHM, text),
                                "hmac-sha256, hmac-sha384 or hmac-sha512")
                        .orElse("hmac-sha256"),
                fields.required("secret", ValueParsers::secretRef, ValueParsers.SECRET, NO_SECRET));
        fields.end();
        return server;
    }

    private static DnsUpdates.Provider webhook(MappingReader fields) {
        DnsUpdates.Webhook webhook = new DnsUpdates.Webhook(
                fields.required(
                        "url",
                        text -> ServerUrls.secure(text).filter(url -> url.getRawQuery() == null),
                        ServerUrls.SECURE + ", without a query",
                        NOWHERE),
                fields.value(
                        "user",
                        text -> ValueParsers.nonEmptyHeaderValue(text).filter(user -> !user.contains(":")),
                        "a user name without a colon"),
                fields.value("token", ValueParsers::secretRef, ValueParsers.SECRET),
                fields.value("trust", ValueParsers::secretRef, ValueParsers.SECRET));
        if (fields.has("user") && !fields.has("token")) {
            fields.missing("token", "the password of the user");
        }
        fields.end();
        return webhook;
    }

    private static Optional<String> name(String text) {
        return ValueParsers.matching(DNS_NAME, text);
    }
}
