package io.weir.node.dataplane.tls;

import io.netty.handler.ssl.OpenSslSessionTicketKey;
import io.weir.config.model.Listener;
import io.weir.node.dataplane.decide.ClientHello;
import io.weir.node.state.TicketKeys.TicketKey;
import io.weir.protocol.http.value.IpAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * TLS for all listeners, built at staging and refreshed while live. Thread-safe. Calls may take milliseconds; never
 * call on an event loop.
 */
public final class ListenerTlsManager {
    private final TlsResources ports;
    private volatile List<ListenerTlsContext> live = List.of();
    private final Runnable onNewTrust;
    private OpenSslSessionTicketKey[] keys = {};

    /** @param onNewTrust called when trust files or revocation lists were reloaded; must not block */
    public ListenerTlsManager(TlsResources ports, Runnable onNewTrust) {
        this.onNewTrust = onNewTrust;
        this.ports = ports;
        ports.tickets().onKeys(this::setTicketKeys);
        ports.certificates().onChange(this::changed);
    }

    /**
     * Null for a listener without TLS. Blocks while files are read.
     *
     * @throws io.weir.policy.api.StagingException when a certificate or file cannot be used
     */
    public @Nullable ListenerTlsContext stage(Listener listener) {
        return listener.tls()
                .map(terms -> new ListenerTlsContext(listener, terms, ports, keys(), live(listener.name())))
                .orElse(null);
    }

    private synchronized @Nullable ListenerTlsContext live(String listener) {
        return live.stream()
                .filter(front -> front.listener().equals(listener))
                .findFirst()
                .orElse(null);
    }

    private synchronized OpenSslSessionTicketKey[] keys() {
        return keys;
    }

    /** Replaces the live set and applies any changes made since staging. */
    public synchronized void activate(Collection<ListenerTlsContext> fronts) {
        live = List.copyOf(fronts);
        for (ListenerTlsContext front : live) {
            front.refresh();
            front.setTicketKeys(keys);
        }
    }

    private synchronized void changed(String certificate) {
        for (ListenerTlsContext front : live) {
            if (front.uses(certificate) && front.refresh()) {
                onNewTrust.run();
            }
        }
    }

    /** Reloads changed trust files and CRLs. Returns whether a listener has TLS. */
    public synchronized boolean refresh() {
        for (ListenerTlsContext front : live) {
            if (front.refresh()) {
                onNewTrust.run();
            }
        }
        return !live.isEmpty();
    }

    /** For {@code weir status}. Does not block. */
    public List<String> problems() {
        return live.stream().flatMap(front -> front.problems().stream()).toList();
    }

    private synchronized void setTicketKeys(List<TicketKey> newKeys) {
        List<OpenSslSessionTicketKey> ordered = new ArrayList<>();
        for (TicketKey one : newKeys) {
            // The library issues tickets with the first key.
            ordered.add(
                    one.issuing() ? 0 : ordered.size(), new OpenSslSessionTicketKey(one.name(), one.hmac(), one.aes()));
        }
        keys = ordered.toArray(OpenSslSessionTicketKey[]::new);
        live.forEach(front -> front.setTicketKeys(keys));
    }

    public synchronized boolean passesThrough(String listener, String host) {
        return live.stream().anyMatch(front -> front.listener().equals(listener) && front.passesThrough(host));
    }

    /** @param covers whether it is valid for the host */
    public record Presented(String certificate, boolean covers) {}

    /** What a current client that asks for this host would get. Empty if its handshake would fail. */
    public synchronized Optional<Presented> presented(String listener, String host) {
        byte[] address = IpAddress.parse(host);
        ClientHello hello =
                new ClientHello(address == null ? host : "", Set.of(), EnumSet.allOf(ClientHello.KeyType.class));
        return live.stream()
                .filter(front -> front.listener().equals(listener))
                .findFirst()
                .flatMap(front -> Optional.ofNullable(front.choose(hello))
                        .map(shown -> new Presented(
                                shown.material().name(),
                                front.hasSites()
                                        || shown.names()
                                                .names()
                                                .covers(address == null ? host : IpAddress.text(address)))));
    }
}
