package io.weir.config.parse;

import io.weir.config.model.Policy;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads one of {@code policies}. */
final class PolicyReader {
    private PolicyReader() {}

    /** Null if it is not a valid policy. */
    static @Nullable Policy read(Fields fields) {
        String name = fields.reading().names().declare(Names.Kind.POLICY, fields);
        List<Optional<? extends Policy>> read = PolicyKind.all().stream()
                .<Optional<? extends Policy>>map(kind -> kind.reader().apply(name, fields))
                .toList();
        fields.later("jwt", "quota", "concurrency", "mirror", "fault")
                .later("body", "timeout")
                .end();
        if (PolicyKind.all().stream().filter(kind -> fields.has(kind.word())).count() != 1) {
            String kinds = PolicyKind.all().stream().map(PolicyKind::word).collect(Collectors.joining(", "));
            fields.mistakes().add(fields.place(), "a policy must have exactly one kind", "one of " + kinds);
        }
        return read.stream().flatMap(Optional::stream).findFirst().orElse(null);
    }
}
