package io.weir.config.formation;

import io.weir.config.formation.NodeSettings.Profile;
import io.weir.config.model.EnumNames;
import io.weir.config.parse.ValueType;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The declaration of a node setting. The known keys, their environment variables, the tables of the reference and {@code weir help} are
 * made from these. A reader completes its declarations while its class is initialized, and they do not change afterwards.
 */
public final class Setting<T> {
    private final String key;
    private final ValueType<T> type;
    private final boolean list;
    private final Map<Profile, String> byProfile = new EnumMap<>(Profile.class);
    private String byDefault = "";
    private String defaultText = "";
    private String meaning = "";
    private String otelVariable = "";

    /** The settings of one reader, in the order of the reference. */
    static final class Group {
        private final String prefix;
        private final List<Setting<?>> all = new ArrayList<>();

        Group(String prefix) {
            this.prefix = prefix;
        }

        <T> Setting<T> value(String name, ValueType<T> type) {
            return add(new Setting<>(prefix + name, type, false));
        }

        /** @param type of an item */
        <T> Setting<T> list(String name, ValueType<T> type) {
            return add(new Setting<>(prefix + name, type, true));
        }

        private <T> Setting<T> add(Setting<T> setting) {
            all.add(setting);
            return setting;
        }

        List<Setting<?>> all() {
            return List.copyOf(all);
        }
    }

    private Setting(String key, ValueType<T> type, boolean list) {
        this.key = key;
        this.type = type;
        this.list = list;
    }

    /** @param text as an operator would write it */
    Setting<T> byDefault(String text) {
        byDefault = text;
        return this;
    }

    Setting<T> byDefault(Profile profile, String text) {
        byProfile.put(profile, text);
        return this;
    }

    /** @param markdown describes a default that the reader works out, or when the setting is required */
    Setting<T> otherwise(String markdown) {
        defaultText = markdown;
        return this;
    }

    /** @param markdown whole sentences, whose links are relative to the folder {@code docs} */
    Setting<T> about(String markdown) {
        meaning = markdown;
        return this;
    }

    /** Names OpenTelemetry's variable of the same meaning. */
    Setting<T> otel(String variable) {
        otelVariable = variable;
        return this;
    }

    public String key() {
        return key;
    }

    /** In Markdown, whose links are relative to the folder {@code docs}. */
    public String meaning() {
        return meaning + (otelVariable.isEmpty() ? "" : " OpenTelemetry's variable is `" + otelVariable + "`.");
    }

    /** In Markdown. */
    public String typeText() {
        return (list ? "list: " : "") + type.label();
    }

    /** In Markdown. */
    public String defaultText() {
        String usual = !defaultText.isEmpty() ? defaultText : byDefault.isEmpty() ? "none" : "`" + byDefault + "`";
        StringBuilder text = new StringBuilder(usual);
        byProfile.forEach(
                (profile, value) -> text.append("; `" + value + "` in the profile `" + EnumNames.of(profile) + "`"));
        return text.toString();
    }

    ValueType<T> type() {
        return type;
    }

    Optional<String> defaultIn(Profile profile) {
        String text = byProfile.getOrDefault(profile, byDefault);
        return text.isEmpty() ? Optional.empty() : Optional.of(text);
    }

    /** Empty if there is none. */
    String otelVariable() {
        return otelVariable;
    }

    /** {@code weir.node.data-dir} is {@code WEIR_NODE_DATA_DIR}: capitals, and underscores for dots and dashes. */
    static String variable(String key) {
        return key.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
    }
}
