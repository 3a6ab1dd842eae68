package io.weir.node.app;

import io.weir.config.model.GatewayDocument;
import io.weir.config.parse.Check;
import io.weir.policy.api.DocumentFiles;
import io.weir.policy.api.PolicyModule;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code weir check FILE}. */
@Command(
        name = "check",
        description = "Validates a configuration file and prints all errors, one per line.",
        mixinStandardHelpOptions = true)
final class CheckCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", description = "The configuration file, YAML or JSON.")
    private Path file = Path.of("weir.yaml");

    private Check.Findings contracts(GatewayDocument document) {
        Path folder = file.toAbsolutePath().getParent();
        DocumentFiles files = new DocumentFiles(folder == null ? Path.of("") : folder);
        List<String> mistakes = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        for (PolicyModule module : PolicyModule.all()) {
            Check.Findings found = module.checkFiles(document, files);
            mistakes.addAll(found.mistakes());
            warnings.addAll(found.warnings());
        }
        return new Check.Findings(mistakes, warnings);
    }

    @Override
    public Integer call() {
        return Check.run(file, System.out, this::contracts);
    }
}
