package io.weir.node.app;

import io.weir.cli.Arguments;
import io.weir.cli.Option;
import io.weir.node.plugins.Plugins;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** For commands that read policies without a node. */
final class PluginsOption {
    static final Option OPTION =
            new Option("--plugins DIR", "The folder with the jars of plugins. Default: WEIR_PLUGINS_DIR.");

    private final Optional<Path> folder;

    PluginsOption(Arguments given) {
        folder = given.path("plugins")
                .or(() -> Optional.ofNullable(System.getenv("WEIR_PLUGINS_DIR"))
                        .filter(name -> !name.isEmpty())
                        .map(Path::of));
    }

    /** False after it has printed an error. */
    boolean load() {
        try {
            if (folder.isPresent()) {
                Plugins.load(folder.get());
            }
            return true;
        } catch (IOException e) {
            System.err.println("weir: " + e.getMessage());
            return false;
        }
    }
}
