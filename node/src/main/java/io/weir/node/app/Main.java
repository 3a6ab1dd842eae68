package io.weir.node.app;

import io.weir.node.app.cert.CertCommand;
import io.weir.node.app.demo.DemoBackendCommand;
import io.weir.node.app.demo.DemoCommand;
import java.security.Security;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The command line. Each subcommand is a class of its own. */
@Command(
        name = "weir",
        description = "A clustered API gateway and load balancer.",
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        subcommands = {
            NodeCommand.class,
            PrepareCommand.class,
            CheckCommand.class,
            SchemaCommand.class,
            CertCommand.class,
            HashCommand.class,
            AuditCommand.class,
            DemoCommand.class,
            DemoBackendCommand.class
        })
public final class Main {
    private Main() {}

    /**
     * Shortens negative DNS caching, since the name of a starting pod may resolve a second later. The system property
     * has no effect because {@code java.security} sets the security property.
     */
    static void lookUpNamesAgain() {
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
    }

    /** Exits with the command's status: 0 success, 1 failure, 2 usage error. */
    public static void main(String[] args) {
        lookUpNamesAgain();
        System.exit(new CommandLine(new Main()).execute(args));
    }
}
