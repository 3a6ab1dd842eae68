package io.weir.config.formation;

import io.weir.config.parse.Suggestion;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** All setting keys and their environment variable names. */
final class SettingKeys {
    static final List<String> ALL = List.of(
            "weir.profile",
            "weir.transport",
            "weir.node.name",
            "weir.node.data-dir",
            "weir.node.port-offset",
            "weir.node.document",
            "weir.admin.address",
            "weir.admin.port",
            "weir.admin.token-file",
            "weir.admin.hosts",
            "weir.admin.allow-plaintext",
            "weir.admin.tls.certificate",
            "weir.admin.tls.key",
            "weir.admin.tls.trust",
            "weir.admin.tls.required",
            "weir.admin.tls.viewers",
            "weir.admin.tls.operators",
            "weir.admin.tls.admins",
            "weir.admin.oidc.issuer",
            "weir.admin.oidc.audience",
            "weir.admin.oidc.jwks",
            "weir.admin.oidc.trust",
            "weir.admin.oidc.name-claim",
            "weir.admin.oidc.role-claim",
            "weir.admin.oidc.viewers",
            "weir.admin.oidc.operators",
            "weir.admin.oidc.admins",
            "weir.cluster.address",
            "weir.cluster.port",
            "weir.cluster.peer-port",
            "weir.cluster.seeds",
            "weir.cluster.discovery.service",
            "weir.cluster.discovery.form-after",
            "weir.cluster.tls.certificate",
            "weir.cluster.tls.key",
            "weir.cluster.tls.trust",
            "weir.cluster.tls.allow-plaintext",
            "weir.cluster.secret-file",
            "weir.isolated",
            "weir.access-log.output",
            "weir.access-log.rotate",
            "weir.access-log.keep",
            "weir.health.address",
            "weir.shutdown.delay",
            "weir.shutdown.grace");

    /** Earlier names of settings, which still work. */
    static final Map<String, String> RENAMED = Map.of("weir.access-log.to", "weir.access-log.output");

    private static final Map<String, String> BY_VARIABLE = Stream.concat(ALL.stream(), RENAMED.keySet().stream())
            .collect(Collectors.toMap(SettingKeys::variable, Function.identity()));

    private SettingKeys() {}

    /** {@code weir.node.data-dir} is {@code WEIR_NODE_DATA_DIR}: capitals, dots and dashes become underscores. */
    static String variable(String key) {
        return key.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
    }

    /**
     * Extracts settings from the environment and reports likely typos. Other {@code WEIR_} variables are ignored:
     * Kubernetes defines some for a service named weir, and launchers have their own.
     */
    static Map<String, String> fromEnvironment(Map<String, String> environment, List<String> problems) {
        Map<String, String> settings = new java.util.TreeMap<>();
        environment.forEach((variable, value) -> {
            String key = BY_VARIABLE.get(variable);
            if (key != null) {
                settings.put(RENAMED.getOrDefault(key, key), value);
            } else if (variable.startsWith("WEIR_")) {
                Suggestion.nearest(variable, BY_VARIABLE.keySet())
                        .ifPresent(near -> problems.add("environment variable " + variable
                                + ": is not a known setting; did you mean " + near + "?"));
            }
        });
        return settings;
    }
}
