package io.weir.node.dataplane.decide;

import io.weir.node.dataplane.decide.ClientHello.KeyType;
import io.weir.node.x509.decide.CertificateHosts;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Selects a listener's certificate by SNI: exact name, then wildcard, then the default. Among several it picks a key
 * type that the client supports, ECDSA before RSA. One that is outside its validity period is selected only if no other fits. Immutable.
 *
 * @param <C> a certificate ready for use
 */
public final class CertificateTable<C> {
    /** @param order lower is preferred */
    private record Candidate<C>(
            C certificate, KeyType key, CoveredNames names, long fromMillis, long untilMillis, int order) {}

    private final Map<String, List<Candidate<C>>> exact = new HashMap<>();
    private final Map<String, List<Candidate<C>>> bySuffix = new HashMap<>();
    private final List<Candidate<C>> standard;
    private final boolean strict;

    /** Accessors for a certificate's properties. */
    public interface Description<C> {
        CoveredNames names(C certificate);

        KeyType key(C certificate);

        /** The validity period, in Unix milliseconds. */
        long fromMillis(C certificate);

        long untilMillis(C certificate);
    }

    /**
     * @param standard the default for a missing or unknown server name; null for none
     * @param strict whether to reject such clients
     */
    public CertificateTable(List<C> certificates, @Nullable C standard, boolean strict, Description<C> description) {
        this.strict = strict;
        List<Candidate<C>> all = new ArrayList<>();
        for (C certificate : certificates) {
            KeyType key = description.key(certificate);
            int order = key == KeyType.RSA ? certificates.size() + all.size() : all.size();
            all.add(new Candidate<>(
                    certificate,
                    key,
                    description.names(certificate),
                    description.fromMillis(certificate),
                    description.untilMillis(certificate),
                    order));
        }
        all.sort(java.util.Comparator.comparingInt(Candidate::order));
        for (Candidate<C> one : all) {
            one.names
                    .names()
                    .exact()
                    .forEach(name ->
                            exact.computeIfAbsent(name, _ -> new ArrayList<>()).add(one));
            one.names
                    .names()
                    .wildcards()
                    .forEach(name -> bySuffix.computeIfAbsent(name, _ -> new ArrayList<>())
                            .add(one));
        }
        this.standard = standard == null ? List.of() : group(all, standard, description.names(standard));
    }

    /** The default certificate and those with identical names, which offer alternative key types. */
    private static <C> List<Candidate<C>> group(List<Candidate<C>> all, C standard, CoveredNames names) {
        return all.stream()
                .filter(one ->
                        one.certificate.equals(standard) || one.names.names().equals(names.names()))
                .toList();
    }

    /** Null if the client must be rejected (unrecognized_name, RFC 6066 §3). */
    public @Nullable C choose(ClientHello hello, long nowMillis) {
        String name = hello.serverName();
        int dot = name.indexOf('.');
        List<Candidate<C>> named = exact.getOrDefault(name, List.of());
        C valid = valid(named, hello, nowMillis);
        if (valid != null) {
            return valid;
        }
        List<Candidate<C>> wildcards = dot > 0 ? bySuffix.getOrDefault(name.substring(dot), List.of()) : List.of();
        List<Candidate<C>> others = named.isEmpty() && wildcards.isEmpty() && !strict ? standard : wildcards;
        valid = valid(others, hello, nowMillis);
        return valid != null ? valid : fitting(named.isEmpty() ? others : named, hello);
    }

    private @Nullable C valid(List<Candidate<C>> candidates, ClientHello hello, long nowMillis) {
        for (Candidate<C> one : candidates) {
            if (hello.keys().contains(one.key) && one.fromMillis <= nowMillis && nowMillis <= one.untilMillis) {
                return one.certificate;
            }
        }
        return null;
    }

    private @Nullable C fitting(List<Candidate<C>> candidates, ClientHello hello) {
        for (Candidate<C> candidate : candidates) {
            if (hello.keys().contains(candidate.key)) {
                return candidate.certificate;
            }
        }
        return candidates.isEmpty() ? null : candidates.getFirst().certificate;
    }

    /** The hosts that a certificate covers, for allocation-free lookups on the request path. Immutable. */
    public static final class CoveredNames {
        private final CertificateHosts names;
        private final NameBytes exact;
        private final NameBytes suffixes;

        public CoveredNames(CertificateHosts names) {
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

        public CertificateHosts names() {
            return names;
        }
    }
}
