package io.weir.node.app;

import io.weir.config.parse.ConfigChecker;
import io.weir.config.parse.ConfigReader;
import io.weir.importers.Conversion;
import io.weir.importers.ImportOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code weir import FORMAT FILE}. */
@Command(
        name = "import",
        description = {
            "Converts another configuration. Prints the result to stdout, and a report to stderr.",
            "Exit status: 0 all was taken, 1 something was not possible, 2 error."
        },
        mixinStandardHelpOptions = true,
        exitCodeOnExecutionException = 2)
final class ImportCommand implements Callable<Integer> {
    /** Of each kind, in the short report. */
    private static final int MAX_LINES = 5;

    @Parameters(index = "0", paramLabel = "FORMAT", description = "openapi, nginx, kong, haproxy, litellm or prices.")
    private String format = "";

    @Parameters(index = "1", paramLabel = "FILE", description = "The file to convert.")
    private Path file = Path.of("");

    @Option(
            names = "--only-bad",
            description = "Leave the lines that were taken unchanged or are not needed out of the report.")
    private boolean onlyBad;

    @Option(names = "--full", description = "openapi: report each line, as for the other formats, and not a summary.")
    private boolean full;

    @Option(
            names = "--require-keys",
            description = "openapi: every operation requires an API key, in place of its security. For plans.")
    private boolean requiresKeys;

    @Option(
            names = "--env",
            description =
                    "Replace $${NAME} and $${NAME:-default} from the environment; litellm: also os.environ/NAME, except in keys of providers.")
    private boolean env;

    @Option(
            names = "--backend",
            paramLabel = "URL",
            description = "openapi: the backend, in place of the first server.")
    private String backend = "";

    @Option(names = "--issuer", paramLabel = "URL", description = "openapi: the issuer of bearer and OAuth 2 tokens.")
    private String issuer = "";

    @Option(names = "--audience", paramLabel = "TEXT", description = "openapi: the audience of these tokens.")
    private String audience = "";

    @Option(
            names = "--backend-checks-credentials",
            description = "openapi: forward requests without checking their credentials.")
    private boolean backendChecksCredentials;

    @Option(
            names = "--prices",
            paramLabel = "FILE",
            description = "litellm: the catalogue of LiteLLM or models.dev, for the prices of the models.")
    private @Nullable Path catalogue;

    @Option(
            names = "--provider",
            paramLabel = "NAME",
            split = ",",
            description = "prices: whose models are taken; default: openai, anthropic, gemini.")
    private List<String> providers = new ArrayList<>();

    @Option(
            names = "--model",
            paramLabel = "NAME",
            split = ",",
            description = "prices: only these models. A name may end in *.")
    private List<String> models = new ArrayList<>();

    private ImportOptions options(Conversion.Format known) throws IOException {
        if (known != Conversion.Format.LITELLM && catalogue != null) {
            throw new IOException("--prices is for the format litellm");
        }
        if (known != Conversion.Format.PRICES && !(providers.isEmpty() && models.isEmpty())) {
            throw new IOException("--provider and --model are for the format prices");
        }
        if (known != Conversion.Format.OPENAPI
                && (requiresKeys || backendChecksCredentials || !(backend + issuer + audience).isEmpty())) {
            throw new IOException(
                    "--backend, --issuer, --audience, --require-keys and --backend-checks-credentials are for the format openapi");
        }
        if (backendChecksCredentials && !(issuer + audience).isEmpty()) {
            throw new IOException(
                    "--backend-checks-credentials excludes --issuer and --audience (expected one way to check credentials)");
        }
        if (requiresKeys && (backendChecksCredentials || !(issuer + audience).isEmpty())) {
            throw new IOException(
                    "--require-keys excludes --issuer, --audience and --backend-checks-credentials (expected one way to check credentials)");
        }
        return new ImportOptions(
                env ? Optional.of(System.getenv()) : Optional.empty(),
                backend,
                issuer,
                audience,
                backendChecksCredentials,
                requiresKeys,
                new ImportOptions.Prices(Optional.ofNullable(catalogue), providers, models));
    }

    private static void print(String prefix, List<?> lines, boolean brief) {
        int shown = brief ? Math.min(MAX_LINES, lines.size()) : lines.size();
        lines.subList(0, shown).forEach(line -> System.err.println(prefix + line));
        if (shown < lines.size()) {
            System.err.println(prefix + "and " + (lines.size() - shown) + " more, which --only-bad lists");
        }
    }

    @Override
    public Integer call() {
        try {
            Conversion.Format known = Stream.of(Conversion.Format.values())
                    .filter(one -> one.name().equalsIgnoreCase(format))
                    .findFirst()
                    .orElseThrow(() -> new IOException("there is no format '" + format
                            + "' (expected openapi, nginx, kong, haproxy, litellm or prices)"));
            Conversion result = Conversion.of(known, file, options(known));
            System.out.writeBytes(result.yaml().getBytes(StandardCharsets.UTF_8));
            if (!result.advice().isEmpty()) {
                System.err.println(result.advice());
            }
            boolean brief = known == Conversion.Format.OPENAPI && !full && !onlyBad;
            print(
                    "",
                    brief
                            ? result.summary()
                            : result.report().stream()
                                    .filter(line -> !onlyBad || line.isBad())
                                    .toList(),
                    brief);
            ConfigChecker.Findings found = Main.CheckCommand.checkFiles(
                    Path.of(""),
                    ConfigReader.readTolerantly(result.yaml(), "weir.yaml").orThrow());
            print("the result: warning: ", found.warnings(), brief);
            List<String> mistakes = found.mistakes();
            print("the result: ", mistakes, brief);
            System.err.println(Stream.of(Conversion.Verdict.values())
                    .map(verdict -> result.count(verdict) + " " + verdict.text)
                    .collect(Collectors.joining(", ")));
            if (known != Conversion.Format.PRICES) {
                System.err.println(result.outcome(mistakes));
            }
            return result.count(Conversion.Verdict.NOT_POSSIBLE) == 0 && mistakes.isEmpty() ? 0 : 1;
        } catch (IOException | IllegalArgumentException e) {
            System.err.println("weir: " + e.getMessage());
            return 2;
        }
    }
}
