package io.weir.node.app.demo;

import io.weir.cli.Arguments;
import io.weir.cli.Option;
import io.weir.cli.Syntax;
import io.weir.node.certificates.local.CertFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** {@code weir demo}: starts a local cluster, prints example commands and cleans up on exit. */
public final class DemoCommand implements Callable<Integer> {
    public static final Syntax SYNTAX = new Syntax(
            "demo",
            "",
            "Runs a cluster with sample backends on this machine. Ctrl-C stops all of it.",
            new Option("--nodes N", "Number of nodes, 1 to 9. Default: 3."),
            new Option(
                    "--base-port P",
                    "Node 1's data port. The others are among the 1,023 ports above it. Default: "
                            + DemoPlan.DEFAULT_BASE_PORT + "."),
            new Option("--regions", "Spread nodes and backends over the regions eu, us and ap."),
            new Option("--keep", "Keep the demo's folder (data, logs, configuration) on exit."));

    private static final int TOKEN_BYTES = 24;

    private final DemoPlan plan;
    private final boolean keep;

    public DemoCommand(Arguments given) {
        try {
            plan = new DemoPlan(
                    given.number("nodes").orElse(3),
                    given.number("base-port").orElse(DemoPlan.DEFAULT_BASE_PORT),
                    given.has("regions"));
        } catch (IllegalArgumentException e) {
            throw given.usage(String.valueOf(e.getMessage()));
        }
        keep = given.has("keep");
    }

    @Override
    public Integer call() throws Exception {
        Optional<String> conflict = plan.conflict();
        if (conflict.isPresent()) {
            System.err.println("weir: " + conflict.get() + "; choose other ports with --base-port");
            return 1;
        }
        Path home = Path.of(System.getProperty("weir.home", "."));
        Path folder = Files.createTempDirectory("weir-demo-");
        try (DemoRun run = new DemoRun(plan, new DemoProcess.Launcher(home, folder, keep))) {
            Files.writeString(
                    folder.resolve("weir.yaml"), plan.document(Files.readString(home.resolve(plan.example()))));
            Files.writeString(folder.resolve("client-secret"), "the demo login accepts any");
            new CertFolder(folder.resolve("certs"), Instant.now()).server(List.of());
            // Runs on Ctrl-C, on SIGTERM and at the normal end alike; closing twice does nothing.
            Runtime.getRuntime().addShutdownHook(new Thread(run::close, "demo-end"));
            return run.untilEnded(token(folder.resolve("admin-token"))) ? 0 : 1;
        }
    }

    private static String token(Path file) throws IOException {
        byte[] bytes = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(bytes);
        String token = HexFormat.of().formatHex(bytes);
        Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, token + "\n");
        return token;
    }
}
