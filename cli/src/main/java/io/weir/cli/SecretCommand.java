package io.weir.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import tools.jackson.databind.JsonNode;

/** {@code weir secret set}. */
final class SecretCommand {
    static final Command COMMAND = new Command("secret set", "NAME", """
            Stores a secret for all nodes, which the configuration names as secret:NAME. The value is read from the standard input.
            A new value is in use within seconds, without a revision. weir get secrets lists them, and weir delete secret removes one.""", SecretCommand::set, Command.OUTPUT);

    /** The node has the exact limit. */
    private static final int MAX_BYTES = 64 * 1024;

    private SecretCommand() {}

    private static int set(Invocation call) {
        String name = call.operand(0);
        if (name.contains("=")) {
            throw new CliException("expected only the name of the secret; give its value on the standard input");
        }
        Api api = call.api();
        byte[] value = call.terminal()
                .readSecret("Value of " + name + ": ")
                .map(SecretCommand::typed)
                .orElseGet(() -> read(call.terminal()));
        JsonNode result = api.put(Api.path("secrets", name), value);
        return call.show(
                result,
                () -> call.terminal()
                        .print("secret:" + name + " is set, and "
                                + (result.path("usedBy").isEmpty()
                                        ? "not used yet"
                                        : "used by " + Json.text(result, "usedBy"))));
    }

    /** A prompt returns the first line of a pasted text, and drops the others. */
    static byte[] typed(String line) {
        if (line.strip().matches("-----BEGIN [^-]*-----|[{\\[]")) {
            throw new CliException("the prompt takes one line, so nothing was changed; use weir secret set NAME <FILE");
        }
        return line.getBytes(UTF_8);
    }

    private static byte[] read(Terminal terminal) {
        try {
            return terminal.in().readNBytes(MAX_BYTES);
        } catch (IOException e) {
            throw new CliException("cannot read the standard input", e);
        }
    }
}
