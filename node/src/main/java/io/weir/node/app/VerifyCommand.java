package io.weir.node.app;

import io.weir.cli.Arguments;
import io.weir.cli.Option;
import io.weir.cli.Syntax;
import io.weir.node.storage.DataFiles;
import io.weir.node.support.Quarantine;
import io.weir.protocol.admin.VerificationReport;
import io.weir.protocol.admin.VerificationReport.Check;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** {@code weir doctor --verify --data-dir DIR}. The launcher gives all other forms of {@code doctor} to the client of the admin API. */
final class VerifyCommand implements Callable<Integer> {
    static final Syntax SYNTAX = new Syntax(
            "doctor",
            "",
            """
            Reads all that a stopped node has stored, and changes nothing.
            Exit status: 0 intact, 1 damaged or not all was read, 2 error.""",
            new Option("--verify", "Verify the checksums of all files."),
            new Option("--data-dir DIR", "The node's data directory."));

    private static final int DAMAGED = 1;
    private static final int ERROR = 2;
    private static final String ROW = "%-13s  %-10s  %6s  %12s  %s";

    private final Path dataDir;

    VerifyCommand(Arguments given) {
        if (!given.has("verify")) {
            throw given.usage("--data-dir needs --verify");
        }
        dataDir = given.path("data-dir").orElseThrow(() -> given.usage("--data-dir is missing"));
    }

    @Override
    public Integer call() {
        try {
            DataDirectory held = DataDirectory.openToRead(dataDir);
            try {
                NativeLibraries.chooseFolder(dataDir);
                return verify(System.out);
            } finally {
                held.close();
            }
        } catch (IOException e) {
            System.err.println("weir doctor: " + e.getMessage());
            return ERROR;
        }
    }

    private int verify(PrintStream out) throws IOException {
        List<Check> checks = new ArrayList<>();
        if (Recovery.isLogGone(dataDir) && !Recovery.remembersCluster(dataDir)) {
            checks.add(new Check("", DataFiles.LOG, VerificationReport.DAMAGED, 0, 0, Recovery.logGone(dataDir)));
        }
        checks.addAll(DataFiles.verifyStopped(dataDir));
        out.println(ROW.formatted("PART", "STATUS", "FILES", "BYTES", "DETAIL"));
        checks.forEach(check ->
                out.println(ROW.formatted(check.part(), check.status(), check.files(), check.bytes(), check.detail())
                        .stripTrailing()));
        for (Path kept : new Quarantine(dataDir).folders()) {
            out.println("Found earlier, and kept in " + kept + ": " + Quarantine.reason(kept));
        }
        return checks.stream().allMatch(check -> check.status().equals(VerificationReport.OK)) ? 0 : DAMAGED;
    }
}
