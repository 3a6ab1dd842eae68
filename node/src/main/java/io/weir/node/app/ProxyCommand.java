package io.weir.node.app;

import io.weir.cli.Arguments;
import io.weir.cli.Option;
import io.weir.cli.Syntax;
import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettingsReader;
import io.weir.config.formation.NodeSettingsReader.SettingSources;
import io.weir.config.formation.NodeSettingsReader.SettingsException;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.ParseResult;
import io.weir.node.configuration.ConfigControl;
import io.weir.node.secrets.ClusterSecret;
import io.weir.node.support.NodeEnvironment;
import io.weir.node.support.PrivateFiles;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** {@code weir proxy}: writes a configuration, and runs {@code weir node} with it. */
final class ProxyCommand implements Callable<Integer> {
    static final Syntax SYNTAX = new Syntax(
            "proxy",
            "BACKEND...",
            """
            Runs one node in front of these backends, with health checks, and prints its configuration.
            BACKEND: PORT, HOST:PORT, or a URL without a path.""",
            new Option(
                    "--host NAME...", "Serves this name over HTTPS, with a certificate by ACME. It can be repeated."),
            new Option("--listen HOST:PORT", "For HTTP. Default: 127.0.0.1:8080; with --host, 0.0.0.0:80."),
            new Option("--listen-tls HOST:PORT", "For HTTPS. Default: 0.0.0.0:443."),
            new Option("--health-path PATH", "Probes request this path. Default: they only connect."),
            new Option("--acme-directory URL", "The certificate authority. Default: Let's Encrypt."),
            new Option("--acme-trust FILE", "Verifies a private ACME server, in PEM."),
            new Option(
                    "--email ADDRESS",
                    "A contact for the authority. Let's Encrypt sends no warnings of expiry; weir status has them."),
            new Option("--print", "Only prints the configuration."),
            new Option("--set KEY=VALUE...", "One node setting, as for weir node."));

    private static final String LETS_ENCRYPT = "https://acme-v02.api.letsencrypt.org/directory";
    private static final int CALLED_WRONGLY = 2;

    private final List<String> backends;
    private final List<String> hosts;
    private final @Nullable String listen;
    private final @Nullable String listenTls;
    private final @Nullable String healthPath;
    private final @Nullable String directory;
    private final @Nullable Path trust;
    private final @Nullable String email;
    private final boolean printsOnly;
    private final List<String> sets;
    private final NodeEnvironment environment;

    ProxyCommand(Arguments given, NodeEnvironment environment) {
        backends = given.operands();
        hosts = given.list("host");
        listen = given.option("listen").orElse(null);
        listenTls = given.option("listen-tls").orElse(null);
        healthPath = given.option("health-path").orElse(null);
        directory = given.option("acme-directory").orElse(null);
        trust = given.path("acme-trust").orElse(null);
        email = given.option("email").orElse(null);
        printsOnly = given.has("print");
        sets = given.all("set");
        this.environment = environment;
    }

    @Override
    public Integer call() {
        try {
            List<String> arguments = prepare(System.out, System.err);
            return arguments.isEmpty() ? 0 : new NodeCommand(NodeCommand.SYNTAX.parse(arguments), environment).call();
        } catch (SettingsException e) {
            e.problems().forEach(System.err::println);
            return CALLED_WRONGLY;
        } catch (IllegalArgumentException e) {
            System.err.println("weir: " + e.getMessage());
            return CALLED_WRONGLY;
        } catch (IOException e) {
            System.err.println("weir: the node cannot start: " + e.getMessage());
            return 1;
        }
    }

