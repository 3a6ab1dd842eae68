package io.weir.node.certificates;

import io.weir.config.model.SecretRef;
import io.weir.node.state.Secrets;
import io.weir.node.state.TlsContexts;
import io.weir.node.x509.UsedCertificate;
import io.weir.node.x509.UsedCertificates;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Reports the authorities in {@code trust} files. Blocks; one thread at a time. */
final class TrustFiles implements UsedCertificates.Source {
    private final Secrets secrets;
    private final Supplier<List<Entry>> entries;

    /** A file may have hundreds of authorities, so it is parsed only when it changes. */
    private final Map<SecretRef, Contents> known = new HashMap<>();

    /** @param name see {@link UsedCertificate} */
    record Entry(String name, SecretRef file, List<String> usedBy) {
        static Entry ofSetting(String setting, Path file, String usedBy) {
            return new Entry(
                    setting,
                    new SecretRef(SecretRef.Kind.FILE, file.toAbsolutePath().toString()),
                    List.of(usedBy));
        }
    }

    private record Contents(byte[] text, List<X509Certificate> authorities) {}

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
        String problem = "";
        try {
            byte[] text = secrets.read(file);
            if (contents == null || !Arrays.equals(text, contents.text)) {
                contents = new Contents(text, TlsContexts.certificates(text, file.toString()));
                known.put(file, contents);
            }
        } catch (IOException e) {
            problem = String.valueOf(e.getMessage());
        }
        List<X509Certificate> authorities = contents == null ? List.of() : contents.authorities;
        return UsedCertificate.ofTrust(entry.name(), file.toString(), entry.usedBy(), authorities, now)
                .withProblem(problem);
    }
}
