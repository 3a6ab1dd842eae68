package io.weir.node.discovery;

import io.weir.node.support.DnsSockets;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.xbill.DNS.Cache;
import org.xbill.DNS.Credibility;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Lookup;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.NameTooLongException;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/**
 * Sends queries as the resolvers of C libraries do. The DNS library alone would end the search at a name that has only other
 * records, and take SERVFAIL or REFUSED of one server as final. Blocks; thread-safe.
 */
final class DnsServers {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final int MIN_ATTEMPTS = 3;

    /**
     * How long a server that did not reply is tried last, so that a dead one does not delay every query. It is well below the
     * default of {@code weir.dns.drop-after}, because a later server may be a public one that lacks the internal names.
     */
    static final Duration DEMOTION = Duration.ofSeconds(3);

    private final List<InetSocketAddress> addresses;
    private final List<Name> search;
    private final int ndots;

    private final LongSupplier clockNanos;

    /** When each server last failed to reply. */
    private final Map<InetSocketAddress, Long> silentNanos = new ConcurrentHashMap<>();

    DnsServers(List<InetSocketAddress> addresses, List<Name> search, int ndots, LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
        this.addresses = addresses;
        this.search = search;
        this.ndots = ndots;
    }

    /** A server has replied, but without a result. */
    static final class ServerFailure extends IOException {
        private static final long serialVersionUID = 1L;

        ServerFailure(String message) {
            super(message);
        }
    }

