package io.weir.node.app;

import io.weir.cli.Arguments;
import io.weir.cli.Syntax;
import io.weir.node.audit.AuditCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

/** {@code weir audit FILE...}. */
final class AuditCommand implements Callable<Integer> {
    static final Syntax SYNTAX = new Syntax("audit", "FILE...", """
            Verifies the integrity of a node's audit log. List rotated files first: audit.jsonl.2 audit.jsonl.1 audit.jsonl
            They are in the folder audit of its data directory.""");

    private static final int BROKEN = 1;

    private final List<Path> files;

    AuditCommand(Arguments given) {
        files = given.operands().stream().map(Path::of).toList();
    }

    @Override
    public Integer call() {
        try {
            return AuditCheck.run(files, System.out) ? 0 : BROKEN;
        } catch (IOException e) {
            System.err.println(e.getMessage());
            return BROKEN;
        }
    }
}
