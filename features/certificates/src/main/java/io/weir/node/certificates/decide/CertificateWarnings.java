package io.weir.node.certificates.decide;

import io.weir.config.model.Api;
import io.weir.config.model.Certificate;
import io.weir.config.model.Certificate.Challenge;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Listener;
import io.weir.config.model.Listener.ListenerTls;
import io.weir.config.model.Route;
import io.weir.node.x509.decide.CertificateHosts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Warns of route and API hosts that their listener's certificates do not cover. This is not an error (the certificate
 * may come later, or the route be meant for another listener), but clients get 421, or are rejected under strict SNI.
 */
public final class CertificateWarnings {
    private CertificateWarnings() {}

    /**
     * One warning per uncovered host and listener.
     *
     * @param names the hosts of each available certificate, by its name
     */
    public static List<String> uncovered(GatewayConfig document, Map<String, CertificateHosts> names) {
        List<String> lines = new ArrayList<>();
        for (Listener listener : document.listeners()) {
            listener.tls()
                    .filter(_ -> listener.tcp().isEmpty() && listener.sites().isEmpty())
                    .ifPresent(tls -> check(document, listener, tls, names, lines));
        }
        return lines;
    }

    private static void check(
            GatewayConfig document,
            Listener listener,
            ListenerTls tls,
            Map<String, CertificateHosts> names,
            List<String> lines) {
        List<CertificateHosts> shown = new ArrayList<>();
        for (String certificate : tls.certificates()) {
            CertificateHosts covered = names.get(certificate);
            if (covered == null) {
                // Not issued yet, so coverage is unknown.
                return;
            }
            shown.add(covered);
        }
        for (String host : hosts(document, listener.name())) {
            if (shown.stream().noneMatch(one -> covers(one, host))) {
                lines.add("listener " + listener.name() + ": no certificate covers " + host + "; its clients "
                        + (tls.strictSni() ? "are rejected" : "get 421"));
            }
        }
    }

    private static Set<String> hosts(GatewayConfig document, String listener) {
        Set<String> hosts = new TreeSet<>();
        for (Api api : document.apis()) {
            hosts.addAll(api.hosts());
        }
        for (Route route : document.routes()) {
            List<String> only = route.match().listeners();
            if (only.isEmpty() || only.contains(listener)) {
                route.match().hosts().stream()
                        .filter(host -> !host.startsWith(Route.Match.REGEX))
                        .forEach(hosts::add);
            }
        }
        return hosts;
    }

    private static boolean covers(CertificateHosts names, String host) {
        return host.startsWith("*.") ? names.wildcards().contains(host.substring(1)) : names.covers(host);
    }

    /**
     * Warns if the configuration lacks the listeners that its ACME challenges need. This is not an error, since a
     * proxy in front may forward challenges, but issuance will probably fail. One warning per certificate whose
     * challenge no listener can serve directly.
     */
    public static List<String> ofChallengeListeners(GatewayConfig document) {
        boolean plain = document.listeners().stream()
                .anyMatch(one -> one.tls().isEmpty() && one.tcp().isEmpty());
        boolean secure = document.listeners().stream().anyMatch(one -> one.tls().isPresent());
        List<String> lines = new ArrayList<>();
        for (Certificate certificate : document.certificates()) {
            if (certificate.source() instanceof Certificate.Source.Acme acme
                    && acme.challenge() != Challenge.DNS_PERSIST_01) {
                boolean http = acme.challenge() == Challenge.HTTP_01;
                if (http ? !plain : !secure) {
                    lines.add("certificate " + certificate.name() + ": no listener " + (http ? "without" : "with")
                            + " TLS serves the challenge "
                            + acme.challenge().word()
                            + "; the order will probably fail");
                }
            }
        }
        return lines;
    }
}
