package io.weir.config.formation;

import io.weir.config.parse.Suggestion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The settings of all readers, by key and by environment variable. */
final class SettingKeys {
    static final List<Setting<?>> SETTINGS = settings();
    static final List<String> ALL = SETTINGS.stream().map(Setting::key).toList();

    /** Earlier names of settings, which still work. */
    static final Map<String, String> RENAMED = Map.of("weir.access-log.to", "weir.access-log.output");

    private static final Map<String, String> BY_VARIABLE = byVariable();

    private static final Set<String> OF_CLIENTS =
            Set.of("WEIR_SERVER", "WEIR_CONTEXT", "WEIR_TOKEN_FILE", "WEIR_CA_FILE", "WEIR_CERT_FILE");

    private SettingKeys() {}

    private static List<Setting<?>> settings() {
        List<Setting<?>> all = new ArrayList<>();
        for (Setting.Group group : List.of(
                NodeSettingsReader.SETTINGS,
                ClusterSettingsReader.SETTINGS,
                AdminSettingsReader.SETTINGS,
                KubernetesSettingsReader.SETTINGS,
                AccessLogSettingsReader.SETTINGS,
                OtlpSettingsReader.SETTINGS)) {
            all.addAll(group.all());
        }
        return List.copyOf(all);
    }

    private static Map<String, String> byVariable() {
        Map<String, String> keys = new HashMap<>();
        for (String key : ALL) {
            keys.put(Setting.variable(key), key);
        }
        for (Map.Entry<String, String> renamed : RENAMED.entrySet()) {
            keys.put(Setting.variable(renamed.getKey()), renamed.getValue());
        }
        return Map.copyOf(keys);
    }

    /** The key of the setting that has this variable; any other text is returned as it is. */
    static String keyOf(String variable) {
        return BY_VARIABLE.getOrDefault(variable, variable);
    }

    /**
     * Extracts settings from the environment and reports likely typos. Other {@code WEIR_} variables are ignored:
     * Kubernetes defines some for a service named weir, and launchers have their own.
     */
    static Map<String, String> fromEnvironment(Map<String, String> environment, List<String> problems) {
        Map<String, String> settings = new TreeMap<>();
        environment.forEach((variable, value) -> {
            String key = BY_VARIABLE.get(variable);
            if (key != null) {
                settings.put(key, value);
            } else if (variable.startsWith("WEIR_") && !OF_CLIENTS.contains(variable)) {
                Suggestion.nearest(variable, BY_VARIABLE.keySet())
                        .ifPresent(near -> problems.add("environment variable " + variable
                                + ": is not a known setting; did you mean " + near + "?"));
            }
        });
        return settings;
    }
}
