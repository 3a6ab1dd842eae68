package io.weir.node.app;

import io.weir.cli.Arguments;
import io.weir.cli.Syntax;
import io.weir.config.parse.ConfigurationSchema;
import java.util.concurrent.Callable;

/** {@code weir schema}. */
final class SchemaCommand implements Callable<Integer> {
    static final Syntax SYNTAX =
            new Syntax("schema", "", "Prints the JSON Schema of the configuration, for editors.", PluginsOption.OPTION);

    private final PluginsOption plugins;

    SchemaCommand(Arguments given) {
        plugins = new PluginsOption(given);
    }

    @Override
    public Integer call() {
        if (!plugins.load()) {
            return 2;
        }
        System.out.print(ConfigurationSchema.text());
        return 0;
    }
}
