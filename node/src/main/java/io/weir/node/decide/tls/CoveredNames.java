package io.weir.node.decide.tls;

import io.weir.node.decide.certificate.CertificateNames;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** The hosts that a certificate covers, for allocation-free lookups on the request path. Immutable. */
public final class CoveredNames {
    private final CertificateNames names;
    private final NameBytes exact;
    private final NameBytes suffixes;

    public CoveredNames(CertificateNames names) {
        this.names = names;
        exact = new NameBytes(bytes(names.exact()));
        suffixes = new NameBytes(bytes(names.wildcards()));
    }

    private static List<byte[]> bytes(Set<String> names) {
        List<byte[]> all = new ArrayList<>();
        names.forEach(name -> all.add(name.getBytes(StandardCharsets.ISO_8859_1)));
        return all;
    }

    /**
     * Whether the lower-case, portless host {@code buffer[start, end)} is covered. A wildcard matches one label; a
     * trailing dot is ignored.
     */
    public boolean covers(byte[] buffer, int start, int end) {
        int last = end > start && buffer[end - 1] == '.' ? end - 1 : end;
        if (exact.contains(buffer, start, last)) {
            return true;
        }
        if (suffixes.isEmpty()) {
            return false;
        }
        int dot = start;
        while (dot < last && buffer[dot] != '.') {
            dot++;
        }
        return dot > start && suffixes.contains(buffer, dot, last);
    }

    public CertificateNames names() {
        return names;
    }

    /** A set of byte strings with allocation-free lookups. Open addressing, at most half full. Immutable. */
    private static final class NameBytes {
        private final byte[][] slots;

        NameBytes(List<byte[]> names) {
            slots = new byte[Integer.highestOneBit(Math.max(1, names.size()) * 2) * 2][];
            for (byte[] name : names) {
                int slot = hash(name, 0, name.length) & slots.length - 1;
                while (slots[slot] != null) {
                    slot = slot + 1 & slots.length - 1;
                }
                slots[slot] = name;
            }
            empty = names.isEmpty();
        }

        private final boolean empty;

        boolean isEmpty() {
            return empty;
        }

        boolean contains(byte[] buffer, int start, int end) {
            int slot = hash(buffer, start, end) & slots.length - 1;
            while (slots[slot] != null) {
                byte[] name = slots[slot];
                if (Arrays.equals(name, 0, name.length, buffer, start, end)) {
                    return true;
                }
                slot = slot + 1 & slots.length - 1;
            }
            return false;
        }

        private static int hash(byte[] buffer, int start, int end) {
            int hash = 0;
            for (int i = start; i < end; i++) {
                hash = hash * 31 + buffer[i];
            }
            return hash ^ hash >>> 16;
        }
    }
}