    /** Empty only if the servers have replied that there is no such record. */
    List<org.xbill.DNS.Record> query(String name, int type, Cache cache) throws IOException {
        ServerFailure failure = null;
        for (Name candidate : candidates(Name.fromString(name))) {
            try {
                List<org.xbill.DNS.Record> records = ask(candidate, type, cache);
                if (!records.isEmpty()) {
                    return records;
                }
            } catch (ServerFailure e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
        return List.of();
    }

    /**
     * The A and AAAA records of the first name of the search that has any. In a later domain, the name is that of another host.
     * Empty only if the servers have replied that there is no such record.
     */
    List<org.xbill.DNS.Record> addresses(String name, Cache cache) throws IOException {
        IOException failure = null;
        for (Name candidate : candidates(Name.fromString(name))) {
            List<org.xbill.DNS.Record> records;
            try {
                records = new ArrayList<>(ask(candidate, Type.A, cache));
            } catch (ServerFailure e) {
                failure = e;
                continue;
            }
            try {
                records.addAll(ask(candidate, Type.AAAA, cache));
            } catch (IOException e) {
                failure = e; // some servers fail for AAAA alone, so the A records count
            }
            if (!records.isEmpty()) {
                return records;
            }
        }
        if (failure != null) {
            throw failure;
        }
        return List.of();
    }

    /** In the order of resolv.conf(5). */
    private List<Name> candidates(Name name) throws NameTooLongException {
        if (name.isAbsolute()) {
            return List.of(name);
        }
        List<Name> all = new ArrayList<>();
        for (Name domain : search) {
            if (name.length() + domain.length() <= 255) {
                all.add(Name.concatenate(name, domain));
            }
        }
        all.add(name.labels() > ndots ? 0 : all.size(), Name.concatenate(name, Name.root));
        return all;
    }

    private List<org.xbill.DNS.Record> ask(Name name, int type, Cache cache) throws IOException {
        List<InetSocketAddress> order = order();
        String error = "there is no server";
        boolean replied = false;
        // Further rounds are for lost datagrams.
        for (int i = 0; i < addresses.size() || (!replied && !addresses.isEmpty() && i < MIN_ATTEMPTS); i++) {
            InetSocketAddress address = order.get(i % order.size());
            Server server = new Server(address, clockNanos);
            Lookup lookup = new Lookup(name, type);
            lookup.setResolver(server);
            lookup.setCache(cache);
            lookup.setHostsFileParser(null);
            lookup.setCredibility(Credibility.ADDITIONAL);
            var records = lookup.run();
            if (!server.lame && lookup.getResult() != Lookup.TRY_AGAIN && lookup.getResult() != Lookup.UNRECOVERABLE) {
                return records == null ? List.of() : withTtlOfAliases(records, lookup.getAliases(), cache);
            }
            if (!server.replied) {
                silentNanos.put(address, clockNanos.getAsLong());
            }
            replied |= server.replied;
            error = server.lame ? "the server is neither recursive nor authoritative" : lookup.getErrorString();
        }
        throw replied ? new ServerFailure("DNS failed: " + error) : new IOException("DNS failed: " + error);
    }

    /** A name can point elsewhere as soon as one of its aliases expires. */
    private static List<org.xbill.DNS.Record> withTtlOfAliases(
            org.xbill.DNS.Record[] records, Name[] aliases, Cache cache) {
        long ttl = Stream.of(aliases)
                .map(alias -> cache.lookupRecords(alias, Type.CNAME, Credibility.ADDITIONAL))
                .mapToLong(found ->
                        found.isSuccessful() ? found.answers().getFirst().getTTL() : 0)
                .min()
                .orElse(Long.MAX_VALUE);
        return Stream.of(records)
                .map(one -> one.getTTL() <= ttl
                        ? one
                        : org.xbill.DNS.Record.newRecord(
                                one.getName(), one.getType(), one.getDClass(), ttl, one.rdataToWireCanonical()))
                .toList();
    }

    /** The configured order, with the demoted servers last. */
    private List<InetSocketAddress> order() {
        long now = clockNanos.getAsLong();
        List<InetSocketAddress> order = new ArrayList<>();
        List<InetSocketAddress> demoted = new ArrayList<>();
        for (InetSocketAddress address : addresses) {
            Long silent = silentNanos.get(address);
            (silent != null && now - silent < DEMOTION.toNanos() ? demoted : order).add(address);
        }
        order.addAll(demoted);
        return order;
    }

    /** One server, for one look-up. */
    private static final class Server extends SimpleResolver {
        private static final int SIZE_WITHOUT_EDNS = 512;

        boolean replied;
        /** It has sent an empty reply, but cannot know whether there are records. */
        boolean lame;

        Server(InetSocketAddress address, LongSupplier clockNanos) {
            super(address);
            setTimeout(TIMEOUT);
            setIoClientFactory(new DnsSockets(clockNanos));
        }

        /** Stays in this thread, because the repetition of a truncated query blocks too. */
        @Override
        public CompletionStage<Message> sendAsync(Message query) {
            return sendAsync(query, Runnable::run);
        }

        @Override
        public Message send(Message query) throws IOException {
            Message reply = super.send(query);
            replied = true;
            if (reply.getRcode() == Rcode.FORMERR && reply.getOPT() == null) { // RFC 6891 §7
                setEDNS(null);
                reply = super.send(query);
            }
            lame = isLame(reply);
            if (!mayBeCut(reply)) {
                return reply;
            }
            setTCP(true);
            try {
                Message whole = super.send(query);
                return whole.getRcode() == reply.getRcode() ? whole : reply;
            } catch (IOException noTcp) {
                return reply;
            } finally {
                setTCP(false);
            }
        }

        private static boolean isLame(Message reply) {
            return reply.getRcode() == Rcode.NOERROR
                    && !reply.getHeader().getFlag(Flags.AA)
                    && !reply.getHeader().getFlag(Flags.RA)
                    && reply.getSection(Section.ANSWER).isEmpty()
                    && reply.getSection(Section.AUTHORITY).isEmpty();
        }

        /** Consul leaves out records without setting the truncation flag. It measures the reply before names are compressed. */
        private static boolean mayBeCut(Message reply) {
            int bytes = 0;
            for (int section : new int[] {Section.ANSWER, Section.ADDITIONAL}) {
                for (var record : reply.getSection(section)) {
                    bytes += record.toWire(section).length;
                }
            }
            return 2 * bytes > (reply.getOPT() == null ? SIZE_WITHOUT_EDNS : DEFAULT_EDNS_PAYLOADSIZE);
        }
    }
}
