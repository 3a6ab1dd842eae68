package io.weir.config.formation;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.ConfigValueType;
import io.weir.config.formation.NodeSettings.Profile;
import io.weir.config.formation.NodeSettingsReader.SettingSources;
import io.weir.config.model.EnumNames;
import io.weir.config.parse.NamedFiles;
import io.weir.config.parse.Suggestion;
import io.weir.protocol.http.value.Utf8;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Merges the sources of settings and reports unknown keys. */
final class SettingLayers {
    /** Sections that are not Weir's own, but are passed on. */
    private static final Set<String> FOREIGN = Set.of("pekko");

    private static final String SHORT_LOG = "weir.access-log";
    private static final Map<String, Config> RESOURCES = new ConcurrentHashMap<>();

    private final List<String> problems;

    SettingLayers(List<String> problems) {
        this.problems = problems;
    }

    /** The operator's settings: {@code --set} overrides the environment, which overrides the file. */
    Config overrides(SettingSources sources) {
        Config said = sets(sources.sets())
                .withFallback(environment(sources.environment()))
                .withFallback(sources.file().map(this::file).orElse(ConfigFactory.empty()))
                .withFallback(OtelVariables.read(sources.environment()));
        try {
            Config resolved = said.resolve();
            checkKeys(resolved);
            return resolved;
        } catch (ConfigException e) {
            problems.add(String.valueOf(e.getMessage()));
            return ConfigFactory.empty();
        }
    }

    /** Adds the profile and then the defaults as fallbacks. */
    static Config complete(Config said, Profile profile) {
        String name = "profile-" + EnumNames.of(profile) + ".conf";
        return said.withFallback(resource(name))
                .withFallback(resource("defaults.conf"))
                .resolve();
    }

    static Config resource(String name) {
        ConfigParseOptions mustExist = ConfigParseOptions.defaults().setAllowMissing(false);
        return RESOURCES.computeIfAbsent(
                name, unknown -> ConfigFactory.parseResources(SettingLayers.class, name, mustExist));
    }

    private Config file(java.nio.file.Path path) {
        try {
            String text = NamedFiles.text("--config", path);
            ConfigParseOptions mustExist = ConfigParseOptions.defaults().setAllowMissing(false);
            // The library reads only UTF-8, but needs the file to find what that includes.
            return longForm(
                    Utf8.isValid(Files.readAllBytes(path))
                            ? ConfigFactory.parseFile(path.toFile(), mustExist)
                            : ConfigFactory.parseString(text, mustExist.setOriginDescription(path.toString())));
        } catch (ConfigException.Parse | IOException e) {
            problems.add(String.valueOf(e.getMessage()));
        } catch (ConfigException e) {
            problems.add(path + ": cannot be read: " + e.getMessage());
        }
        return ConfigFactory.empty();
    }

    private Config environment(Map<String, String> environment) {
        Config config = ConfigFactory.empty();
        for (Map.Entry<String, String> setting :
                SettingKeys.fromEnvironment(environment, problems).entrySet()) {
            String origin = "environment variable " + SettingKeys.variable(setting.getKey());
            config = config.withValue(setting.getKey(), ConfigValueFactory.fromAnyRef(setting.getValue(), origin));
        }
        return config;
    }

    private Config sets(List<String> sets) {
        Config config = ConfigFactory.empty();
        for (String set : sets) {
            int equals = set.indexOf('=');
            if (equals <= 0) {
                problems.add("--set " + set + ": is not key=value (expected e.g. --set weir.admin.port=8181)");
                continue;
            }
            String key = set.substring(0, equals).strip();
            ConfigValue value = ConfigValueFactory.fromAnyRef(set.substring(equals + 1), "--set " + set);
            try {
                config = longForm(config.withValue(key, value));
            } catch (ConfigException e) {
                problems.add("--set " + set + ": " + e.getMessage());
            }
        }
        return config;
    }

