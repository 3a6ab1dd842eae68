package io.weir.node.app;

import io.weir.config.change.ChangeEffects;
import io.weir.config.change.PlanChanges;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.ParseResult;
import io.weir.config.parse.PartFiles;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.BiFunction;

/** {@code weir check FILE --against OLD}. */
final class ChangeCheck {
    private ChangeCheck() {}

    /** @return the exit status: 1 for new access that is not wanted, 2 if the old file cannot be used */
    static int run(
            List<Path> old,
            BiFunction<String, Path, String> fill,
            GatewayConfig next,
            boolean noNewAccess,
            PrintStream out) {
        ParseResult before;
        try {
            before = PartFiles.read(old, fill).parse(ConfigReader::readTolerantly);
        } catch (IllegalArgumentException | IOException e) {
            out.println(e.getMessage());
            return 2;
        }
        if (before.document().isEmpty()) {
            before.mistakes().forEach(out::println);
            return 2;
        }
        ChangeEffects effects = ChangeEffects.between(before.document().get(), next, false, _ -> false, Instant.now());
        effects.newAccess().forEach(gain -> out.println("new access to " + gain.text()));
        effects.lostCounts().forEach(line -> out.println("warning: " + line));
        PlanChanges.warnings(before.document().get(), next).forEach(line -> out.println("warning: " + line));
        if (effects.newAccess().isEmpty()) {
            out.println("Nobody gains access.");
        }
        return noNewAccess && !effects.newAccess().isEmpty() ? 1 : 0;
    }
}
