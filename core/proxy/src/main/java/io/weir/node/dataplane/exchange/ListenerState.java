package io.weir.node.dataplane.exchange;

import io.weir.config.model.HostPort;
import io.weir.config.model.Listener;
import io.weir.config.model.Listener.ListenerLimits.PerAddress;
import io.weir.config.model.Listener.ListenerTls;
import io.weir.node.dataplane.decide.SiteTable;
import io.weir.node.dataplane.tls.ListenerTlsContext;
import io.weir.node.state.AddressLists;
import io.weir.node.state.RoutePlan;
import io.weir.node.state.Snapshot;
import io.weir.node.state.decide.GcraRate;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.ParsedRequest;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** State shared by a listener's connections: its live settings and connection count. Thread-safe. */
public final class ListenerState {
    private final AtomicInteger connections = new AtomicInteger();
    private volatile Settings settings;
    private volatile @Nullable ListenerTlsContext tls;
    private volatile boolean removed;
    /** As configured; null for an internal listener. */
    private volatile @Nullable HostPort address;

    private volatile @Nullable Activated activated;

    /** The listeners of the revision of the last {@link #update}, and this one's name among them. */
    private record Activated(List<Listener> listeners, String name) {}

    /** What a listener expects on a new connection. Its connections cannot follow a change of this. */
    public record Framing(boolean proxied, boolean tcp, boolean secure) {}

    /**
     * Precomputed settings.
     *
     * @param addressHeader where trusted proxies report the client; null for {@code X-Forwarded-For}
     * @param droppedFromProxies headers to remove from the requests of trusted peers; null if none
     * @param droppedFromClients the same for other peers
     * @param sites null without sites and passthrough
     * @param http3 whether this node serves HTTP/3 on the listener
     * @param internalRoute an internal route that handles all requests; null to use the configured routes
     */
    public record Settings(
            String name,
            int headBytes,
            int fields,
            long bodyBytes,
            int connections,
            int streams,
            List<String> protocols,
            PerAddress perAddress,
            @Nullable GcraRate pace,
            long headNanos,
            long idleNanos,
            long bodyNanos,
            long maxAgeNanos,
            AddressLists.Networks trust,
            @Nullable HeaderName addressHeader,
            ParsedRequest.@Nullable NameTest droppedFromProxies,
            ParsedRequest.@Nullable NameTest droppedFromClients,
            @Nullable SiteTable sites,
            Framing framing,
            boolean http3,
            @Nullable RoutePlan internalRoute) {

        static Settings of(
                Listener listener, AddressLists lists, @Nullable ListenerTlsContext tls, @Nullable RoutePlan own) {
            PerAddress perAddress = listener.limits().perAddress();
            return new Settings(
                    listener.name(),
                    listener.limits().headBytes(),
                    listener.limits().fields(),
                    listener.limits().bodyBytes(),
                    listener.limits().connections(),
                    listener.limits().streams(),
                    listener.tls().map(ListenerTls::protocols).orElse(listener.protocols()),
                    perAddress,
                    perAddress.newPerSecond() == 0 ? null : GcraRate.of(perAddress.newPerSecond(), perAddress.burst()),
                    listener.timeouts().head().toNanos(),
                    listener.timeouts().idle().toNanos(),
                    listener.timeouts().body().toNanos(),
                    listener.timeouts().maxAge().toNanos(),
                    lists.of(listener.trusted()),
                    listener.headers().address().map(HeaderName::of).orElse(null),
                    dropped(listener.headers(), true),
                    dropped(listener.headers(), false),
                    SiteTable.of(listener),
                    new Framing(listener.proxyProtocol(), listener.tcp().isPresent(), tls != null),
                    tls != null && tls.quic() != null,
                    own);
        }

        /** Backends may rely on the address header too, so only trusted peers can send it, and only in its own spelling. */
        private static ParsedRequest.@Nullable NameTest dropped(Listener.ClientHeaders headers, boolean trusted) {
            boolean underscores = headers.dropsUnderscores();
            if (headers.address().isEmpty()) {
                return underscores ? Settings::hasUnderscore : null;
            }
            HeaderName exact = HeaderName.of(headers.address().get());
            HeaderName loose = HeaderName.loose(headers.address().get());
            return (buffer, start, end) -> underscores && hasUnderscore(buffer, start, end)
                    || loose.matches(buffer, start, end) && !(trusted && exact.matches(buffer, start, end));
        }

        /** Also other punctuation, which servers turn into underscores too: PHP reads {@code X.User} as {@code X-User}. */
        private static boolean hasUnderscore(byte[] buffer, int start, int end) {
            for (int i = start; i < end; i++) {
                if (buffer[i] != '-' && !Character.isLetterOrDigit(buffer[i])) {
                    return true;
                }
            }
            return false;
        }
    }

    /** @param tls null for plaintext */
    public ListenerState(Listener listener, AddressLists lists, @Nullable ListenerTlsContext tls) {
        this.settings = Settings.of(listener, lists, tls, null);
        this.tls = tls;
        this.address = listener.address();
    }

    /** @param own handles all requests on this internal listener */
    public ListenerState(Listener listener, RoutePlan own) {
        this.settings = Settings.of(listener, AddressLists.NONE, null, own);
        this.tls = null;
    }

    /** Replaces the route of an internal listener. */
    public void serve(Listener listener, RoutePlan own) {
        settings = Settings.of(listener, AddressLists.NONE, null, own);
    }

    /** Applies a new revision, which has {@code listener} among {@code all}. */
    public void update(Listener listener, List<Listener> all, AddressLists lists, @Nullable ListenerTlsContext newTls) {
        activated = new Activated(all, listener.name());
        settings = Settings.of(listener, lists, newTls, null);
        tls = newTls;
        address = listener.address();
    }

    /** The listener is in no revision any more. */
    public void remove() {
        removed = true;
    }

    boolean isRemoved() {
        return removed;
    }

    /** The TLS setup for new connections; null for plaintext. */
    public @Nullable ListenerTlsContext tls() {
        return tls;
    }

    public String name() {
        return settings.name;
    }

    /** The name of this listener in a revision, which goes live shortly before {@link #update} or {@link #remove}; null if it lacks it. */
    @SuppressWarnings("ReferenceEquality") // comparing the lists would cost more than the search
    public @Nullable String nameIn(Snapshot revision) {
        List<Listener> listeners = revision.listeners();
        Activated last = activated;
        if (last != null && last.listeners == listeners) {
            return last.name;
        }
        String name = name();
        String renamed = null;
        for (int i = 0; i < listeners.size(); i++) {
            Listener one = listeners.get(i);
            if (one.name().equals(name)) {
                return name;
            }
            if (!removed && one.address().port() != 0 && one.address().equals(address)) {
                renamed = one.name();
            }
        }
        return renamed;
    }

    /** The per-address limits. */
    public PerAddress perAddress() {
        return settings.perAddress;
    }

    /** The connection rate limit per address; null if unlimited. */
    public @Nullable GcraRate pace() {
        return settings.pace;
    }

    /** Whether the peer is a trusted proxy, which may represent many clients. */
    public boolean trusts(InetAddress peer) {
        return settings.trust.contains(peer.getAddress());
    }

    /** The settings of the live revision. */
    public Settings settings() {
        return settings;
    }

    /** Counts a connection; returns false if it exceeds the limit. */
    public boolean enter() {
        int max = settings.connections;
        return connections.incrementAndGet() <= max || max == 0;
    }

    /** Reverses {@link #enter}, even if that returned false. */
    public void leave() {
        connections.decrementAndGet();
    }
}
