package io.weir.config.change;

import io.weir.config.model.BackendCredentials;
import io.weir.config.model.FieldEdits;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.RewritePolicy;
import io.weir.config.model.Route.Action;
import io.weir.config.model.RouteDescription;
import io.weir.config.model.SecretRef;
import io.weir.config.model.Upstream;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the servers that a configuration sends secrets to, in headers or as the credentials of upstreams. */
public final class SecretRecipients {
    private final Map<String, Upstream> upstreams = new HashMap<>();

    private final Set<Recipient> found = new LinkedHashSet<>();

    /**
     * A secret with all that decides who can read it.
     *
     * @param port of probes, if they have their own
     * @param credentials those that the secret belongs to, since their settings decide what it grants
     */
    public record Recipient(
            SecretRef secret,
            String upstream,
            String endpoint,
            Optional<Integer> port,
            Optional<String> host,
            Optional<Upstream.UpstreamTls> tls,
            Optional<BackendCredentials> credentials) {}

    private SecretRecipients() {}

    public static Set<Recipient> of(GatewayConfig config) {
        SecretRecipients search = new SecretRecipients();
        config.upstreams().forEach(search::add);
        RouteDescription.of(config).forEach(route -> route.branches().forEach(search::add));
        return search.found;
    }

    private static FieldEdits edits(Policy policy) {
        return policy instanceof Policy.Headers headers
                ? headers.request()
                : policy instanceof RewritePolicy rewrite ? rewrite.request().secrets() : FieldEdits.NONE;
    }

    private void add(Upstream upstream) {
        upstreams.put(upstream.name(), upstream);
        addCredentials(upstream, upstream.host());
        upstream.health().active().ifPresent(active -> {
            Optional<String> host = active.probe().host().or(upstream::host);
            add(
                    active.probe().headers(),
                    upstream,
                    active.target().port(),
                    host,
                    upstream.forProbes().tls());
        });
    }

    /** The upstreams that policies choose get neither the route's host nor its secrets. */
    private void add(RouteDescription branch) {
        if (!(branch.action() instanceof Action.Forward forward)) {
            return;
        }
        for (String target : forward.upstreams()) {
            Upstream upstream = upstreams.get(target);
            if (upstream != null) {
                Optional<String> host = forward.host().or(upstream::host);
                addCredentials(upstream, host);
                if (forward.targets().stream().noneMatch(own -> own.upstream().equals(target))) {
                    continue; // a mirror
                }
                Stream.concat(
                                branch.requestEdits().stream(),
                                branch.allPolicies().stream().map(SecretRecipients::edits))
                        .forEach(edits -> add(edits, upstream, Optional.empty(), host, upstream.tls()));
            }
        }
    }

    private void add(
            FieldEdits edits,
            Upstream upstream,
            Optional<Integer> port,
            Optional<String> host,
            Optional<Upstream.UpstreamTls> tls) {
        edits.secrets()
                .values()
                .forEach(secret -> upstream.endpoints()
                        .forEach(endpoint -> found.add(new Recipient(
                                secret.from(),
                                upstream.name(),
                                endpoint.id(),
                                port.map(endpoint.probePort()::orElse),
                                host,
                                tls,
                                Optional.empty()))));
    }

    /** An upstream without endpoints counts too: they can be registered, and a token URL gets the secret. */
    private void addCredentials(Upstream upstream, Optional<String> host) {
        for (SecretRef secret :
                upstream.credentials().map(BackendCredentials::secrets).orElse(List.of())) {
            Stream.concat(
                            Stream.of("the credentials"),
                            upstream.endpoints().stream().map(endpoint -> endpoint.id()))
                    .forEach(place -> found.add(new Recipient(
                            secret,
                            upstream.name(),
                            place,
                            Optional.empty(),
                            host,
                            upstream.tls(),
                            upstream.credentials())));
        }
    }
}
