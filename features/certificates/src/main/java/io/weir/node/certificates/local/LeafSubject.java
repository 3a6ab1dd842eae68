package io.weir.node.certificates.local;

import io.weir.config.parse.ValueParsers;
import java.net.InetSocketAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.util.IPAddress;

/**
 * The subject of a leaf certificate.
 *
 * @param name the common name
 * @param alternatives host names, {@code *.} names, IP and email addresses, in {@link #canonical} form
 */
record LeafSubject(String name, Set<String> alternatives, Use use) {
    /** Extended key usage (RFC 5280 §4.2.1.12). */
    enum Use {
        SERVER(KeyPurposeId.id_kp_serverAuth),
        CLIENT(KeyPurposeId.id_kp_clientAuth),
        /** A node opens connections to the others and accepts theirs with one certificate. */
        NODE(KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth);

        private final List<KeyPurposeId> purposes;

        Use(KeyPurposeId... purposes) {
            this.purposes = List.of(purposes);
        }

        KeyPurposeId[] purposes() {
            return purposes.toArray(new KeyPurposeId[0]);
        }
    }

    private static final Pattern MAIL = Pattern.compile("[A-Za-z0-9._+-]+@[A-Za-z0-9.-]+");

    LeafSubject {
        alternatives = Set.copyOf(alternatives);
    }

    /** Normalizes a name for comparison. Empty if it is not valid in a certificate. */
    static Optional<String> canonical(String text) {
        if (IPAddress.isValid(text)) {
            return Optional.of(new InetSocketAddress(text, 0).getAddress().getHostAddress());
        }
        String lower = text.toLowerCase(Locale.ROOT);
        boolean usable = MAIL.matcher(text).matches()
                // A node or a client may have a number as its name.
                || lower.matches("\\d{1,63}(\\.\\d{1,63}){0,2}")
                || !lower.contains(":")
                        && ValueParsers.host(lower.replaceFirst("^\\*\\.", "")).isPresent();
        return usable ? Optional.of(text.contains("@") ? text : lower) : Optional.empty();
    }

    /** Returns a copy that also has the certificate's names. */
    LeafSubject withNamesOf(X509Certificate certificate) {
        Set<String> all = new LinkedHashSet<>(alternatives);
        all.addAll(namesOf(certificate));
        return new LeafSubject(name, all, use);
    }

    boolean isCoveredBy(X509Certificate certificate) {
        return namesOf(certificate).containsAll(alternatives);
    }

    GeneralName[] asn1() {
        return alternatives.stream().sorted().map(LeafSubject::asn1).toArray(GeneralName[]::new);
    }

    private static GeneralName asn1(String name) {
        int type = GeneralName.dNSName;
        if (IPAddress.isValid(name)) {
            type = GeneralName.iPAddress;
        } else if (name.contains("@")) {
            type = GeneralName.rfc822Name;
        }
        return new GeneralName(type, name);
    }

    private static Set<String> namesOf(X509Certificate certificate) {
        Set<String> names = new LinkedHashSet<>();
        try {
            if (certificate.getSubjectAlternativeNames() != null) {
                for (List<?> name : certificate.getSubjectAlternativeNames()) {
                    canonical(String.valueOf(name.get(1))).ifPresent(names::add);
                }
            }
        } catch (CertificateParsingException _) {
            // The certificate has no readable names.
        }
        return names;
    }
}
