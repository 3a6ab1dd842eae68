package io.weir.config.model;

import io.weir.config.model.Listener.ListenerTls;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a configuration presents and trusts in TLS. The values name the users, such as {@code upstream orders}.
 *
 * @param asServer by the name of the certificate
 * @param asClient by the name of the certificate
 * @param trusted by the reference in a field {@code trust}
 * @param revocations by the reference in a field {@code crl}
 */
public record CertificateUses(
        Map<String, List<String>> asServer,
        Map<String, List<String>> asClient,
        Map<SecretRef, List<String>> trusted,
        Map<SecretRef, Revocations> revocations) {

    /** @param trust the authorities of all users, which have signed the lists */
    public record Revocations(List<SecretRef> trust, List<String> users) {}

    public static CertificateUses of(GatewayConfig document) {
        CertificateUses uses = new CertificateUses(
                new LinkedHashMap<>(), new LinkedHashMap<>(), new LinkedHashMap<>(), new LinkedHashMap<>());
        document.listeners().forEach(uses::add);
        document.upstreams().forEach(uses::add);
        document.certificates().forEach(uses::add);
        for (Policy policy : document.policies()) {
            if (policy instanceof Policy.Authenticate authenticate) {
                for (Credential credential : authenticate.requirement().credentials()) {
                    uses.trust(trustOf(credential), "policy " + policy.name());
                }
            }
        }
        for (Alert alert : document.alerts()) {
            alert.to().forEach(receiver -> uses.trust(receiver.trust(), "alert " + alert.name()));
        }
        document.webhooks().forEach(webhook -> uses.trust(webhook.trust(), "webhook " + webhook.name()));
        for (BackupSchedule backup : document.backups()) {
            if (backup.target() instanceof BackupSchedule.S3 bucket) {
                uses.trust(bucket.trust(), "backup " + backup.name());
            }
        }
        return uses;
    }

    private void add(Listener listener) {
        String user = "listener " + listener.name();
        listener.tls().ifPresent(tls -> {
            tls.certificates().forEach(name -> put(asServer, name, user));
            tls.client().ifPresent(client -> add(client, user));
        });
        for (Listener.Site site : listener.sites()) {
            site.certificates().forEach(name -> put(asServer, name, user));
            site.client().ifPresent(client -> add(client, user));
        }
    }

    private void add(ListenerTls.Client client, String user) {
        put(trusted, client.trust(), user);
        client.crl().ifPresent(file -> {
            Revocations use =
                    revocations.computeIfAbsent(file, _ -> new Revocations(new ArrayList<>(), new ArrayList<>()));
            if (!use.trust().contains(client.trust())) {
                use.trust().add(client.trust());
            }
            append(use.users(), user);
        });
    }

    private void add(Upstream upstream) {
        if (upstream.tls().isEmpty()
                && upstream.health().active().isEmpty()
                && upstream.credentials().isEmpty()) {
            return; // there may be thousands
        }
        String user = "upstream " + upstream.name();
        Stream.of(upstream, upstream.forProbes())
                .flatMap(one -> one.tls().stream())
                .forEach(tls -> {
                    tls.certificate().ifPresent(name -> put(asClient, name, user));
                    trust(tls.trust(), user);
                });
        if (upstream.credentials().orElse(null) instanceof BackendCredentials.OAuth2 oauth2) {
            trust(oauth2.trust(), user);
        }
    }

    private void add(Certificate certificate) {
        if (certificate.source() instanceof Certificate.Source.Acme acme) {
            String user = "certificate " + certificate.name();
            trust(acme.trust(), user);
            if (acme.dns().map(Certificate.DnsUpdates::provider).orElse(null)
                    instanceof Certificate.DnsUpdates.Webhook webhook) {
                trust(webhook.trust(), user);
            }
        }
    }

    private static Optional<SecretRef> trustOf(Credential credential) {
        return switch (credential) {
            case Credential.Introspection introspection -> introspection.trust();
            case Credential.ForwardAuth forward -> forward.trust();
            case Credential.Oidc oidc -> oidc.keys().trust();
            case Credential.Jwt jwt ->
                switch (jwt.keys()) {
                    case Credential.TokenKeys.Discovered discovered -> discovered.trust();
                    case Credential.TokenKeys.Published published -> published.trust();
                    case Credential.TokenKeys.Kept _, Credential.TokenKeys.Shared _ -> Optional.empty();
                };
            case Credential.ApiKey _,
                    Credential.Basic _,
                    Credential.Mtls _,
                    Credential.Signature _,
                    Credential.Hmac _,
                    Credential.Anonymous _ -> Optional.empty();
        };
    }

    private void trust(Optional<SecretRef> ref, String user) {
        ref.ifPresent(file -> put(trusted, file, user));
    }

    private static <K> void put(Map<K, List<String>> users, K key, String user) {
        append(users.computeIfAbsent(key, _ -> new ArrayList<>()), user);
    }

    private static void append(List<String> known, String user) {
        if (known.isEmpty() || !known.getLast().equals(user)) {
            known.add(user);
        }
    }
}
