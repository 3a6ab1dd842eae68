package io.weir.node.configuration;

import io.weir.config.change.ConfigDiff.ResourceChange;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.Parts;
import io.weir.config.parse.Parts.Pending;
import io.weir.node.admin.ChangeOptions;
import io.weir.node.admin.ConfigService.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * A requested change of the configuration.
 *
 * @param target the object, if the change is about just one
 * @param edit may throw {@code AdminException}; runs again if  another node makes a revision first
 * @param restores it returns to an earlier state, which must work whatever has been stored since
 * @param undoesAfter it undoes changes that were made after this revision
 * @param mirrors it comes from the source of the parts that it changes
 */
record ConfigChange(
        ChangeOptions options,
        Optional<Target> target,
        UnaryOperator<Parts> edit,
        boolean restores,
        OptionalLong undoesAfter,
        boolean mirrors) {
    ConfigChange(ChangeOptions options, Optional<Target> target, UnaryOperator<Parts> edit) {
        this(options, target, edit, false, OptionalLong.empty(), false);
    }

    static ConfigChange mirroring(ChangeOptions options, UnaryOperator<Parts> edit) {
        return new ConfigChange(options, Optional.empty(), edit, false, OptionalLong.empty(), true);
    }

    static ConfigChange restoring(ChangeOptions options, OptionalLong undoesAfter, UnaryOperator<Parts> edit) {
        return new ConfigChange(options, Optional.empty(), edit, true, undoesAfter, false);
    }

    record Target(String section, String name) {}

    /** @param changes with {@code diff}, only those of this request, although the revision may have more */
    record Applied(
            Outcome.Accepted accepted,
            List<ResourceChange> changes,
            String diff,
            List<String> warnings,
            Optional<Pending> pending,
            Configuration before,
            Configuration after) {

        /** The names of the consumers that this request has changed. */
        Set<String> consumers() {
            return changes.stream()
                    .filter(change -> change.kind() == ResourceChange.Kind.CONSUMER)
                    .map(ResourceChange::name)
                    .collect(Collectors.toSet());
        }
    }

    /** A revision has one author and one message, and the result of one change must not depend on another that may still fail. */
    boolean canShareRevisionWith(ConfigChange other) {
        return isPlain()
                && other.isPlain()
                && !target.equals(other.target)
                && options.message().equals(other.options.message())
                && options.caller().name().equals(other.options.caller().name())
                && options.caller().part().equals(other.options.caller().part());
    }

    private boolean isPlain() {
        return target.isPresent()
                && !options.dryRun()
                && !options.noNewAccess()
                && options.accepted().names().isEmpty()
                && options.confirm().isEmpty()
                && options.revision().isEmpty();
    }

    boolean covers(ResourceChange change) {
        return target.isEmpty()
                || target.get().name.equals(change.name())
                        && target.get().section.equals(change.report().section());
    }
}
