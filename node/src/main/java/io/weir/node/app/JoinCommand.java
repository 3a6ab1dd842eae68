package io.weir.node.app;

import io.weir.cli.Arguments;
import io.weir.cli.Option;
import io.weir.cli.PackageLayout;
import io.weir.cli.Syntax;
import io.weir.config.formation.InvitedSettings;
import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettingsReader;
import io.weir.config.formation.NodeSettingsReader.SettingSources;
import io.weir.config.formation.NodeSettingsReader.SettingsException;
import io.weir.config.parse.ValueParsers;
import io.weir.node.app.Main.BuildVersion;
import io.weir.node.invitations.Enrolment;
import io.weir.node.invitations.JoinException;
import io.weir.node.invitations.JoinToken;
import io.weir.node.support.NodeEnvironment;
import io.weir.protocol.text.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** {@code weir join}: uses a token of {@code weir invite}, and goes on as {@code weir node} or starts the package's service. */
final class JoinCommand implements Callable<Integer> {
    static final Syntax SYNTAX = new Syntax(
            "join",
            "[TOKEN]",
            """
            Makes this machine a node of the cluster that has issued the token, and runs that node.
            With the package, it starts the service instead. Afterwards, the node starts without a token.
            TOKEN: from weir invite. With -, it is read from standard input, where other users cannot see it.""",
            new Option("--token-file FILE", "Reads the token from this file."),
            new Option("--name NAME", "The node's name. Default: the host name."),
            new Option(
                    "--address HOST",
                    "Where the other nodes reach this one. Default: the address from which it reaches them."),
            new Option("--port PORT", "The first of its two ports for other nodes. Default: 7400."),
            new Option("--discard", "Moves the data of another cluster aside, once the token is accepted."),
            new Option("--dry-run", "Only asks the cluster whether this machine may join."),
            new Option("--no-start", "Joins, but does not run the node."),
            new Option("--config FILE", "Node settings, as for weir node."),
            new Option("--set KEY=VALUE...", "One node setting. The node keeps it for later starts."),
            new Option("--as-user", ""));

    static final int FAILED = 1;
    static final int CALLED_WRONGLY = 2;

    /** Only for the dry run of {@link ServiceJoin}. */
    static final int JOINED_ALREADY = 3;

    private static final int MAX_TOKEN_BYTES = 16 * 1024;

    private final @Nullable String argument;
    private final @Nullable Path tokenFile;
    private final @Nullable String name;
    private final @Nullable String address;
    private final @Nullable Integer port;
    private final boolean discard;
    private final boolean dryRun;
    private final boolean noStart;
    private final @Nullable Path config;
    private final List<String> sets;
    /** Set by {@link ServiceJoin}. */
    private final boolean asUser;

    private final NodeEnvironment environment;

    JoinCommand(Arguments given, NodeEnvironment environment) {
        argument = given.operands().isEmpty() ? null : given.operand(0);
        tokenFile = given.path("token-file").orElse(null);
        name = given.option("name").orElse(null);
        address = given.option("address").orElse(null);
        port = given.number("port").orElse(null);
        discard = given.has("discard");
        dryRun = given.has("dry-run");
        noStart = given.has("no-start");
        config = given.path("config").orElse(null);
        sets = given.all("set");
        asUser = given.has("as-user");
        this.environment = environment;
    }

    @Override
    public Integer call() {
        int status = join(System.in, System.err::println);
        return status != 0 || dryRun || noStart || service().isPresent()
                ? status
                : new NodeCommand(NodeCommand.SYNTAX.parse(settingOptions()), environment).call();
    }

    /** All but the run of the node. Returns the exit status. */
    int join(InputStream in, Consumer<String> notes) {
        try {
            if (name != null && ValueParsers.name(name).isEmpty()) {
                throw new IllegalArgumentException("--name is invalid (expected " + ValueParsers.NAME + ")");
            }
            JoinToken token = token(in);
            Optional<PackageLayout> service = service();
            if (service.isPresent()) {
                return new ServiceJoin(service.get(), token, options(), notes).run(dryRun, discard, !noStart);
            }
            return enrol(token, notes) || !(asUser && dryRun) ? 0 : JOINED_ALREADY;
        } catch (SettingsException e) {
            e.problems().forEach(notes);
            return CALLED_WRONGLY;
        } catch (IllegalArgumentException e) {
            notes.accept("weir: " + e.getMessage());
            return CALLED_WRONGLY;
        } catch (IOException e) {
            notes.accept("weir: this machine cannot join: " + e.getMessage() + ".");
            return FAILED;
        }
    }

