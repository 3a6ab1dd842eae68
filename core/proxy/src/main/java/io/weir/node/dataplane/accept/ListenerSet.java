package io.weir.node.dataplane.accept;

import io.netty.handler.ssl.SslContext;
import io.weir.config.model.HostPort;
import io.weir.config.model.Listener;
import io.weir.config.model.Listener.ListenerLimits;
import io.weir.config.model.Listener.ListenerLimits.PerAddress;
import io.weir.config.model.Listener.ListenerTimeouts;
import io.weir.config.model.Route.Action;
import io.weir.node.dataplane.accept.ListenerBinder.BoundListener;
import io.weir.node.dataplane.exchange.ListenerState;
import io.weir.node.dataplane.exchange.LoopExchanges;
import io.weir.node.dataplane.http3.Http3Listener;
import io.weir.node.dataplane.peer.PeerLoop;
import io.weir.node.dataplane.tls.ListenerTlsContext;
import io.weir.node.dataplane.tls.ListenerTlsManager;
import io.weir.node.state.AddressLists;
import io.weir.node.state.RoutePlan;
import io.weir.policy.api.Filter;
import io.weir.policy.api.StagingException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The listeners of the live revision and those of one being staged. A listener whose address stays keeps its sockets
 * whatever else changes. Thread-safe; staging blocks, never on a loop.
 */
