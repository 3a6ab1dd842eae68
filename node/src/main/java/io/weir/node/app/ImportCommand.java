package io.weir.node.app;

import io.weir.cli.EnvironmentText;
import io.weir.config.convert.Conversion;
import io.weir.config.parse.ConfigReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code weir import FORMAT FILE}. */
@Command(
        name = "import",
        description = {
            "Converts another configuration. Prints the result to stdout, and a report on each line to stderr.",
            "Exit status: 0 all was taken, 1 something was not possible, 2 error."
        },
        mixinStandardHelpOptions = true,
        exitCodeOnExecutionException = 2)
final class ImportCommand implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "FORMAT", description = "openapi, nginx, kong or haproxy.")
    private String format = "";

    @Parameters(index = "1", paramLabel = "FILE", description = "The file to convert.")
    private Path file = Path.of("");

    @Option(
            names = "--only-bad",
            description = "Leave the lines that were taken unchanged or are not needed out of the report.")
    private boolean onlyBad;

    @Option(names = "--env", description = "Replace $${NAME} and $${NAME:-default} from the environment.")
    private boolean env;

    @Override
    public Integer call() {
        try {
            Conversion.Format known = Stream.of(Conversion.Format.values())
                    .filter(one -> one.name().equalsIgnoreCase(format))
                    .findFirst()
                    .orElseThrow(() -> new IOException(
                            "there is no format '" + format + "' (expected openapi, nginx, kong or haproxy)"));
            Conversion result = env
                    ? Conversion.of(known, file, new EnvironmentText(System.getenv())::fillKnown)
                    : Conversion.of(known, file);
            System.out.writeBytes(result.yaml().getBytes(StandardCharsets.UTF_8));
            result.report().stream()
                    .filter(line -> !onlyBad
                            || line.verdict() == Conversion.Verdict.DIFFERENT
                            || line.verdict() == Conversion.Verdict.NOT_POSSIBLE)
                    .forEach(System.err::println);
            List<String> mistakes = Main.CheckCommand.checkFiles(
                            Path.of(""),
                            ConfigReader.read(result.yaml(), "weir.yaml").orThrow())
                    .mistakes();
            mistakes.forEach(mistake -> System.err.println("the result: " + mistake));
            System.err.println(Stream.of(Conversion.Verdict.values())
                    .map(verdict -> result.count(verdict) + " " + verdict.text)
                    .collect(Collectors.joining(", ")));
            System.err.println(result.outcome(mistakes));
            return result.count(Conversion.Verdict.NOT_POSSIBLE) == 0 && mistakes.isEmpty() ? 0 : 1;
        } catch (IOException | IllegalArgumentException e) {
            System.err.println("weir: " + e.getMessage());
            return 2;
        }
    }
}
