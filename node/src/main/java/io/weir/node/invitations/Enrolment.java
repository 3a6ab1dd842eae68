package io.weir.node.invitations;

import io.weir.config.formation.NodeSettings;
import io.weir.config.model.EnumNames;
import io.weir.config.model.HostPort;
import io.weir.config.parse.NamedFiles;
import io.weir.config.parse.ValueParsers;
import io.weir.node.certificates.PemText;
import io.weir.node.cluster.Release;
import io.weir.node.configuration.ConfigControl;
import io.weir.node.invitations.InvitedFiles.ApplicantKey;
import io.weir.node.invitations.JoinMessages.Grant;
import io.weir.node.invitations.JoinMessages.Reply;
import io.weir.node.invitations.JoinMessages.Request;
import io.weir.node.invitations.decide.Admission;
import io.weir.node.invitations.decide.Admission.Rejection;
import io.weir.node.invitations.decide.Applicant;
import io.weir.node.log.FileDisk;
import io.weir.node.membership.ClusterTls;
import io.weir.node.membership.KnownCores;
import io.weir.node.membership.RevokedNodes;
import io.weir.node.secrets.ClusterSecret;
import io.weir.node.state.TlsContexts;
import io.weir.node.support.PrivateFiles;
import io.weir.node.x509.decide.CertificateRules;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The side of the machine that joins: it gets its certificate, and writes its {@link InvitedFiles}. The caller holds the data directory,
 * except for the methods that only ask. Blocks.
 */
public final class Enrolment {
    /** Stands for the id in the data of a node that has never had another member. */
    private static final String UNKNOWN_CLUSTER = "unknown";

    private static final String DISCARDED = "discarded-";

    /** The operator's settings that a node cannot have beside an invitation. */
    private static final Set<String> MANUAL = Set.of(
            "weir.cluster.seeds",
            "weir.cluster.discovery.service",
            "weir.cluster.tls.certificate",
            "weir.cluster.tls.key",
            "weir.cluster.tls.trust");

    private final NodeSettings settings;
    private final String version;
    private final InstantSource clock;
    private final Consumer<String> notes;
    private final InvitedFiles files;

    /**
     * The options of {@code weir join}.
     *
     * @param kept settings that the node keeps for its later starts, by key
     */
    public record Options(
            Optional<String> name,
            Optional<String> address,
            OptionalInt port,
            boolean discard,
            Map<String, String> kept) {
        public static final Options NONE =
                new Options(Optional.empty(), Optional.empty(), OptionalInt.empty(), false, Map.of());
    }

    /** @param notes gets sentences for the operator */
    public Enrolment(NodeSettings settings, String version, InstantSource clock, Consumer<String> notes) {
        this.settings = settings;
        this.version = version;
        this.clock = clock;
        this.notes = notes;
        files = InvitedFiles.in(settings.dataDir());
    }

    /** Whether {@link #beforeStart} has anything to do. */
    public static boolean concerns(NodeSettings settings) {
        return settings.cluster().invited()
                || settings.cluster().joinTokenFile().isPresent()
                || InvitedFiles.in(settings.dataDir()).isJoining();
    }

    public static JoinToken readToken(String option, Path file) throws IOException {
        if (file.toString().contains(JoinToken.PREFIX)) {
            throw new JoinException(option + " is a token (expected the name of a file that has it)");
        }
        String text = NamedFiles.text(option, file);
        try {
            return JoinToken.parse(text);
        } catch (JoinException e) {
            throw new JoinException(option + ": " + file + ": " + e.getMessage(), e);
        }
    }

    /** Joins with the node's token file if it has to, and follows a change of its address. Read the settings again afterwards. */
    public void beforeStart() throws IOException {
        Optional<Path> tokenFile = settings.cluster().joinTokenFile();
        if (settings.cluster().invited()) {
            followAddress();
        }
        Optional<String> problem = certificateProblem();
        if (problem.isEmpty()) {
            tokenFile.ifPresent(this::followAuthority);
            return;
        }
        if (tokenFile.isPresent()) {
            join(readToken("weir.cluster.join-token-file", tokenFile.get()), Options.NONE);
        } else if (settings.cluster().invited()) {
            throw new JoinException(unusable(problem.get()));
        } else if (localCluster().isEmpty()) {
            throw new JoinException("`weir join` was interrupted, and this node would found a cluster of its own."
                    + " Repeat that command. To run the node alone, delete "
                    + files.layer().folder());
        }
    }

    /** @param problem completes "its certificate ..." */
    static String unusable(String problem) {
        return "its certificate " + problem
                + ". Run `weir join` with a new token of `weir invite`; the node keeps its data";
    }

    /** A node that has missed a rotation needs the token that it has got since. One with an older token goes on. */
    private void followAuthority(Path tokenFile) {
        try {
            JoinToken token = readToken("weir.cluster.join-token-file", tokenFile);
            if (!files.invitation().equals(token.id())
                    && files.trust().stream().map(JoinTexts::fingerprint).noneMatch(token.authority()::equals)) {
                join(token, Options.NONE);
            }
        } catch (IOException e) {
            notes.accept("The node starts with the certificate that it has, and without its token: " + e.getMessage());
        }
    }

