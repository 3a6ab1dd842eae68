package io.weir.node.x509.decide;

import io.weir.protocol.http.value.IpAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;

/**
 * The DNS names and addresses in a certificate's subjectAltName (RFC 6125 §6.4). The common name is ignored, as in
 * browsers. Immutable.
 *
 * @param exact lower case; addresses in Java's text form
 * @param wildcards the suffixes after {@code *}, e.g. {@code .example.com}
 */
public record CertificateHosts(Set<String> exact, Set<String> wildcards) {
    private static final int DNS = 2;
    private static final int URI = 6;
    private static final int ADDRESS = 7;

    public CertificateHosts {
        exact = Set.copyOf(exact);
        wildcards = Set.copyOf(wildcards);
    }

    /** Empty if the extension is missing or unreadable. */
    public static CertificateHosts of(X509Certificate certificate) {
        Set<String> exact = new TreeSet<>();
        Set<String> wildcards = new TreeSet<>();
        for (List<?> entry : alternatives(certificate)) {
            if (entry.size() < 2 || !(entry.get(0) instanceof Integer kind) || !(entry.get(1) instanceof String text)) {
                continue;
            }
            String name = text.toLowerCase(Locale.ROOT);
            if (kind == DNS && name.startsWith("*.")) {
                wildcards.add(name.substring(1));
            } else if (kind == DNS || kind == ADDRESS) {
                exact.add(name);
            }
        }
        return new CertificateHosts(exact, wildcards);
    }

    private static Collection<List<?>> alternatives(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null ? LenientNames.of(certificate) : names;
        } catch (CertificateParsingException _) {
            return LenientNames.of(certificate);
        }
    }

    /** The URIs in subjectAltName. */
    public static List<String> uris(X509Certificate certificate) {
        return alternatives(certificate).stream()
                .filter(entry -> entry.get(0).equals(URI))
                .map(entry -> String.valueOf(entry.get(1)))
                .toList();
    }

    /** The JDK drops all names if one is malformed, such as the URI {@code *}. Other clients use the rest. */
    private static final class LenientNames {
        static Collection<List<?>> of(X509Certificate certificate) {
            byte[] extension = certificate.getExtensionValue("2.5.29.17");
            List<List<?>> names = new ArrayList<>();
            if (extension == null) {
                return names;
            }
            try {
                for (GeneralName name : GeneralNames.getInstance(
                                ASN1OctetString.getInstance(extension).getOctets())
                        .getNames()) {
                    if (name.getName() instanceof ASN1String text) {
                        names.add(List.of(name.getTagNo(), text.getString()));
                    } else if (name.getName() instanceof ASN1OctetString address
                            && (address.getOctets().length == 4 || address.getOctets().length == 16)) {
                        names.add(List.of(name.getTagNo(), IpAddress.text(address.getOctets())));
                    }
                }
                return names;
            } catch (IllegalArgumentException | IllegalStateException malformed) {
                return List.of();
            }
        }
    }

    /** Whether {@code host} (lower case, without a port) is covered. A wildcard stands for exactly one label. */
    public boolean covers(String host) {
        int dot = host.indexOf('.');
        return exact.contains(host) || dot > 0 && wildcards.contains(host.substring(dot));
    }

    /** All names in certificate notation, sorted. */
    public List<String> all() {
        Set<String> all = new TreeSet<>(exact);
        wildcards.forEach(suffix -> all.add("*" + suffix));
        return List.copyOf(all);
    }
}
