package io.weir.node.storage;

import io.weir.node.support.Failures;
import io.weir.node.support.FileCheck;
import io.weir.protocol.admin.VerificationReport;
import io.weir.protocol.admin.VerificationReport.Check;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** One kind of the files of a node, and how it is verified. */
public record Part(String name, Reader reader) {
    private static final int MAX_NAMED = 5;

    public interface Reader {
        /** Blocks. */
        void read(FileCheck check) throws IOException;
    }

    /** Reads all files of this kind. Empty if there are none. Blocks. */
    Optional<Check> verify(String node, FileCheck check) {
        String failure = "";
        try {
            reader.read(check);
        } catch (IOException | RuntimeException e) {
            failure = Failures.unwrap(e).toString();
        }
        List<String> damage = check.damage();
        String detail = damage.isEmpty()
                ? failure
                : damage.stream()
                        .limit(MAX_NAMED)
                        .collect(Collectors.joining(
                                "; ",
                                "",
                                damage.size() > MAX_NAMED ? "; and " + (damage.size() - MAX_NAMED) + " more" : ""));
        String status = !damage.isEmpty()
                ? VerificationReport.DAMAGED
                : failure.isEmpty() ? VerificationReport.OK : VerificationReport.INCOMPLETE;
        return check.files() == 0 && detail.isEmpty()
                ? Optional.empty()
                : Optional.of(new Check(node, name, status, check.files(), check.bytes(), detail));
    }
}
