package io.weir.node.app;

import io.weir.cli.Arguments;
import io.weir.cli.Option;
import io.weir.cli.Syntax;
import io.weir.config.parse.NamedFiles;
import io.weir.node.certificates.local.CertFolder;
import io.weir.node.certificates.local.CertFolder.Leaf;
import io.weir.node.certificates.local.CertFolder.Outcome;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/** {@code weir cert local}: creates certificates and prints how to use them. */
final class CertLocalCommand implements Callable<Integer> {
    static final Syntax SYNTAX = new Syntax(
            "cert local",
            "",
            """
            Creates a local certificate authority (once) and certificates signed by it, for this machine.
            The command can be repeated. It keeps valid files, but replaces a node certificate that ends before its CA.""",
            new Option("--dir FOLDER", "Output directory. Default: weir-certs."),
            new Option(
                    "--host NAME...",
                    "More names or addresses for the certificate, besides localhost, 127.0.0.1 and ::1."),
            new Option("--client NAME...", "Also creates a client certificate."),
            new Option(
                    "--node NAME...",
                    "Creates a node certificate for cluster traffic, signed by a separate CA. It lasts as long as that CA: ten years."));

    private final Arguments given;
    private final Path folder;
    private final List<String> hosts;
    private final List<String> clients;
    private final List<String> nodes;

    CertLocalCommand(Arguments given) {
        this.given = given;
        folder = given.path("dir").orElse(Path.of("weir-certs"));
        hosts = given.all("host");
        clients = given.all("client");
        nodes = given.all("node");
    }

    @Override
    public Integer call() {
        clients.forEach(this::checkName);
        nodes.forEach(this::checkName);
        try {
            CertFolder made = new CertFolder(folder.toAbsolutePath().normalize(), Instant.now());
            make(made, System.out);
            return 0;
        } catch (IllegalArgumentException e) {
            throw given.usage(String.valueOf(e.getMessage()));
        } catch (FileSystemException e) {
            System.err.println("weir: --dir: " + NamedFiles.unwritable(folder, e));
            return 1;
        } catch (IOException | GeneralSecurityException e) {
            System.err.println("weir: " + e.getMessage());
            return 1;
        }
    }

    private void checkName(String name) {
        if (!CertFolder.isName(name)) {
            throw given.usage("'" + name + "' is not a name of letters, digits, dots and hyphens");
        }
    }

    private void make(CertFolder made, PrintStream out) throws IOException, GeneralSecurityException {
        Leaf server = made.server(hosts);
        List<Leaf> forClients = new ArrayList<>();
        for (String client : clients) {
            forClients.add(made.client(client));
        }
        List<Leaf> forNodes = new ArrayList<>();
        for (String node : nodes) {
            forNodes.add(made.node(node, hosts));
        }
        forNodes.forEach(leaf -> print(out, leaf));
        print(out, server);
        forClients.forEach(leaf -> print(out, leaf));
        if (!nodes.isEmpty()) {
            out.println("\nCopy to each node its certificate, its key and the certificate of the CA.");
            for (int i = 0; i < nodes.size(); i++) {
                out.print(settings(nodes.get(i), forNodes.get(i)));
            }
            out.println(
                    "Keep " + CertFolder.NODES + ".key private, and off the nodes: it admits any node to the cluster.");
            out.println("For another node, repeat this command with the same --dir and its name.");
        }
        if (nodes.isEmpty() || !clients.isEmpty()) {
            out.print(document(server));
            forClients.forEach(leaf -> out.print(client(server, leaf)));
        }
    }

    private static void print(PrintStream out, Leaf leaf) {
        String done = leaf.outcome() == Outcome.KEPT ? "kept" : leaf.outcome() == Outcome.MADE ? "made" : "renewed";
        out.println(done + " " + leaf.chain() + " (until "
                + leaf.until().atZone(ZoneOffset.UTC).toLocalDate() + ") for "
                + leaf.names().stream().sorted().collect(Collectors.joining(", ")));
    }

    private static String document(Leaf leaf) {
        return """

               In the configuration:

                 certificates:
                   - { name: local, chain: "file:%s", key: "file:%s" }
                 listeners:
                   - { name: secure, address: "127.0.0.1:8443", tls: { certificates: [local] } }

               Configure clients to trust the CA, and keep its key private:

                 curl --cacert %s https://localhost:8443/
               """.formatted(leaf.chain(), leaf.key(), leaf.authority());
    }

    private static String client(Leaf server, Leaf leaf) {
        return "  curl --cacert " + server.authority() + " --cert " + leaf.chain() + " --key " + leaf.key()
                + " https://localhost:8443/\n";
    }

    private static String settings(String node, Leaf leaf) {
        return """

               In the settings of %s:

                 weir.cluster.tls { certificate = "%s", key = "%s", trust = "%s" }
               """.formatted(node, leaf.chain(), leaf.key(), leaf.authority());
    }
}
