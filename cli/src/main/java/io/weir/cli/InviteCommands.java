package io.weir.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Invitations for new nodes, and the authority that signs their certificates. */
final class InviteCommands {
    private static final String ROTATION = "/v1/cluster/authority/rotation";
    private static final int MAX_WAITS = 3;
    private static final long WAIT_MILLIS = 1_000;

    private static final Map<String, String> STEPS = Map.of(
            "trust", "1/3: the nodes begin to trust the new authority",
            "issue", "2/3: the nodes get certificates of the new authority",
            "drop", "3/3: the nodes stop trusting the old authority");

    private InviteCommands() {}

    static List<Command> all() {
        return List.of(
                new Command(
                        "invite",
                        "",
                        """
                        Prints the command that adds another machine to this node's cluster.
                        Whoever has its token gets all secrets of the cluster. To list and delete: weir get invitations
                        The first time, a single node opens the ports 7400 and 7401, and requests wait for a moment.""",
                        InviteCommands::invite,
                        new Option("--nodes COUNT", "how many machines may use the token; default: 1"),
                        new Option(
                                "--expires TIME", "a date, a time (RFC 3339), or from now, such as 90d; default: 1h"),
                        new Option("--role auto|core|edge", "default: auto, with which the cluster chooses"),
                        new Option("--reusable", "for any number of autoscaled edge nodes; prints only the token"),
                        new Option(
                                "--address HOST",
                                "the first time, this node's address; later, a DNS name for the token"),
                        new Option("--port PORT", "the first time, the first of this node's two ports; default: 7400"),
                        Command.OUTPUT),
                new Command("cert adopt", "DIR", """
                        Stores the authority of the nodes in the cluster, which can then invite further nodes.
                        DIR has cluster-ca.pem and cluster-ca.key, as weir cert local writes them. Each member can then read that key.""", InviteCommands::adopt, Command.OUTPUT),
                new Command(
                        "cert rotate",
                        "",
                        """
                        Replaces the authority of the nodes and their certificates, without an interruption. It ends all invitations.
                        Exit status 1 if it waits for a node. Repeat the command to go on.""",
                        InviteCommands::rotate,
                        new Option(
                                "--from DIR",
                                "the new authority, as for weir cert adopt; default: the cluster makes one"),
                        Command.OUTPUT));
    }

    private static int invite(Invocation call) {
        ObjectNode wanted = CredentialCommands.withExpiry(call, call.fields("role", "address"));
        for (String name : List.of("nodes", "port")) {
            call.option(name).ifPresent(text -> {
                if (!text.matches("\\d{1,6}")) {
                    throw call.usage("--" + name + ": '" + text + "' is not a number");
                }
                wanted.put(name, Integer.parseInt(text));
            });
        }
        boolean reusable = call.has("reusable");
        JsonNode result = call.api().post("/v1/invitations", wanted.put("reusable", reusable));
        Optional<PackageLayout> layout = PackageLayout.find();
        layout.ifPresent(files -> requireCluster(call, files));
        Json.list(result.path("notes")).forEach(note -> call.terminal().note(note.asString("")));
        int nodes = result.path("invitation").path("nodes").asInt(0);
        String until = " until " + Json.text(result, "invitation/expires")
                + ". It gives all secrets of the cluster, and is not shown again";
        String token = Json.text(result, "token");
        call.terminal()
                .note(
                        reusable
                                ? "Put this token into the file of weir.cluster.join-token-file. It admits edge nodes"
                                        + until + "."
                                : "Run this on "
                                        + (nodes == 1 ? "the new machine" : "each of the " + nodes + " new machines")
                                        + "." + " The token is valid" + until + ":");
        return call.show(result, reusable ? token : (layout.isPresent() ? "sudo " : "") + "weir join " + token);
    }

    /** Only if the package's own node has been invited, or has invited. */
    private static void requireCluster(Invocation call, PackageLayout layout) {
        try {
            if (LocalNode.dataDirectory(call.terminal(), layout.settings().toString())
                    .filter(folder -> Files.exists(Path.of(folder, "cluster", "node.conf")))
                    .isPresent()) {
                layout.requireCluster();
            }
        } catch (IOException | RuntimeException _) {
            call.warnOnce(
                    "add weir.profile = static to " + layout.settings() + ", so that the node never starts alone");
        }
    }

    private static int adopt(Invocation call) {
        JsonNode result = call.api()
                .send(
                        "PUT",
                        "/v1/cluster/authority",
                        Map.of("Content-Type", Api.JSON),
                        Json.write(authority(call, call.operand(0))))
                .json();
        return call.show(
                result,
                "The cluster has the authority " + Json.text(result, "subject") + ". weir invite now adds nodes.");
    }

    private static ObjectNode authority(Invocation call, String folder) {
        return Json.object()
                .put(
                        "pem",
                        call.terminal().read(Path.of(folder, "cluster-ca.pem").toString()) + "\n"
                                + call.terminal()
                                        .read(Path.of(folder, "cluster-ca.key").toString()));
    }

    private static int rotate(Invocation call) {
        JsonNode state = call.api()
                .post(
                        ROTATION,
                        call.option("from").map(from -> authority(call, from)).orElseGet(Json::object));
        String shown = "";
        for (int waits = 0; STEPS.containsKey(Json.text(state, "step")); ) {
            String step = Json.text(state, "step");
            if (!step.equals(shown)) {
                call.terminal().note("Step " + STEPS.get(step));
                shown = step;
                waits = 0;
            }
            if (!state.path("waitsFor").isEmpty() && ++waits > MAX_WAITS) {
                Json.list(state.path("waitsFor"))
                        .forEach(reason -> call.terminal().note("  " + reason.asString("")));
                call.show(state, "The rotation waits for these nodes. To go on, repeat: weir cert rotate");
                return 1;
            }
            pause(waits == 0 ? 0 : WAIT_MILLIS);
            state = call.api().send("POST", ROTATION + "/step");
        }
        if (!state.path("absent").isEmpty()) {
            call.terminal().note("These nodes do not run, and need a new invitation: " + Json.text(state, "absent"));
        }
        return call.show(
                state,
                "All nodes have certificates of " + Json.text(state, "subject") + ", until "
                        + Json.text(state, "expires") + ".");
    }

    private static void pause(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CliException("interrupted", e);
        }
    }
}
