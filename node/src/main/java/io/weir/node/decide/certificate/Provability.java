package io.weir.node.decide.certificate;

import io.weir.config.model.Certificate;
import io.weir.config.model.Certificate.Challenge;
import io.weir.config.model.GatewayDocument;
import java.util.ArrayList;
import java.util.List;

/**
 * Warns if the configuration lacks the listeners that its ACME challenges need. This is not an error, since a proxy in
 * front may forward challenges, but issuance will probably fail.
 */
public final class Provability {
    private Provability() {}

    /** One warning per certificate whose challenge no listener can serve directly. */
    public static List<String> doubts(GatewayDocument document) {
        boolean plain = document.listeners().stream()
                .anyMatch(one -> one.tls().isEmpty() && one.tcp().isEmpty());
        boolean secure = document.listeners().stream().anyMatch(one -> one.tls().isPresent());
        List<String> lines = new ArrayList<>();
        for (Certificate certificate : document.certificates()) {
            if (certificate.source() instanceof Certificate.Source.Acme acme) {
                boolean http = acme.challenge() == Challenge.HTTP_01;
                if (http ? !plain : !secure) {
                    lines.add("certificate " + certificate.name() + ": no listener " + (http ? "without" : "with")
                            + " TLS serves the challenge " + acme.challenge().word()
                            + "; the order will probably fail");
                }
            }
        }
        return lines;
    }
}