    /** Expands {@code weir.access-log = stdout} to {@code weir.access-log.output = stdout} and maps renamed keys. */
    private static Config longForm(Config config) {
        Config longForm = config;
        if (config.hasPath(SHORT_LOG) && config.getValue(SHORT_LOG).valueType() != ConfigValueType.OBJECT) {
            longForm = moved(config, SHORT_LOG, SHORT_LOG + ".output");
        }
        for (Map.Entry<String, String> renamed : SettingKeys.RENAMED.entrySet()) {
            longForm = longForm.hasPath(renamed.getKey())
                    ? moved(longForm, renamed.getKey(), renamed.getValue())
                    : longForm;
        }
        return longForm;
    }

    private static Config moved(Config config, String from, String to) {
        ConfigValue value = config.getValue(from);
        return config.withoutPath(from).withValue(to, value);
    }

    private void checkKeys(Config said) {
        List<String> known = new ArrayList<>(SettingKeys.ALL);
        said.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .filter(entry ->
                        !FOREIGN.contains(ConfigUtil.splitPath(entry.getKey()).get(0)))
                .filter(entry -> !known.contains(entry.getKey()))
                .forEach(entry -> problems.add(entry.getValue().origin().description() + ": " + entry.getKey()
                        + ": is not a known setting" + Suggestion.didYouMean(entry.getKey(), known)));
    }

    /** All setting keys and their environment variable names. */
    static final class SettingKeys {
        private static final List<String> GENERAL = List.of(
                "weir.profile",
                "weir.transport",
                "weir.node.name",
                "weir.node.data-dir",
                "weir.node.port-offset",
                "weir.node.document",
                "weir.node.document-mode",
                "weir.node.zone",
                "weir.node.role",
                "weir.node.max-lag",
                "weir.plugins.dir",
                "weir.usage.max-disk",
                "weir.dns.servers",
                "weir.dns.min-ttl",
                "weir.dns.max-ttl",
                "weir.dns.drop-after",
                "weir.admin.address",
                "weir.admin.port",
                "weir.admin.token-file",
                "weir.admin.hosts",
                "weir.admin.url",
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
                "weir.cluster.cores",
                "weir.cluster.replace-after",
                "weir.cluster.discovery.service",
                "weir.cluster.discovery.form-after",
                "weir.cluster.tls.certificate",
                "weir.cluster.tls.key",
                "weir.cluster.tls.trust",
                "weir.cluster.tls.allow-plaintext",
                "weir.cluster.secret-file",
                "weir.isolated",
                "weir.kubernetes.enabled",
                "weir.kubernetes.kubeconfig",
                "weir.kubernetes.service",
                "weir.kubernetes.address-pool",
                "weir.kubernetes.ingress-class",
                "weir.kubernetes.default-certificate",
                "weir.kubernetes.external-names",
                "weir.kubernetes.trusted",
                "weir.kubernetes.proxy-protocol",
                "weir.access-log.output",
                "weir.access-log.rotate",
                "weir.access-log.keep",
                "weir.access-log.format",
                "weir.access-log.fields",
                "weir.access-log.sample",
                "weir.access-log.sample-routes",
                "weir.access-log.filter.status",
                "weir.access-log.filter.slower-than",
                "weir.access-log.filter.routes",
                "weir.access-log.filter.exclude-routes",
                "weir.health.address",
                "weir.shutdown.delay",
                "weir.shutdown.grace");

        static final List<String> ALL = Stream.concat(GENERAL.stream(), OtlpSettingsReader.KEYS.stream())
                .toList();

        /** Earlier names of settings, which still work. */
        static final Map<String, String> RENAMED = Map.of("weir.access-log.to", "weir.access-log.output");

        private static final Map<String, String> BY_VARIABLE = Stream.concat(ALL.stream(), RENAMED.keySet().stream())
                .collect(Collectors.toMap(SettingKeys::variable, Function.identity()));

        private static final Set<String> OF_CLIENTS =
                Set.of("WEIR_SERVER", "WEIR_CONTEXT", "WEIR_TOKEN_FILE", "WEIR_CA_FILE", "WEIR_CERT_FILE");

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
                } else if (variable.startsWith("WEIR_") && !OF_CLIENTS.contains(variable)) {
                    Suggestion.nearest(variable, BY_VARIABLE.keySet())
                            .ifPresent(near -> problems.add("environment variable " + variable
                                    + ": is not a known setting; did you mean " + near + "?"));
                }
            });
            return settings;
        }
    }
}
