package io.weir.config.formation;

import static io.weir.config.parse.FieldHelp.wrapped;

import io.weir.config.parse.FieldText;
import io.weir.config.parse.Suggestion;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** What {@code weir help} and the reference say about node settings. */
public final class SettingHelp {
    private SettingHelp() {}

    /** Whether the name is meant as that of a node setting or its variable, and not of a field of the configuration. */
    public static boolean isSetting(String name) {
        return name.startsWith("weir.") || name.startsWith("WEIR_");
    }

    /**
     * The setting with this key or variable, or all settings below a prefix such as {@code weir.admin}.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static List<Setting<?>> find(String name) {
        String named = SettingKeys.keyOf(name);
        String key = SettingKeys.RENAMED.getOrDefault(named, named);
        String prefix = key.endsWith(".") ? key : key + ".";
        List<Setting<?>> found = SettingKeys.SETTINGS.stream()
                .filter(setting -> setting.key().equals(key) || setting.key().startsWith(prefix))
                .toList();
        if (found.isEmpty()) {
            List<String> known = name.startsWith("WEIR_")
                    ? SettingKeys.ALL.stream().map(Setting::variable).toList()
                    : SettingKeys.ALL;
            throw new IllegalArgumentException(name + " is not a node setting" + Suggestion.didYouMean(name, known)
                    + " (\"weir help weir.\" lists all)");
        }
        return found;
    }

    public static String text(List<Setting<?>> settings) {
        return settings.stream().map(SettingHelp::text).collect(Collectors.joining("\n"));
    }

    private static String text(Setting<?> setting) {
        return setting.key() + "\n"
                + wrapped("  ", "Type: " + setting.typeText())
                + wrapped("  ", "Default: " + setting.defaultText())
                + wrapped("  ", "Variable: " + Setting.variable(setting.key()))
                + "\n"
                + wrapped("  ", FieldText.withPaths(setting.meaning()));
    }

    /** @param link turns a target in the folder {@code docs} into one for the page of the table */
    public static String markdown(List<Setting<?>> settings, UnaryOperator<String> link) {
        return FieldText.TABLE_HEAD.replaceFirst("field", "setting")
                + settings.stream()
                        .map(one -> FieldText.row(one.key(), one.typeText(), one.defaultText(), one.meaning(), link))
                        .collect(Collectors.joining());
    }
}
