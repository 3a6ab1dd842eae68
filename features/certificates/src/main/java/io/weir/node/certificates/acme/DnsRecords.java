package io.weir.node.certificates.acme;

import io.weir.config.model.Certificate.DnsUpdates;
import io.weir.config.model.SecretRef;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.Secrets;
import io.weir.node.state.TlsContexts;
import io.weir.node.support.DnsSockets;
import io.weir.node.support.NodeClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.TSIG;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.Type;
import org.xbill.DNS.Update;
import tools.jackson.databind.node.JsonNodeFactory;

/** The TXT records of one order with {@code dns-01}. Closing removes them. Blocks. */
final class DnsRecords implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DnsRecords.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final long TTL_SECONDS = 10;
    private static final int MAX_REPLY_BYTES = 64 * 1024;

    private final DnsUpdates settings;
    private final Secrets secrets;
    private final HttpCalls calls;
    private final DnsSockets sockets;
    private final List<Txt> added = new ArrayList<>();

    /** @param name with a final dot */
    private record Txt(String name, String value) {}

    DnsRecords(DnsUpdates settings, Secrets secrets, HttpCalls calls, NodeClock clock) {
        this.sockets = new DnsSockets(clock::nanos);
        this.calls = calls;
        this.settings = settings;
        this.secrets = secrets;
    }

    /** Keeps other values of the name: a host and its wildcard have one each. */
    void add(String host, String value) throws OrderFailure, InterruptedException {
        Txt record = new Txt(absolute(settings.alias().orElse("_acme-challenge." + host)), value);
        added.add(record); // also if the reply is lost
        try {
            write(record, true);
        } catch (IOException e) {
            throw new OrderFailure("the DNS record " + record.name + " cannot be written: " + e.getMessage());
        }
    }

    void awaitPropagation() throws InterruptedException {
        if (!added.isEmpty()) {
            Thread.sleep(settings.propagation().toMillis());
        }
    }

    private static String absolute(String name) {
        return name.endsWith(".") ? name : name + ".";
    }

    private void write(Txt record, boolean adds) throws IOException, InterruptedException {
        if (settings.provider() instanceof DnsUpdates.NameServer server) {
            update(server, record, adds);
        } else {
            call((DnsUpdates.Webhook) settings.provider(), record, adds);
        }
    }

    private void update(DnsUpdates.NameServer server, Txt record, boolean adds) throws IOException {
        SimpleResolver resolver = new SimpleResolver(new InetSocketAddress(
                InetAddress.getByName(server.server().host()), server.server().port()));
        resolver.setIoClientFactory(sockets);
        resolver.setTCP(true);
        resolver.setTimeout(TIMEOUT);
        Name name = Name.fromString(record.name);
        Name zone = server.zone().isPresent()
                ? Name.fromString(absolute(server.zone().get()))
                : zoneOf(name, false, resolver);
        resolver.setTSIGKey(new TSIG(
                Name.fromString(absolute(server.algorithm())),
                Name.fromString(absolute(server.key())),
                key(server.secret())));
        Update update = new Update(zone);
        TXTRecord txt = new TXTRecord(name, DClass.IN, TTL_SECONDS, record.value);
        if (adds) {
            update.add(txt);
        } else {
            update.delete(txt);
        }
        int code = send(resolver, update).getRcode();
        if (code != Rcode.NOERROR) {
            throw new IOException(server.server() + " replied " + Rcode.string(code) + " (expected that the key "
                    + server.key() + ", with this secret and algorithm, may change TXT records in " + zone + ")");
        }
    }

    private byte[] key(SecretRef secret) throws IOException {
        try {
            byte[] key = Base64.getDecoder().decode(text(secret));
            if (key.length > 0) {
                return key;
            }
        } catch (IllegalArgumentException _) {
            // Its message would quote the secret.
        }
        throw new IOException(secret + " is not a key in base64");
    }

    private String text(SecretRef secret) throws IOException {
        return secrets.text(secret).strip();
    }

    /**
     * A server names the zone in its reply, whether the name exists or not (RFC 2308 §3). It does not if a wildcard
     * supplies a CNAME that leads out of the zone. The new record overrides that wildcard, so the parent's zone applies.
     *
     * @param isParent whether the name is above the record, so that a CNAME of its own does not delegate the record
     */
    private static Name zoneOf(Name name, boolean isParent, SimpleResolver resolver) throws IOException {
        Message reply = querySoa(name, resolver);
        Optional<Name> zone = Stream.of(Section.ANSWER, Section.AUTHORITY)
                .flatMap(section -> reply.getSection(section).stream())
                .filter(found -> found.getType() == Type.SOA && name.subdomain(found.getName()))
                .map(found -> found.getName())
                .findFirst();
        if (zone.isPresent()) {
            return zone.get();
        }
        Optional<Name> target = cnameTarget(reply);
        if (target.isPresent()
                && name.labels() > 1
                && (isParent || target.equals(cnameTarget(querySoa(name.wild(1), resolver))))) {
            return zoneOf(new Name(name, 1), true, resolver);
        }
        throw new IOException("the server has no zone for it (" + Rcode.string(reply.getRcode())
                + "); set zone, or alias if it is delegated");
    }

    private static Message querySoa(Name name, SimpleResolver resolver) throws IOException {
        return send(resolver, Message.newQuery(org.xbill.DNS.Record.newRecord(name, Type.SOA, DClass.IN)));
    }

    private static Optional<Name> cnameTarget(Message reply) {
        return reply.getSection(Section.ANSWER).stream()
                .filter(CNAMERecord.class::isInstance)
                .map(found -> ((CNAMERecord) found).getTarget())
                .findFirst();
    }

    /** The requests of lego's provider {@code httpreq}, for which adapters exist. */
    private void call(DnsUpdates.Webhook webhook, Txt record, boolean adds) throws IOException, InterruptedException {
        Map<String, String> headers = new HashMap<>(Map.of("Content-Type", "application/json"));
        if (webhook.token().isPresent()) {
            String token = text(webhook.token().get());
            headers.put(
                    "Authorization",
                    webhook.user()
                            .map(user -> "Basic "
                                    + Base64.getEncoder()
                                            .encodeToString((user + ":" + token).getBytes(StandardCharsets.UTF_8)))
                            .orElse("Bearer " + token));
        }
        URI url = URI.create(webhook.url().toString().replaceFirst("/$", "") + (adds ? "/present" : "/cleanup"));
        byte[] body = JsonNodeFactory.instance
                .objectNode()
                .put("fqdn", record.name)
                .put("value", record.value)
                .toString()
                .getBytes(StandardCharsets.UTF_8);
        try {
            int status = calls.send(new HttpCalls.Call(
                            "POST", url, headers, body, TIMEOUT.multipliedBy(4), MAX_REPLY_BYTES, trust(webhook)))
                    .toCompletableFuture()
                    .get()
                    .status();
            if (status / 100 != 2) {
                throw new IOException(url + " replied " + status + " (expected 2xx)");
            }
        } catch (ExecutionException e) {
            // The message about an invalid header would quote the token.
            throw new IOException(
                    url + " cannot be called: "
                            + Objects.requireNonNullElse(e.getCause(), e)
                                    .getClass()
                                    .getSimpleName(),
                    e);
        }
    }

    private List<X509Certificate> trust(DnsUpdates.Webhook webhook) throws IOException {
        Optional<SecretRef> trust = webhook.trust();
        return trust.isEmpty()
                ? List.of()
                : TlsContexts.certificates(
                        secrets.read(trust.get()), trust.get().toString());
    }

    @Override
    public void close() {
        for (Txt record : added) {
            try {
                write(record, false);
            } catch (IOException e) {
                LOG.warn("the DNS record {} cannot be removed: {}", record.name, e.getMessage());
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    private static Message send(SimpleResolver resolver, Message message) throws IOException {
        try {
            return resolver.send(message);
        } catch (IOException e) {
            throw new IOException(
                    resolver.getAddress().getHostString() + ":" + resolver.getPort() + " cannot be reached: "
                            + e.getMessage(),
                    e);
        }
    }
}
