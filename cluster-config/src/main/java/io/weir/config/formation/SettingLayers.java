package io.weir.config.formation;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.ConfigValueType;
import io.weir.config.formation.NodeSettingsReader.SettingSources;
import io.weir.config.parse.NamedFiles;
import io.weir.config.parse.Suggestion;
import io.weir.protocol.http.value.Utf8;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Merges the sources of settings and reports unknown keys. */
final class SettingLayers {
    /** Sections that are not Weir's own, but are passed on. */
    private static final Set<String> FOREIGN = Set.of("pekko");

    private static final String SHORT_LOG = "weir.access-log";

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
        return checked(said);
    }

    /** Resolves substitutions, and reports unknown keys. */
    Config checked(Config said) {
        try {
            Config resolved = said.resolve();
            checkKeys(resolved);
            return resolved;
        } catch (ConfigException e) {
            problems.add(String.valueOf(e.getMessage()));
            return ConfigFactory.empty();
        }
    }

    Config file(Path path) {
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
            String origin = "environment variable " + Setting.variable(setting.getKey());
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
        List<String> known = SettingKeys.ALL;
        said.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .filter(entry ->
                        !FOREIGN.contains(ConfigUtil.splitPath(entry.getKey()).getFirst()))
                .filter(entry -> !known.contains(entry.getKey()))
                .forEach(entry -> problems.add(entry.getValue().origin().description() + ": " + entry.getKey()
                        + ": is not a known setting" + Suggestion.didYouMean(entry.getKey(), known)));
    }
}
