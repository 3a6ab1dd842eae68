package io.weir.config.formation;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import io.weir.config.formation.NodeSettings.Profile;
import io.weir.config.parse.ServerUrls;
import io.weir.config.parse.ValueParsers;
import io.weir.config.parse.ValueType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads individual settings. Records each problem with its file and line, and continues with a placeholder. */
final class SettingReader {
    private static final Pattern ITEM = Pattern.compile("([\"'])(.*?)\\1|[^,\\s][^,]*");

    private final Config config;
    private final Profile profile;
    private final List<String> problems;

    /** @param config what the operator has set */
    SettingReader(Config config, Profile profile, List<String> problems) {
        this.config = config;
        this.profile = profile;
        this.problems = problems;
    }

    boolean isSet(Setting<?> setting) {
        return config.hasPath(setting.key());
    }

    /** The value that the operator has set, if it is valid. */
    <T> Optional<T> find(Setting<T> setting) {
        return find(setting, setting.type());
    }

    /** @param type instead of the declared one */
    <T> Optional<T> find(Setting<T> setting, ValueType<T> type) {
        String key = setting.key();
        if (!config.hasPath(key)) {
            return Optional.empty();
        }
        ConfigValue value = config.getValue(key);
        boolean word = value.valueType() != ConfigValueType.OBJECT && value.valueType() != ConfigValueType.LIST;
        Optional<T> parsed = word ? type.apply(String.valueOf(value.unwrapped()).strip()) : Optional.empty();
        if (parsed.isEmpty()) {
            invalid(value, key, "is " + (word ? "\"" + value.unwrapped() + "\"" : "not a single value"), type);
        }
        return parsed;
    }

    /** A setting with a default, which also stands in for an invalid value. */
    <T> T get(Setting<T> setting) {
        return get(setting, setting.type());
    }

    /** @param type instead of the declared one */
    <T> T get(Setting<T> setting, ValueType<T> type) {
        return find(setting, type)
                .or(() -> setting.defaultIn(profile).flatMap(type))
                .orElseThrow(() -> new IllegalStateException(setting.key() + " has no valid default"));
    }

    /** A setting that has a default in some profiles only. */
    <T> T required(Setting<T> setting, T standIn) {
        if (setting.defaultIn(profile).isPresent()) {
            return get(setting);
        }
        if (!isSet(setting)) {
            problem(setting, "is missing (expected " + setting.type().expected() + ")");
        }
        return find(setting).orElse(standIn);
    }

    /** A list or a comma-separated string. */
    <T> List<T> list(Setting<T> setting) {
        if (!isSet(setting)) {
            return List.of();
        }
        ConfigValue value = config.getValue(setting.key());
        List<String> words = new ArrayList<>();
        if (value.unwrapped() instanceof List<?> items) {
            items.forEach(item -> words.add(String.valueOf(item)));
        } else {
            words.addAll(split(String.valueOf(value.unwrapped()).strip()));
        }
        List<T> parsed = new ArrayList<>();
        for (String word : words) {
            if (!word.isBlank()) {
                Optional<T> item = setting.type().apply(word.strip());
                item.ifPresent(parsed::add);
                if (item.isEmpty()) {
                    invalid(value, setting.key(), "has \"" + word.strip() + "\"", setting.type());
                }
            }
        }
        return parsed;
    }

    /** Of several items with one name, the last one wins. */
    <V> Map<String, V> map(Setting<Map.Entry<String, V>> setting) {
        Map<String, V> all = new HashMap<>();
        for (Map.Entry<String, V> item : list(setting)) {
            all.put(item.getKey(), item.getValue());
        }
        return all;
    }

    /** Splits {@code a, b}, {@code [a, b]} and {@code ["a", "b"]}. The brackets of {@code [::1]:7400} stay. */
    private static List<String> split(String text) {
        boolean bracketed =
                text.startsWith("[") && text.endsWith("]") && !ValueParsers.isV6(text.substring(1, text.indexOf(']')));
        if (!bracketed) {
            return List.of(text.split(","));
        }
        return ITEM.matcher(text.substring(1, text.length() - 1))
                .results()
                .map(item -> item.group(item.group(2) == null ? 0 : 2))
                .toList();
    }

    /** Names where the setting was set, if it was. */
    void problem(Setting<?> setting, String message) {
        String origin = isSet(setting) ? config.getValue(setting.key()).origin().description() + ": " : "";
        problem(origin + setting.key(), message);
    }

    void problem(String place, String message) {
        problems.add(place + ": " + message);
    }

    private void invalid(ConfigValue value, String key, String message, ValueType<?> type) {
        problem(
                value.origin().description() + ": " + key,
                ServerUrls.redactUserInfo(message) + " (expected " + type.expected() + ")");
    }
}
