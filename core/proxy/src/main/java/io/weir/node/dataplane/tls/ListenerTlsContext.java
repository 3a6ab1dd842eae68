package io.weir.node.dataplane.tls;

import io.netty.handler.ssl.OpenSslSessionTicketKey;
import io.weir.config.model.Listener;
import io.weir.config.model.Listener.ListenerTls;
import io.weir.node.dataplane.decide.CertificateTable;
import io.weir.node.dataplane.decide.ClientHello;
import io.weir.node.dataplane.decide.SiteTable;
import io.weir.node.state.Certificates.CertificateMaterial;
import io.weir.policy.api.ClientTls;
import io.weir.policy.api.StagingException;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS contexts of one listener in one revision. Event loops may call {@link #choose} and the getters. Updates take
 * milliseconds and must run elsewhere.
 */
public final class ListenerTlsContext {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerTlsContext.class);

    private final String listener;
    private final ListenerTls settings;
    private final TlsResources ports;
    private final Map<String, ServerCertificate> shown = new LinkedHashMap<>();
    private volatile CertificateTable<ServerCertificate> table;
    private final List<Listener.Site> sites;
    private final @Nullable SiteTable siteTable;

    /** For the sites that name their certificates. */
    private volatile Map<String, CertificateTable<ServerCertificate>> bySite;

    /** For the sites with client certificates of their own. */
    private final Map<String, ListenerTlsContext> ownTrust = new HashMap<>();

    private volatile @Nullable ClientTrust trust;
    /** Why the files of {@link #trust} cannot be read again; null if they can. */
    private volatile @Nullable String trustProblem;

    private volatile @Nullable QuicTlsContext quic;
    private OpenSslSessionTicketKey[] keys;

    /**
     * @param keys ticket keys, the issuing one first; if empty, the library generates its own
     * @param live the listener's in the live revision. Its contexts are reused, because each takes a millisecond to make
     * @throws StagingException if a certificate or file is unusable
     */
    ListenerTlsContext(
            Listener listener,
            ListenerTls terms,
            TlsResources ports,
            OpenSslSessionTicketKey[] keys,
            @Nullable ListenerTlsContext live) {
        this(listener.name(), listener.sites(), SiteTable.of(listener), terms, ports, keys, live);
        for (Listener.Site site : sites) {
            if (site.client().isPresent()) {
                ListenerTls own = site.certificates().isEmpty()
                        ? new ListenerTls(
                                terms.certificates(),
                                terms.standard(),
                                terms.strictSni(),
                                terms.profile(),
                                terms.protocols(),
                                site.client())
                        : new ListenerTls(
                                site.certificates(),
                                Optional.empty(),
                                false,
                                terms.profile(),
                                terms.protocols(),
                                site.client());
                ownTrust.put(
                        site.name(),
                        new ListenerTlsContext(
                                listener.name(),
                                List.of(),
                                null,
                                own,
                                ports,
                                keys,
                                live == null ? null : live.ownTrust.get(site.name())));
            }
        }
    }

    private ListenerTlsContext(
            String listener,
            List<Listener.Site> sites,
            @Nullable SiteTable siteTable,
            ListenerTls terms,
            TlsResources ports,
            OpenSslSessionTicketKey[] keys,
            @Nullable ListenerTlsContext live) {
        this.listener = listener;
        this.settings = terms;
        this.ports = ports;
        this.keys = keys;
        this.sites = sites;
        this.siteTable = siteTable;
        try {
            trust = readTrustOrKeep(live);
            if (live != null && live.makesSameContexts(terms)) {
                shown.putAll(live.contexts(terms.certificates()));
            }
            for (String name : terms.certificates()) {
                update(name);
            }
        } catch (IOException | IllegalArgumentException e) {
            throw new StagingException("listener " + listener + ": tls: " + e.getMessage());
        }
        table = newTable();
        bySite = newSiteTables();
        quic = newQuicContext();
    }

    private boolean makesSameContexts(ListenerTls other) {
        return settings.client().isEmpty()
                && other.client().isEmpty()
                && settings.profile().equals(other.profile())
                && settings.tcpProtocols().equals(other.tcpProtocols());
    }

    private synchronized Map<String, ServerCertificate> contexts(List<String> names) {
        Map<String, ServerCertificate> kept = new HashMap<>(shown);
        kept.keySet().retainAll(Set.copyOf(names));
        return kept;
    }

    private @Nullable QuicTlsContext newQuicContext() {
        return settings.hasHttp3() && QuicTlsContext.isAvailable(listener)
                ? new QuicTlsContext(settings, trust, sessionIdContext(), keys)
                : null;
    }

    /** Null if the listener has no HTTP/3, or this platform has no QUIC library. */
    public @Nullable QuicTlsContext quic() {
        return quic;
    }

    private @Nullable ClientTrust readTrust() throws IOException {
        ListenerTls.Client client = settings.client().orElse(null);
        return client == null ? null : ClientTrust.read(client, ports.secrets(), ports.clock());
    }

    /** Files that have become unusable do not reject a change that leaves them alone. */
    private @Nullable ClientTrust readTrustOrKeep(@Nullable ListenerTlsContext live) throws IOException {
        try {
            return readTrust();
        } catch (IOException e) {
            if (live == null || !live.settings.client().equals(settings.client())) {
                throw e;
            }
            trustProblem = e.getMessage();
            return live.trust;
        }
    }

    /** For {@code weir status}. */
    List<String> problems() {
        List<String> own = new ArrayList<>();
        ClientTrust known = trust;
        if (known != null) {
            own.addAll(known.problems());
        }
        String unreadable = trustProblem;
        if (unreadable != null) {
            own.add("the files for client certificates cannot be used, and their previous contents stay in use: "
                    + unreadable);
        }
        return Stream.concat(
                        own.stream().map(problem -> "listener " + listener + ": " + problem),
                        ownTrust.values().stream().flatMap(site -> site.problems().stream()))
                .distinct()
                .toList();
    }

    /** Whether a handshake with the version and the server name of this one would succeed. */
    boolean admits(ClientTls handshake) {
        return TlsEngine.TlsProfiles.protocols(settings.profile()).contains(handshake.protocol())
                && choose(new ClientHello(handshake.serverName(), Set.of(), Set.of())) != null;
    }

    String listener() {
        return listener;
    }

    ListenerTls settings() {
        return settings;
    }

    /** Null if client certificates are not requested. */
    @Nullable
    ClientTrust trust() {
        return trust;
    }

    /** The context that decides about client certificates for this name. */
    ListenerTlsContext forName(String serverName) {
        return siteTable == null || ownTrust.isEmpty() ? this : ownTrust.getOrDefault(siteTable.find(serverName), this);
    }

    /** Null if the client must be rejected. */
    @Nullable
    ServerCertificate choose(ClientHello hello) {
        if (siteTable == null) {
            return table.choose(hello, ports.clock().millis());
        }
        String site = siteTable.find(hello.serverName());
        return site.equals(SiteTable.PASSTHROUGH)
                ? null
                : bySite.getOrDefault(site, table).choose(hello, ports.clock().millis());
    }

    /** Whether TLS for this server name is left to an upstream. */
    boolean passesThrough(String serverName) {
        return siteTable != null && siteTable.find(serverName).equals(SiteTable.PASSTHROUGH);
    }

    boolean hasSites() {
        return !sites.isEmpty();
    }

    /** The {@code acme-tls/1} certificate for {@code host}; null if no challenge is pending. */
    @Nullable
    ServerCertificate challenge(String host) {
        CertificateMaterial material = ports.certificates().tlsChallenge(host);
        return material == null ? null : ports.challenges().of(material);
    }

    /** Rebuilds contexts whose inputs changed, and returns whether a trust is among those. Unusable inputs change nothing. */
    synchronized boolean refresh() {
        boolean changed = refreshTrust();
        boolean newTrust = changed;
        for (ListenerTlsContext site : ownTrust.values()) {
            newTrust |= site.refresh();
        }
        for (String name : settings.certificates()) {
            try {
                changed |= update(name);
            } catch (IOException | IllegalArgumentException e) {
                LOG.warn("listener {}: certificate {} cannot be used: {}", listener, name, e.getMessage());
            }
        }
        if (changed) {
            table = newTable();
            bySite = newSiteTables();
        }
        return newTrust;
    }

    private synchronized boolean refreshTrust() {
        ClientTrust before = trust;
        if (before == null) {
            return false;
        }
        ClientTrust now = reloadTrust(before);
        if (now.sameAs(before)) {
            return false;
        }
        trust = now;
        quic = quic == null ? null : newQuicContext();
        shown.clear(); // rebuild all with the new trust

        LOG.info("listener {}: the CA files for client certificates were reloaded, or a CA has expired", listener);
        return true;
    }

    private ClientTrust reloadTrust(ClientTrust before) {
        try {
            ClientTrust now = readTrust();
            trustProblem = null;
            return now == null ? before : now;
        } catch (IOException e) {
            if (!Objects.equals(trustProblem, e.getMessage())) {
                LOG.warn(
                        "listener {}: the CA files for client certificates cannot be reloaded, the previous ones stay in use: {}",
                        listener,
                        e.getMessage());
            }
            trustProblem = e.getMessage();
            return before.withoutExpired();
        }
    }

    /** Returns whether the certificate changed. */
    private synchronized boolean update(String name) throws IOException {
        CertificateMaterial now = ports.certificates().current(name);
        ServerCertificate before = shown.get(name);
        if (now == null || before != null && before.material().equals(now)) {
            return false;
        }
        ServerContextFactory contexts = new ServerContextFactory(engine(), settings, sessionIdContext(), trust);
        ServerCertificate made = contexts.make(now);
        made.setTicketKeys(keys);
        shown.put(name, made);
        return true;
    }

    /** Netty has no way to let BoringSSL accept signatures of Ed25519 from clients. */
    private TlsEngine engine() {
        ClientTrust known = trust;
        boolean ed25519 = known != null
                && settings.client().flatMap(ListenerTls.Client::ed25519).orElseGet(known::hasEd25519Authority);
        return ed25519 ? TlsEngine.JDK : ports.engine();
    }

    /** The session id context: sessions resume for the same listener and trust, with any server certificate. */
    private byte[] sessionIdContext() {
        MessageDigest digest = Sha256.digest();
        digest.update((listener + '\n' + settings.client().map(ListenerTls.Client::mode) + '\n')
                .getBytes(StandardCharsets.UTF_8));
        ClientTrust known = trust;
        return digest.digest(known == null ? new byte[0] : known.digest());
    }

    /** Replaces the session ticket keys. */
    synchronized void setTicketKeys(OpenSslSessionTicketKey[] newKeys) {
        keys = newKeys;
        ownTrust.values().forEach(site -> site.setTicketKeys(newKeys));
        shown.values().forEach(one -> one.setTicketKeys(newKeys));
        QuicTlsContext known = quic;
        if (known != null) {
            known.setTicketKeys(newKeys);
        }
    }

    private synchronized Map<String, CertificateTable<ServerCertificate>> newSiteTables() {
        Map<String, CertificateTable<ServerCertificate>> tables = new HashMap<>();
        for (Listener.Site site : sites) {
            if (!site.certificates().isEmpty()) {
                List<ServerCertificate> all = available(site.certificates());
                tables.put(
                        site.name(),
                        new CertificateTable<>(
                                all, all.isEmpty() ? null : all.getFirst(), false, ServerCertificate.DESCRIPTION));
            }
        }
        return tables;
    }

    private synchronized List<ServerCertificate> available(List<String> names) {
        return names.stream().map(shown::get).filter(Objects::nonNull).toList();
    }

    private synchronized CertificateTable<ServerCertificate> newTable() {
        List<ServerCertificate> all = available(settings.certificates());
        String standard = settings.standard().orElse(settings.certificates().getFirst());
        return new CertificateTable<>(all, shown.get(standard), settings.strictSni(), ServerCertificate.DESCRIPTION);
    }

    boolean uses(String certificate) {
        return settings.certificates().contains(certificate);
    }
}