    /** Prints and writes the configuration. Returns the arguments of {@code weir node}; none with {@code --print}. */
    List<String> prepare(PrintStream out, PrintStream notes) throws IOException, SettingsException {
        String text = configuration();
        out.print(text);
        if (printsOnly) {
            return List.of();
        }
        List<String> all = new ArrayList<>(sets);
        if (!environment.variables().containsKey("WEIR_NODE_DATA_DIR")) {
            all.add(0, "weir.node.data-dir=" + Path.of("weir-data", "proxy")); // apart from the data of weir node
        }
        NodeSettings settings =
                NodeSettingsReader.read(SettingSources.of(Optional.empty(), all, environment.variables()));
        Path file = write(settings.dataDir(), text);
        if (!hosts.isEmpty() && settings.cluster().secretFile().isEmpty()) {
            all.add("weir.cluster.secret-file=" + ClusterSecret.generate(settings.dataDir()));
        }
        List<String> arguments = new ArrayList<>(List.of(file.toString()));
        all.forEach(set -> arguments.addAll(List.of("--set", set)));
        notes.println("\nTo change this configuration, copy the file, and start with it: weir node "
                + String.join(" ", arguments));
        if (!hosts.isEmpty()) {
            notes.println("The certificate is ordered from " + (directory == null ? "Let's Encrypt" : directory)
                    + ". That accepts its terms of service"
                    + (directory == null ? ": https://letsencrypt.org/repository/" : ", which the log names first."));
        }
        return arguments;
    }

    private static void requireHost(String option, @Nullable String address) {
        if (address != null && address.matches(":?[0-9]+")) {
            throw new IllegalArgumentException(
                    "%1$s %2$s has no host (expected 127.0.0.1:%3$s for this machine, or 0.0.0.0:%3$s for all)"
                            .formatted(option, address, address.replace(":", "")));
        }
    }

    private String configuration() {
        if (hosts.isEmpty() && (listenTls != null || directory != null || trust != null || email != null)) {
            throw new IllegalArgumentException("the options for HTTPS have no effect (expected --host NAME)");
        }
        requireHost("--listen", listen);
        requireHost("--listen-tls", listenTls);
        for (String host : hosts) {
            if (host.matches("[\\d.]+|\\[?[\\p{XDigit}.]*:[\\p{XDigit}.]*:[\\p{XDigit}:.]*]?")) {
                throw new IllegalArgumentException("--host " + host
                        + ": Weir orders no certificates for IP addresses (expected a DNS name)."
                        + " Without --host, there is plain HTTP; weir cert local makes a local certificate");
            }
            if (directory == null
                    && (!host.contains(".") || host.matches("(?i).*\\.(?:localhost|local|test|internal)"))) {
                throw new IllegalArgumentException("--host " + host
                        + ": Let's Encrypt has no certificate for it (expected a public name, or --acme-directory)."
                        + " Without --host, there is plain HTTP; weir cert local makes a local certificate");
            }
        }
        String text = new ProxyConfiguration(
                        backends,
                        hosts,
                        Optional.ofNullable(listen),
                        Optional.ofNullable(listenTls).orElse("0.0.0.0:443"),
                        Optional.ofNullable(healthPath),
                        Optional.ofNullable(directory).orElse(LETS_ENCRYPT),
                        Optional.ofNullable(trust)
                                .map(path -> path.toAbsolutePath().toString()),
                        Optional.ofNullable(email))
                .text();
        List<ParseResult.Mistake> mistakes = ConfigReader.read(text, "proxy").mistakes();
        if (!mistakes.isEmpty()) {
            ParseResult.Mistake first = mistakes.getFirst();
            throw new IllegalArgumentException(
                    first.path() + " " + first.message() + " (expected " + first.expected() + ")");
        }
        return text;
    }

    /** Holds the data directory meanwhile, so that it does not change the file of a node that runs. */
    private static Path write(Path dataDir, String text) throws IOException {
        Path file = dataDir.resolve("proxy.yaml");
        if (Files.notExists(file) && ConfigControl.hasStoredRevision(dataDir)) {
            throw new IOException(
                    dataDir + " has the configuration of another node (expected another weir.node.data-dir)");
        }
        DataDirectory held = DataDirectory.open(dataDir);
        try (held) {
            PrivateFiles.replace(file, StandardCharsets.UTF_8.encode(text));
        }
        return file;
    }
}
