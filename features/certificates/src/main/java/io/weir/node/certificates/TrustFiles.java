package io.weir.node.certificates;

import io.weir.config.model.CertificateUses;
import io.weir.config.model.SecretRef;
import io.weir.node.certificates.decide.ListCoverage;
import io.weir.node.state.Secrets;
import io.weir.node.state.TlsContexts;
import io.weir.node.x509.RevocationLists;
import io.weir.node.x509.UsedCertificate;
import io.weir.node.x509.UsedCertificates;
import io.weir.node.x509.decide.CertificateFault;
import io.weir.node.x509.decide.Deadline;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/** Reports the authorities in {@code trust} files and the revocation lists in {@code crl} files. Blocks; one thread at a time. */
final class TrustFiles implements UsedCertificates.Source {
    private final Secrets secrets;
    private final Supplier<List<Entry>> entries;

    /** A file may have hundreds of authorities, so it is parsed only when it changes. */
    private final Map<SecretRef, Contents> known = new HashMap<>();

    /**
     * @param name see {@link UsedCertificate}
     * @param signers the authorities that have signed the revocation lists of the file; empty if it has authorities
     */
    record Entry(String name, SecretRef file, List<String> usedBy, List<SecretRef> signers) {
        static List<Entry> of(CertificateUses uses) {
            List<Entry> all = new ArrayList<>();
            uses.trusted().forEach((file, users) -> all.add(new Entry(file.toString(), file, users, List.of())));
            uses.revocations()
                    .forEach((file, use) -> all.add(new Entry(file.toString(), file, use.users(), use.trust())));
            return all;
        }

        static Entry ofSetting(String setting, Path file, String usedBy) {
            return new Entry(
                    setting,
                    new SecretRef(SecretRef.Kind.FILE, file.toAbsolutePath().toString()),
                    List.of(usedBy),
                    List.of());
        }
    }

    /** @param lost see {@link ListCoverage#missing} */
    private record Contents(
            byte[] text,
            List<X509Certificate> authorities,
            Map<X500Principal, List<X509CRL>> lists,
            Set<X500Principal> lost) {}

    TrustFiles(Secrets secrets, Supplier<List<Entry>> entries) {
        this.secrets = secrets;
        this.entries = entries;
    }

    @Override
    public List<UsedCertificate> read(Instant now) {
        List<Entry> all = entries.get();
        known.keySet().retainAll(all.stream().map(Entry::file).collect(Collectors.toSet()));
        return all.stream().map(entry -> read(entry, now)).toList();
    }

    private UsedCertificate read(Entry entry, Instant now) {
        SecretRef file = entry.file();
        Contents contents = known.get(file);
        CertificateFault fault = CertificateFault.NONE;
        try {
            byte[] text = secrets.read(file);
            if (contents == null || !Arrays.equals(text, contents.text)) {
                contents = parse(entry, text, contents);
                known.put(file, contents);
            }
        } catch (IOException e) {
            String reason = String.valueOf(e.getMessage());
            fault = contents == null ? CertificateFault.unfit(reason) : CertificateFault.notReplaced(reason);
        }
        if (!entry.signers().isEmpty()) {
            List<Deadline> lists = contents == null ? List.of() : RevocationLists.deadlines(contents.lists);
            if (contents != null) {
                fault = fault.and(missingLists(entry, contents, now));
            }
            if (lists.stream().anyMatch(list -> list.end().isBefore(now))) {
                fault = fault.and(CertificateFault.unfit("replace the expired list"));
            }
            return new UsedCertificate(entry.name(), file.toString(), entry.usedBy(), List.of(), lists, fault);
        }
        List<X509Certificate> authorities = contents == null ? List.of() : contents.authorities;
        return UsedCertificate.ofTrust(entry.name(), file.toString(), entry.usedBy(), authorities, now)
                .with(fault);
    }

    private CertificateFault missingLists(Entry entry, Contents contents, Instant now) {
        return new ListCoverage(signers(entry), contents.lists)
                .missing(contents.lost, now).stream()
                        .map(issuer -> CertificateFault.unfit("has no revocation list of " + issuer
                                + ", so the clients of that authority are rejected"))
                        .reduce(CertificateFault.NONE, CertificateFault::and);
    }

    /** Their entries come first, so they are known unless their file is unreadable. */
    private List<X509Certificate> signers(Entry entry) {
        return entry.signers().stream()
                .flatMap(file -> Stream.ofNullable(known.get(file)))
                .flatMap(contents -> contents.authorities.stream())
                .toList();
    }

    private Contents parse(Entry entry, byte[] text, @Nullable Contents before) throws IOException {
        if (entry.signers().isEmpty()) {
            return new Contents(
                    text, TlsContexts.certificates(text, entry.file().toString()), Map.of(), Set.of());
        }
        List<X509Certificate> signers = signers(entry);
        try {
            ListCoverage next = new ListCoverage(signers, RevocationLists.parse(text, signers));
            return new Contents(text, List.of(), next.lists(), before == null ? Set.of() : lost(before, next));
        } catch (IOException e) {
            throw new IOException(entry.file() + ": " + e.getMessage(), e);
        }
    }

    /** An authority may drop its list if that of an intermediate was there before and stays. */
    private static Set<X500Principal> lost(Contents before, ListCoverage next) {
        Set<X500Principal> lost = new HashSet<>(before.lost);
        if (Collections.disjoint(before.lists.keySet(), next.unknownIssuers())) {
            lost.addAll(before.lists.keySet());
        }
        lost.removeAll(next.lists().keySet());
        return lost;
    }
}