    /** Empty if the operator has chosen other settings or another data directory than those of the package. */
    private Optional<PackageLayout> service() {
        boolean own = asUser
                || environment.variables().containsKey("WEIR_NODE_DATA_DIR")
                || sets.stream().anyMatch(set -> set.startsWith("weir.node.data-dir"));
        return PackageLayout.find()
                .filter(layout -> !own
                        && (config == null
                                || config.toAbsolutePath().normalize().equals(layout.settings())
                                        && Files.isWritable(config)));
    }

    private JoinToken token(InputStream in) throws IOException {
        if ((argument == null) == (tokenFile == null)) {
            throw new IllegalArgumentException(
                    "expected one of TOKEN, - and --token-file FILE. `weir invite` prints a token");
        }
        if (tokenFile != null) {
            return Enrolment.readToken("--token-file", tokenFile);
        }
        if (argument == null || argument.equals("-")) {
            return JoinToken.parse(SavedText.decode(in.readNBytes(MAX_TOKEN_BYTES)));
        }
        JoinToken token = JoinToken.parse(argument);
        if (token.reusable()) {
            throw new IllegalArgumentException("other users of this machine can see arguments, so a reusable token must"
                    + " come from --token-file FILE or from standard input");
        }
        return token;
    }

    /** Returns false if there was nothing to do. */
    private boolean enrol(JoinToken token, Consumer<String> notes) throws IOException, SettingsException {
        NodeSettings settings = settings(sets);
        if (name != null && !name.equals(settings.name()) && isNamedBySetting()) {
            throw new IllegalArgumentException(
                    "weir.node.name is " + settings.name() + ". Leave out --name, or remove the setting");
        }
        Enrolment.Options options = new Enrolment.Options(
                Optional.ofNullable(name),
                Optional.ofNullable(address),
                port == null ? OptionalInt.empty() : OptionalInt.of(port),
                discard,
                InvitedSettings.kept(sets));
        Enrolment enrolment = new Enrolment(settings, BuildVersion.text(), environment.clock(), notes);
        if (enrolment.hasJoinedWith(token)) {
            notes.accept("This machine has already joined with this token, as " + settings.name() + ".");
            return false;
        }
        if (dryRun) {
            enrolment.check(token, options);
            notes.accept("The cluster accepts this machine.");
        } else {
            DataDirectory held = hold(settings);
            try (held) {
                enrolment.join(token, options);
            }
        }
        return true;
    }

    private static DataDirectory hold(NodeSettings settings) throws IOException {
        Path dataDir = settings.dataDir();
        DataDirectory.requireOwner(dataDir);
        try {
            return DataDirectory.open(dataDir);
        } catch (IOException e) {
            String message = String.valueOf(e.getMessage());
            throw message.contains(" is in use by ")
                    ? new JoinException(message
                            + (settings.cluster().invited()
                                    ? ". Stop that node first."
                                    : ". If that node has the data to keep, run `weir invite` here instead. Otherwise stop it, or add --discard if it is the package's service.")
                            + " A second node on one machine needs --set weir.node.port-offset=1000")
                    : e;
        }
    }

    private NodeSettings settings(List<String> pairs) throws SettingsException {
        return NodeSettingsReader.readBeforeJoin(
                SettingSources.of(Optional.ofNullable(config), pairs, environment.variables()));
    }

    private boolean isNamedBySetting() {
        return NodeSettingsReader.isSet(
                SettingSources.of(Optional.ofNullable(config), sets, environment.variables()), "weir.node.name");
    }

    /** For {@code weir node}. */
    private List<String> settingOptions() {
        List<String> all = new ArrayList<>();
        if (config != null) {
            all.add("--config=" + config);
        }
        sets.forEach(set -> all.add("--set=" + set));
        return all;
    }

    /** For this command as another user. */
    private List<String> options() {
        List<String> all = new ArrayList<>();
        sets.forEach(set -> all.add("--set=" + set));
        Optional.ofNullable(name).ifPresent(value -> all.add("--name=" + value));
        Optional.ofNullable(address).ifPresent(value -> all.add("--address=" + value));
        Optional.ofNullable(port).ifPresent(value -> all.add("--port=" + value));
        if (discard) {
            all.add("--discard");
        }
        return all;
    }
}
