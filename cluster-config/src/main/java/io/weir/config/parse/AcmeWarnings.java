package io.weir.config.parse;

import io.weir.config.model.Certificate;
import io.weir.config.model.CertificateUses;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.Warnings.Warning;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Finds certificates that Let's Encrypt does not issue as they are configured or used. */
final class AcmeWarnings {
    private static final Set<String> SMALL_PROFILES = Set.of("shortlived", "tlsserver");
    private static final int MAX_NAMES_OF_SMALL_PROFILES = 25;

    private AcmeWarnings() {}

    static List<Warning> of(GatewayConfig document) {
        List<Warning> all = new ArrayList<>();
        if (document.certificates().stream().noneMatch(one -> one.source() instanceof Certificate.Source.Acme)) {
            return all;
        }
        CertificateUses uses = CertificateUses.of(document);
        for (Certificate certificate : document.certificates()) {
            if (certificate.source() instanceof Certificate.Source.Acme acme
                    && String.valueOf(acme.directory().getHost()).endsWith(".api.letsencrypt.org")) {
                String name = "certificate \"" + certificate.name() + "\"";
                if (acme.hosts().size() > MAX_NAMES_OF_SMALL_PROFILES
                        && SMALL_PROFILES.contains(acme.profile().orElse(""))) {
                    all.add(new Warning(
                            "",
                            name + " has " + acme.hosts().size() + " hosts, but Let's Encrypt allows "
                                    + MAX_NAMES_OF_SMALL_PROFILES + " with the profile "
                                    + acme.profile().orElseThrow()
                                    + "; divide them among several certificates"));
                }
                for (String user : uses.asClient().getOrDefault(certificate.name(), List.of())) {
                    all.add(
                            new Warning(
                                    "",
                                    name + " is the client certificate of " + user
                                            + ", but Let's Encrypt issues certificates only for servers; use another authority"));
                }
            }
        }
        return all;
    }
}