    private void followAddress() throws IOException {
        Map<String, String> layer = files.layer().read();
        String host = settings.cluster().address().host();
        Optional<String> next =
                host.equals(layer.get("weir.cluster.address")) ? NodeAddress.successorOf(host) : Optional.empty();
        if (next.isPresent()) {
            notes.accept("This machine no longer has the address " + host + ", so the node uses " + next.get() + ".");
            layer.put("weir.cluster.address", next.get());
            files.writeSettings(layer);
        }
    }

    /** Completes "its certificate ...", unless the node has one that it can use. */
    private Optional<String> certificateProblem() throws IOException {
        Optional<PemText> own = files.credential().filter(_ -> files.layer().exists());
        if (own.isEmpty()) {
            return Optional.of("is missing or damaged (" + files.layer().tls().certificate() + ")");
        }
        X509Certificate leaf = own.get().certificates().getFirst();
        // One that is not valid yet shows a wrong clock, which a new certificate would not mend.
        return leaf.getNotAfter().toInstant().isBefore(clock.instant())
                ? Optional.of("has expired at " + leaf.getNotAfter().toInstant())
                : RevokedNodes.read(settings.dataDir()).reason(leaf);
    }

    /** Whether the node has joined with this token, and has a certificate that it can use. */
    public boolean hasJoinedWith(JoinToken token) throws IOException {
        return files.invitation().equals(token.id()) && certificateProblem().isEmpty();
    }

    /** Asks the cluster whether {@link #join} would succeed, apart from this machine's ports. It changes nothing here. */
    public void check(JoinToken token, Options options) throws IOException {
        dryRun(token, options, false);
    }

    /** Uses the token. All that can be checked is checked before its use is counted, and after a later failure it can be repeated. */
    public void join(JoinToken token, Options options) throws IOException {
        if (dryRun(token, options, true)) {
            notes.accept("The former data is now in " + discard() + ".");
        }
        try (JoinClient.Connection member = connect(token)) {
            NodeAddress address = address(options, member);
            ApplicantKey key = files.applicantKey();
            Applicant self = applicant(options, address, key);
            files.beginJoin(key);
            Reply reply = member.send(new Request(self, key.proofFor(token), false, false))
                    .orElseThrow(() ->
                            new JoinException(member.member() + " has closed the connection. Repeat the command"));
            if (reply.rejection() != null) {
                throw new JoinException(reply.rejection().message());
            }
            store(Objects.requireNonNull(reply.grant()), token, self, address, key, options);
            notes.accept("This machine has joined as " + self.name() + ", at " + address.clusterAddress() + ".");
        }
    }

    /** Returns whether the data of another cluster has to be discarded. */
    private boolean dryRun(JoinToken token, Options options, boolean listens) throws IOException {
        requireNoManualSettings();
        Reply reply;
        try (JoinClient.Connection member = connect(token)) {
            NodeAddress address = address(options, member);
            ApplicantKey key = files.applicantKey();
            Request request = new Request(applicant(options, address, key), key.proofFor(token), true, listens);
            Closeable ports = listens ? address.listen() : () -> {};
            try (ports) {
                reply = member.send(request).orElseThrow(() -> unknown(token, member.member()));
            }
        }
        Rejection rejection = reply.rejection();
        if (rejection != null && !(options.discard && rejection.problem().equals(Admission.OTHER_CLUSTER))) {
            throw new JoinException(rejection.message());
        }
        requireReachable(Objects.requireNonNull(reply.address()));
        return rejection != null;
    }

    private void requireNoManualSettings() throws JoinException {
        List<String> manual = settings.cluster().given().stream()
                .filter(key -> MANUAL.contains(key) && !settings.cluster().invited())
                .sorted()
                .toList();
        boolean otherProfile = settings.cluster().given().contains("weir.profile")
                && settings.profile() != NodeSettings.Profile.STATIC;
        if (otherProfile || !manual.isEmpty()) {
            throw new JoinException("the node has its own settings for a cluster: "
                    + (otherProfile ? "weir.profile" : String.join(", ", manual))
                    + ". Remove them, and the invitation supplies them");
        }
    }

    private JoinClient.Connection connect(JoinToken token) throws IOException {
        try {
            return new JoinClient(token.keys(), token.authority(), Set.of(token.sharedName()), clock)
                    .connect(token.addresses());
        } catch (GeneralSecurityException e) {
            throw new IOException("this Java runtime cannot use the token: " + e.getMessage(), e);
        }
    }

    private JoinException unknown(JoinToken token, HostPort member) {
        return new JoinException((token.expires().isBefore(clock.instant())
                        ? "the token has expired at " + token.expires()
                        : member + " has closed the connection, as it does if the token has been deleted")
                + ". Run `weir invite` on a member for a new one");
    }

    private NodeAddress address(Options options, JoinClient.Connection member) throws IOException {
        Optional<String> host = options.address.isPresent()
                ? Optional.of(NodeAddress.checked(options.address.get()))
                : Optional.empty();
        return NodeAddress.choose(settings, host, options.port, () -> NodeAddress.text(member.localAddress()));
    }

