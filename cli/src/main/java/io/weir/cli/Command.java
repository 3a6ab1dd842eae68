package io.weir.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * A client of the admin API.
 *
 * @param action returns the exit status
 */
record Command(Syntax syntax, ToIntFunction<Invocation> action) {
    static final Option OUTPUT = new Option("-o --output json|yaml|wide", "the format; default: text");
    static final Option YES = new Option("-y --yes", "do not ask for approval");

    static final List<Option> CONNECTION = List.of(
            new Option("--server URL", "the admin API of any node (WEIR_SERVER); default: a node on this machine"),
            new Option("--context NAME", "a context of ~/.config/weir/config.yaml (WEIR_CONTEXT)"),
            new Option("--token-file FILE", "holds the admin token (WEIR_TOKEN_FILE)"),
            new Option("--ca-file FILE", "the authorities to trust, as PEM (WEIR_CA_FILE)"),
            new Option("--cert-file FILE", "a client certificate with its key, as PEM (WEIR_CERT_FILE)"));

    /** With the options of the connection. */
    Command(String name, String operands, String help, ToIntFunction<Invocation> action, Option... own) {
        this(new Syntax(name, operands, help, withConnection(own)), action);
    }

    /** Without a stream, since it runs for all commands at each start. */
    private static List<Option> withConnection(Option[] own) {
        List<Option> all = new ArrayList<>(List.of(own));
        all.addAll(CONNECTION);
        return all;
    }
}
