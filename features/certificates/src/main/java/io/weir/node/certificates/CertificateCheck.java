package io.weir.node.certificates;

import io.weir.config.model.Certificate;
import io.weir.config.model.CertificateUses;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.SecretRef;
import io.weir.node.state.Secrets;
import io.weir.node.state.TlsContexts;
import io.weir.node.x509.RevocationLists;
import io.weir.policy.api.ConfigFiles;
import io.weir.protocol.bundle.Bundle;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads certificates, keys, authorities and revocation lists for {@code weir check}, as far as this machine has them. */
final class CertificateCheck {
    private final ConfigFiles files;
    private final List<String> mistakes = new ArrayList<>();

    private CertificateCheck(ConfigFiles files) {
        this.files = files;
    }

    /** One line for each file that nodes would reject whatever the date is. */
    static List<String> mistakes(GatewayConfig document, ConfigFiles files) {
        CertificateCheck check = new CertificateCheck(files);
        for (Certificate certificate : document.certificates()) {
            if (certificate.source() instanceof Certificate.Source.Pem pem) {
                check.pair(certificate.name(), pem);
            }
        }
        CertificateUses uses = CertificateUses.of(document);
        Map<SecretRef, List<X509Certificate>> authorities = new HashMap<>();
        uses.trusted().forEach((file, users) -> authorities.put(file, check.certificates(file, users.getFirst())));
        uses.revocations()
                .forEach((file, use) -> check.lists(
                        file,
                        use.trust().stream()
                                .flatMap(trust -> authorities.getOrDefault(trust, List.of()).stream())
                                .toList(),
                        use.users().getFirst()));
        return check.mistakes;
    }

    private void pair(String name, Certificate.Source.Pem pem) {
        String user = "certificate " + name;
        List<X509Certificate> chain = certificates(pem.chain(), user);
        Optional<byte[]> key = files.ifPresent(pem.key(), Secrets.MAX_BYTES);
        if (chain.isEmpty() || key.isEmpty()) {
            return;
        }
        try {
            Instant valid = chain.getFirst().getNotBefore().toInstant();
            new CertificateTexts(
                            new CertificateTexts.Named(
                                    pem.chain().toString(),
                                    files.ifPresent(pem.chain(), Secrets.MAX_BYTES)
                                            .orElseThrow()),
                            new CertificateTexts.Named(pem.key().toString(), key.get()),
                            new CertificateTexts.Named("", new byte[0]))
                    .assemble(name, valid);
        } catch (UnusableCertificateException e) {
            mistakes.add(user + ": " + e.reason());
        }
    }

    private List<X509Certificate> certificates(SecretRef file, String user) {
        Optional<byte[]> text = files.ifPresent(file, Secrets.MAX_BYTES);
        try {
            return text.isEmpty() ? List.of() : TlsContexts.certificates(text.get(), file.toString());
        } catch (IOException e) {
            mistakes.add(user + ": " + e.getMessage());
            return List.of();
        }
    }

    private void lists(SecretRef file, List<X509Certificate> signers, String user) {
        Optional<byte[]> text = files.ifPresent(file, Bundle.MAX_FILE_BYTES);
        try {
            if (text.isPresent()) {
                RevocationLists.parse(text.get(), signers);
            }
        } catch (IOException e) {
            mistakes.add(user + ": " + file + ": " + e.getMessage());
        }
    }
}