    private Applicant applicant(Options options, NodeAddress address, ApplicantKey key) throws IOException {
        Optional<Path> secretFile = settings.cluster().secretFile();
        return new Applicant(
                options.name.orElse(settings.name()),
                address.host(),
                address.port(),
                address.peerPort(),
                key.publicKey(),
                Release.own().number(),
                version,
                clock.millis(),
                localCluster(),
                secretFile.isPresent() ? ClusterSecret.inFile(secretFile.get()).ids() : List.of(),
                EnumNames.of(settings.role()).equals(files.layer().read().get("weir.node.role"))
                        ? "auto"
                        : EnumNames.of(settings.role()),
                settings.region());
    }

    /** The id of the cluster whose data the directory has; empty if it has none. */
    private String localCluster() throws IOException {
        Path dataDir = settings.dataDir();
        if (!new FileDisk(dataDir).exists()
                && !ConfigControl.hasStoredRevision(dataDir)
                && !files.layer().exists()) {
            return "";
        }
        String known = files.layer().exists() ? files.cluster() : "";
        known = known.isEmpty() ? KnownCores.read(dataDir).cluster() : known;
        return known.isEmpty() ? UNKNOWN_CLUSTER : known;
    }

    private static void requireReachable(String seed) throws JoinException {
        HostPort address = ValueParsers.hostPort(seed).orElseThrow();
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.host(), address.port()), (int) JoinClient.CONNECT.toMillis());
        } catch (IOException e) {
            throw new JoinException(JoinClient.unreachable(address, e), e);
        }
    }

    private void store(
            Grant grant, JoinToken token, Applicant self, NodeAddress address, ApplicantKey key, Options options)
            throws IOException {
        if (settings.cluster().secretFile().isEmpty()) {
            PrivateFiles.replace(
                    ClusterSecret.generatedFile(settings.dataDir()), StandardCharsets.US_ASCII.encode(grant.secret()));
        }
        files.writeTrust(grant.trust());
        files.writeCredential(grant.certificate() + key.privatePem());
        files.writePeers(token.addresses());
        Map<String, String> layer = new HashMap<>(files.layer().read());
        layer.remove("weir.node.role");
        layer.putAll(grant.settings());
        layer.putAll(options.kept);
        layer.putAll(address.settings(settings.portOffset()));
        layer.put("weir.node.name", self.name());
        layer.put("weir.cluster.seeds", String.join(",", grant.seeds()));
        // A node that joins again has settings already, and counts as joined with this token only when they are new.
        files.writeJoined(grant.cluster(), "");
        files.writeSettings(layer);
        files.writeJoined(grant.cluster(), token.id());
        files.endJoin();
    }

    /** Moves all data into a folder of the directory. What the settings name stays. */
    private Path discard() throws IOException {
        Path dataDir = settings.dataDir().toAbsolutePath().normalize();
        Path aside = dataDir.resolve(DISCARDED
                + clock.instant().truncatedTo(ChronoUnit.SECONDS).toString().replace(":", ""));
        List<Path> named = Stream.of(
                        settings.document(),
                        settings.pluginsDir(),
                        settings.cluster().secretFile(),
                        settings.cluster().joinTokenFile())
                .flatMap(Optional::stream)
                .map(path -> path.toAbsolutePath().normalize())
                .toList();
        List<Path> entries;
        try (Stream<Path> all = Files.list(dataDir)) {
            entries = all.filter(entry -> !entry.getFileName().toString().matches(DISCARDED + ".*|lock|lost\\+found"))
                    .filter(entry -> named.stream().noneMatch(path -> path.startsWith(entry)))
                    .toList();
        }
        PrivateFiles.createFolder(aside);
        for (Path entry : entries) {
            Files.move(entry, aside.resolve(entry.getFileName()));
        }
        return aside;
    }

    /** Asks other nodes whether this node's certificate is revoked, stores that, and returns the message. Empty if it is not, or none replies. */
    public Optional<String> revocation() {
        try {
            PemText own = files.credential().orElseThrow(() -> new IOException("no certificate"));
            X509Certificate leaf = own.certificates().getFirst();
            X509Certificate authority = files.trust().stream()
                    .filter(one -> CertificateRules.ChainOrder.isIssuer(one, leaf))
                    .findFirst()
                    .orElseThrow(() -> new IOException("no authority"));
            JoinClient client = new JoinClient(
                    TlsContexts.presenting(Objects.requireNonNull(own.key()), own.certificates()),
                    JoinTexts.fingerprint(authority),
                    ClusterTls.names(leaf),
                    clock);
            try (JoinClient.Connection member = client.connect(files.peers())) {
                Optional<RevokedNodes> revoked = member.send(new Request(null, null, true, false))
                        .map(Reply::revoked)
                        .map(RevokedNodes::new);
                if (revoked.isPresent()) {
                    revoked.get().write(settings.dataDir());
                }
                return revoked.flatMap(all -> all.reason(leaf)).map(Enrolment::unusable);
            }
        } catch (IOException | GeneralSecurityException _) {
            return Optional.empty(); // the node's usual message names what it waits for
        }
    }
}