public final class ListenerSet {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerSet.class);

    private final ListenerBinder binder;
    private final Runnable onChange;
    private final ListenerTlsManager tls;
    private Map<Key, BoundListener> live = new LinkedHashMap<>();
    private Map<String, InetSocketAddress> listening = Map.of();
    private final Map<Key, Http3Listener> http3 = new LinkedHashMap<>();

    /** UDP sockets that are no longer configured, and stay open for their last connections. */
    private final List<Http3Listener> draining = new ArrayList<>();

    private @Nullable BoundListener peerListener;
    private volatile @Nullable Supplier<SslContext> peerTls;
    private boolean closed;

    /** A listener's identity across revisions: its address, or its name if the port is 0. */
    private record Key(HostPort address, String name) {
        static Key of(Listener listener) {
            return new Key(listener.address(), listener.address().port() == 0 ? listener.name() : "");
        }
    }

    /**
     * @param portOffset added to each nonzero listener port
     * @param floatingAddresses these get UDP sockets of their own from each wildcard listener with HTTP/3
     * @param onChange called when a revision's listeners are live; must not block
     */
    public ListenerSet(
            List<LoopExchanges> traffic,
            int portOffset,
            List<InetAddress> floatingAddresses,
            ListenerTlsManager tls,
            Runnable onChange) {
        this.onChange = onChange;
        this.binder = new ListenerBinder(traffic, portOffset, floatingAddresses);
        this.tls = tls;
    }

    /** Sockets of a revision that may go live. Exactly one of the two is called. */
    public interface Staged {
        void activate();

        void discard();
    }

    /** @throws io.weir.policy.api.StagingException when a socket cannot be opened or a certificate not be
     *     used; none is left open then */
    public synchronized Staged stage(List<Listener> wanted, AddressLists lists) {
        StagedListeners staged = new StagedListeners(wanted, lists);
        try {
            wanted.forEach(staged::prepare);
        } catch (RuntimeException e) {
            staged.discard();
            throw e;
        }
        return staged;
    }

    private final class StagedListeners implements Staged {
        private final List<Listener> wanted;
        private final AddressLists lists;
        private final Map<String, @Nullable ListenerTlsContext> fronts = new LinkedHashMap<>();
        /** The live listeners whose addresses this revision lacks. */
        private final Map<Key, BoundListener> leaving = new LinkedHashMap<>(live);

        private final Map<Key, BoundListener> fresh = new LinkedHashMap<>();
        private final Map<Key, Http3Listener> freshHttp3 = new LinkedHashMap<>();
        /** The former keys of the listeners whose addresses are only written in another way. */
        private final Map<Key, Key> respelled = new LinkedHashMap<>();
        /** These overlap with a leaving address. Their sockets would take its clients, so they are opened at the activation. */
        private final List<Listener> deferred = new ArrayList<>();

        StagedListeners(List<Listener> wanted, AddressLists lists) {
            this.lists = lists;
            this.wanted = wanted;
            for (Listener listener : wanted) {
                fronts.put(listener.name(), tls.stage(listener));
                leaving.remove(Key.of(listener));
            }
        }

        void prepare(Listener listener) {
            Key key = Key.of(listener);
            Key liveKey = key;
            if (!live.containsKey(key) && listener.address().port() != 0) {
                InetSocketAddress address = binder.address(listener);
                for (Map.Entry<Key, BoundListener> former : leaving.entrySet()) {
                    if (former.getValue().requested().equals(address) && !respelled.containsValue(former.getKey())) {
                        liveKey = former.getKey();
                        respelled.put(key, liveKey);
                    }
                }
                if (!respelled.containsKey(key) && leaving.values().stream().anyMatch(one -> one.overlaps(address))) {
                    binder.requireShareable(listener);
                    deferred.add(listener);
                    return;
                }
            }
            open(listener, live.get(liveKey), http3.containsKey(liveKey));
        }

        private void open(Listener listener, @Nullable BoundListener kept, boolean hasHttp3) {
            ListenerTlsContext front = fronts.get(listener.name());
            BoundListener bound = kept;
            if (bound == null) {
                bound = binder.bind(listener, lists, front, deferred.contains(listener));
                fresh.put(Key.of(listener), bound);
            }
            if (front != null && front.quic() != null && !hasHttp3) {
                freshHttp3.put(Key.of(listener), bindHttp3(listener, bound, front));
            }
        }

        @Override
        public void activate() {
            synchronized (ListenerSet.this) {
                respelled.forEach((key, former) -> {
                    live.computeIfAbsent(key, _ -> live.get(former));
                    live.remove(former);
                    Http3Listener udp = http3.remove(former);
                    if (udp != null) {
                        http3.put(key, udp);
                    }
                });
                List<Listener> opened = new ArrayList<>(wanted);
                for (Listener listener : deferred) {
                    if (!replaceOverlapping(listener)) {
                        opened.remove(listener);
                    }
                }
                activateHttp3(opened, freshHttp3, fronts);
                // Requests recognize their revision by the identity of its list.
                ListenerSet.this.activate(opened.size() == wanted.size() ? wanted : opened, lists, fresh, fronts);
            }
            onChange.run();
        }

        /** UDP has no accepted sockets, so the connections of HTTP/3 end with those of the former address. */
        private boolean replaceOverlapping(Listener listener) {
            try {
                InetSocketAddress address = binder.address(listener);
                leaving.forEach((key, former) -> {
                    Http3Listener udp = former.overlaps(address) ? http3.remove(key) : null;
                    if (udp != null) {
                        udp.close();
                    }
                });
                open(listener, null, false);
                return true;
            } catch (StagingException e) {
                LOG.error("{}; this node is without that listener until the next revision", e.getMessage());
                Optional.ofNullable(fresh.remove(Key.of(listener))).ifPresent(BoundListener::close);
                return false;
            }
        }

        @Override
        public void discard() {
            fresh.values().forEach(BoundListener::close);
            closeAll(freshHttp3.values());
        }
    }

    /** A loop, because a method reference would load the classes of HTTP/3. */
    private static void closeAll(Iterable<Http3Listener> listeners) {
        for (Http3Listener one : listeners) {
            one.close();
        }
    }

    /** A port that is configured again is taken from the connections that still drain on it. */
    private Http3Listener bindHttp3(Listener listener, BoundListener tcp, ListenerTlsContext front) {
        draining.removeIf(one -> !one.isOpen());
        closeAll(draining.stream()
                .filter(one -> one.port() == tcp.local().getPort())
                .toList());
        return binder.bindHttp3(listener.name(), tcp, front);
    }

    private synchronized void activateHttp3(
            List<Listener> wanted, Map<Key, Http3Listener> fresh, Map<String, @Nullable ListenerTlsContext> fronts) {
        Map<Key, Http3Listener> before = new LinkedHashMap<>(http3);
        before.putAll(fresh);
        http3.clear();
        for (Listener listener : wanted) {
            ListenerTlsContext front = fronts.get(listener.name());
            if (!closed && front != null && front.quic() != null) {
                Http3Listener kept = Objects.requireNonNull(before.remove(Key.of(listener)), "not staged");
                kept.serve(front);
                http3.put(Key.of(listener), kept);
            }
        }
        for (Http3Listener removed : before.values()) {
            removed.drain();
            draining.add(removed);
        }
    }

    private synchronized void activate(
            List<Listener> wanted,
            AddressLists lists,
            Map<Key, BoundListener> fresh,
            Map<String, @Nullable ListenerTlsContext> fronts) {
        tls.activate(fronts.values().stream().filter(Objects::nonNull).toList());
        Map<Key, BoundListener> before = new LinkedHashMap<>(live);
        Map<Key, BoundListener> next = new LinkedHashMap<>();
        Map<String, InetSocketAddress> addresses = new LinkedHashMap<>();
        List<BoundListener> opening = new ArrayList<>();
        for (Listener listener : wanted) {
            BoundListener kept = before.remove(Key.of(listener));
            BoundListener bound = kept == null ? fresh.get(Key.of(listener)) : kept;
            if (bound == null) {
                throw new IllegalStateException("not staged: " + listener.address());
            }
            if (kept == null) {
                opening.add(bound);
            }
            bound.gate().update(listener, wanted, lists, fronts.get(listener.name()));
            next.put(Key.of(listener), bound);
            addresses.put(listener.name(), bound.local());
        }
        live = next;
        listening = Map.copyOf(addresses);
        for (BoundListener removed : before.values()) {
            removed.gate().remove();
            removed.close();
        }
        opening.forEach(closed ? BoundListener::close : BoundListener::accept);
    }

    /**
     * Opens the peer listener until this set is closed. If it is open, it gets the route and keeps its connections. Blocks; never call on an event loop.
     *
     * @param own handles every request
     * @param secured null for plaintext
     * @param frames takes the connections without HTTP; null if there are none
     * @return the bound address
     */
    public synchronized InetSocketAddress openPeerListener(
            Listener listener, RoutePlan own, @Nullable Supplier<SslContext> secured, @Nullable PeerLoop frames) {
        peerTls = secured;
        BoundListener open = peerListener;
        if (open != null) {
            open.gate().serve(listener, own);
            return open.local();
        }
        BoundListener bound = binder.bind(
                listener,
                new ListenerState(listener, own),
                false,
                secured == null ? null : () -> Objects.requireNonNull(peerTls).get());
        peerListener = bound;
        if (frames != null) {
            bound.sockets().forEach(socket -> socket.pipeline().addFirst(frames.portSwitch()));
        }
        bound.accept();
        return bound.local();
    }

    public synchronized boolean servesHttp3() {
        return !http3.isEmpty();
    }

    /** Bound addresses of the live listeners, by name. */
    public synchronized Map<String, InetSocketAddress> listening() {
        return listening;
    }

    /** Stops accepting permanently. Blocks briefly; never call on an event loop. */
    public synchronized void close() {
        closed = true;
        live.values().forEach(BoundListener::close);
        for (Http3Listener one : http3.values()) {
            one.drain();
        }
        BoundListener known = peerListener;
        if (known != null) {
            known.close();
        }
    }

    /** Closes the UDP sockets, which {@link #close} leaves to their connections. Blocks briefly; never call on an event loop. */
    public synchronized void closeHttp3() {
        closeAll(http3.values());
        closeAll(draining);
    }

    /** The internal listener for other nodes, and its only route. */
    public static final class PeerListener {
        private static final String NAME = "weir-peers";
        private static final int HEAD_BYTES = 128 * 1024;
        private static final int FIELDS = 512;
        private static final int CONNECTIONS = 4096;

        private PeerListener() {}

        public static Listener listener(HostPort address) {
            return new Listener(
                    NAME,
                    address,
                    new ListenerLimits(HEAD_BYTES, FIELDS, 1, CONNECTIONS, 1, PerAddress.UNBOUNDED),
                    ListenerTimeouts.DEFAULT,
                    List.of(),
                    Optional.empty(),
                    Optional.empty(),
                    false,
                    Listener.DEFAULT_PROTOCOLS,
                    List.of(),
                    Listener.ClientHeaders.DEFAULT,
                    List.of(),
                    Optional.empty());
        }

        /** A route on which {@code server} responds to every request. */
        public static RoutePlan route(Filter server) {
            return new RoutePlan(0, NAME, RoutePlan.Handling.local(new Action.Respond(404, "", ""), server));
        }
    }
}
