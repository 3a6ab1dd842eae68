package io.weir.node.app;

import io.weir.cli.Arguments;
import io.weir.cli.Option;
import io.weir.cli.Syntax;
import io.weir.config.formation.Setting;
import io.weir.config.formation.SettingHelp;
import io.weir.config.parse.Field;
import io.weir.config.parse.FieldHelp;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;

/** {@code weir help FIELD}. */
final class HelpCommand implements Callable<Integer> {
    static final Syntax SYNTAX = new Syntax(
            "help",
            "FIELD",
            """
            Explains a field of the configuration or a node setting: its type, its default, its meaning and the fields below it.
            FIELD: a path such as routes, upstreams.retry.attempts or rate-limit.burst; or a setting such as weir.admin.""",
            new Option("--markdown", "Print all fields below it as a table."),
            PluginsOption.OPTION);

    private final String path;
    private final boolean markdown;
    private final PluginsOption plugins;

    HelpCommand(Arguments given) {
        path = given.operand(0);
        markdown = given.has("markdown");
        plugins = new PluginsOption(given);
    }

    @Override
    public Integer call() {
        if (!plugins.load()) {
            return 2;
        }
        try {
            System.out.print(SettingHelp.isSetting(path) ? ofSettings() : ofField());
            return 0;
        } catch (IllegalArgumentException e) {
            System.err.println("weir: " + e.getMessage());
            return 2;
        }
    }

    private String ofField() {
        Field field = FieldHelp.find(Field.root(), path);
        return markdown ? FieldHelp.markdown(field) : FieldHelp.text(field);
    }

    private String ofSettings() {
        List<Setting<?>> settings = SettingHelp.find(path);
        return markdown ? SettingHelp.markdown(settings, UnaryOperator.identity()) : SettingHelp.text(settings);
    }
}
