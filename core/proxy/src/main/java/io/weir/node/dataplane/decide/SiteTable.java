package io.weir.node.dataplane.decide;

import io.weir.config.model.Listener;
import io.weir.protocol.http.Octets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the site of a host: by an exact name, then the longest wildcard, then the site without hosts. Immutable. */
public final class SiteTable {
    /** No site has the host. */
    public static final String NONE = "";

    /** In place of a site, for the hosts of {@code passthrough}. Not a valid name. */
    public static final String PASSTHROUGH = "(passthrough)";

    /** Exact names, and wildcards without their {@code *}. */
    private final NameBytes hosts;

    /** By slot of {@link #hosts}. */
    private final String[] sites;

    private final String otherwise;
    private final boolean hasSites;

    private SiteTable(Listener listener) {
        Map<String, String> byHost = new HashMap<>();
        listener.passthrough().ifPresent(tcp -> tcp.byName().keySet().forEach(host -> byHost.put(host, PASSTHROUGH)));
        listener.sites().forEach(site -> site.hosts().forEach(host -> byHost.put(host, site.name())));
        List<byte[]> keys = new ArrayList<>();
        byHost.keySet().forEach(host -> keys.add(key(host)));
        hosts = new NameBytes(keys);
        sites = new String[hosts.slots()];
        for (Map.Entry<String, String> host : byHost.entrySet()) {
            byte[] key = key(host.getKey());
            sites[hosts.slot(key, 0, key.length)] = host.getValue();
        }
        otherwise = listener.sites().stream()
                .filter(site -> site.hosts().isEmpty())
                .map(Listener.Site::name)
                .findFirst()
                .orElse(NONE);
        hasSites = !listener.sites().isEmpty();
    }

    private static byte[] key(String host) {
        return Octets.ascii(host.startsWith("*") ? host.substring(1) : host);
    }

    /** Null if the listener has neither sites nor passthrough. */
    public static @Nullable SiteTable of(Listener listener) {
        return listener.sites().isEmpty() && listener.passthrough().isEmpty() ? null : new SiteTable(listener);
    }

    /** False for a listener that has only passthrough. */
    public boolean hasSites() {
        return hasSites;
    }

    /** @param host in lower case; empty if the client named none */
    public String find(String host) {
        byte[] bytes = host.getBytes(java.nio.charset.StandardCharsets.ISO_8859_1);
        return find(bytes, 0, bytes.length);
    }

    /** For the lower-case, portless host {@code buffer[start, end)}. Ignores a trailing dot, and does not allocate. */
    public String find(byte[] buffer, int start, int end) {
        int last = end > start && buffer[end - 1] == '.' ? end - 1 : end;
        for (int from = start; from < last; from++) {
            int slot = (from == start) != (buffer[from] == '.') ? hosts.slot(buffer, from, last) : -1;
            if (slot >= 0) {
                return sites[slot];
            }
        }
        return otherwise;
    }
}
