package io.weir.node.app;

import io.weir.cli.Arguments;
import io.weir.cli.Option;
import io.weir.cli.Syntax;
import io.weir.config.parse.ConfigChecker;
import io.weir.config.parse.ConfigReader;
import io.weir.importers.Conversion;
import io.weir.importers.ImportOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code weir import FORMAT FILE}. */
final class ImportCommand implements Callable<Integer> {
    static final Syntax SYNTAX = new Syntax(
            "import",
            "FORMAT FILE",
            """
            Converts another configuration. Prints the result to stdout, and a report to stderr.
            Exit status: 0 all was taken, 1 something was not possible, 2 error.
            FORMAT: openapi, nginx, kong, haproxy, litellm or prices.
            FILE: the file to convert.""",
            new Option("--only-bad", "Leave the lines that were taken unchanged or are not needed out of the report."),
            new Option("--full", "openapi: report each line, as for the other formats, and not a summary."),
            new Option(
                    "--require-keys",
                    "openapi: every operation requires an API key, in place of its security. For plans."),
            new Option(
                    "--env",
                    "Replace ${NAME} and ${NAME:-default} from the environment; litellm: also os.environ/NAME, except in keys of providers."),
            new Option("--backend URL", "openapi: the backend, in place of the first server."),
            new Option("--issuer URL", "openapi: the issuer of bearer and OAuth 2 tokens."),
            new Option("--audience TEXT", "openapi: the audience of these tokens."),
            new Option("--backend-checks-credentials", "openapi: forward requests without checking their credentials."),
            new Option(
                    "--prices FILE", "litellm: the catalogue of LiteLLM or models.dev, for the prices of the models."),
            new Option("--provider NAME...", "prices: whose models are taken; default: openai, anthropic, gemini."),
            new Option("--model NAME...", "prices: only these models. A name may end in *."));

    /** Of each kind, in the short report. */
    private static final int MAX_LINES = 5;

    private final String format;
    private final Path file;
    private final boolean onlyBad;
    private final boolean full;
    private final boolean requiresKeys;
    private final boolean env;
    private final String backend;
    private final String issuer;
    private final String audience;
    private final boolean backendChecksCredentials;
    private final @Nullable Path catalogue;
    private final List<String> providers;
    private final List<String> models;

    ImportCommand(Arguments given) {
        format = given.operand(0);
        file = Path.of(given.operand(1));
        onlyBad = given.has("only-bad");
        full = given.has("full");
        requiresKeys = given.has("require-keys");
        env = given.has("env");
        backend = given.option("backend").orElse("");
        issuer = given.option("issuer").orElse("");
        audience = given.option("audience").orElse("");
        backendChecksCredentials = given.has("backend-checks-credentials");
        catalogue = given.path("prices").orElse(null);
        providers = given.list("provider");
        models = given.list("model");
    }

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
            ConfigChecker.Findings found = CheckCommand.checkFiles(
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
