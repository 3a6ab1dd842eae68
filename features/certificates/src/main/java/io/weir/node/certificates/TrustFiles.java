package io.weir.node.certificates;

import io.weir.config.model.CertificateUses;
import io.weir.config.model.SecretRef;
import io.weir.node.state.Secrets;
import io.weir.node.state.TlsContexts;
import io.weir.node.x509.RevocationLists;
import io.weir.node.x509.UsedCertificate;
import io.weir.node.x509.UsedCertificates;
import io.weir.node.x509.decide.CertificateFault;
import io.weir.node.x509.decide.Deadline;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Reports the authorities in {@code trust} files and the revocation lists in {@code crl} files. Blocks; one thread at a time. */
final class TrustFiles implements UsedCertificates.Source {
    private final Secrets secrets;
    private final Supplier<List<Entry>> entries;

    /** A file may have hundreds of authorities, so it is parsed only when it changes. */
    private final Map<SecretRef, Contents> known = new HashMap<>();

    /**
     * @param name see {@link UsedCertificate}
     * @param signers present if the file has revocation lists: the authorities that have signed them
     */
    record Entry(String name, SecretRef file, List<String> usedBy, Optional<SecretRef> signers) {
        static List<Entry> of(CertificateUses uses) {
            List<Entry> all = new ArrayList<>();
            uses.trusted().forEach((file, users) -> all.add(new Entry(file.toString(), file, users, Optional.empty())));
            uses.revocations()
                    .forEach((file, use) ->
                            all.add(new Entry(file.toString(), file, use.users(), Optional.of(use.trust()))));
            return all;
        }

        static Entry ofSetting(String setting, Path file, String usedBy) {
            return new Entry(
                    setting,
                    new SecretRef(SecretRef.Kind.FILE, file.toAbsolutePath().toString()),
                    List.of(usedBy),
                    Optional.empty());
        }
    }

    private record Contents(byte[] text, List<X509Certificate> authorities, List<Deadline> lists) {}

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
                contents = parse(entry, text);
                known.put(file, contents);
            }
        } catch (IOException e) {
            String reason = String.valueOf(e.getMessage());
            fault = contents == null ? CertificateFault.unfit(reason) : CertificateFault.notReplaced(reason);
        }
        if (entry.signers().isPresent()) {
            List<Deadline> lists = contents == null ? List.of() : contents.lists;
            return new UsedCertificate(entry.name(), file.toString(), entry.usedBy(), List.of(), lists, fault);
        }
        List<X509Certificate> authorities = contents == null ? List.of() : contents.authorities;
        return UsedCertificate.ofTrust(entry.name(), file.toString(), entry.usedBy(), authorities, now)
                .with(fault);
    }

    /** The entry of the signers comes first, so they are known unless their file is unreadable. */
    private Contents parse(Entry entry, byte[] text) throws IOException {
        if (entry.signers().isEmpty()) {
            return new Contents(
                    text, TlsContexts.certificates(text, entry.file().toString()), List.of());
        }
        List<X509Certificate> signers =
                entry.signers().map(known::get).map(Contents::authorities).orElse(List.of());
        try {
            return new Contents(text, List.of(), RevocationLists.deadlines(RevocationLists.parse(text, signers)));
        } catch (IOException e) {
            throw new IOException(entry.file() + ": " + e.getMessage(), e);
        }
    }
}
