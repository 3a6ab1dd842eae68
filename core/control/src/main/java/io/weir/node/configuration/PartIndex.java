package io.weir.node.configuration;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.PartText;
import io.weir.config.parse.Parts;
import io.weir.config.parse.SyntaxNode;
import io.weir.config.parse.SyntaxNodes;
import io.weir.node.admin.AdminException;
import io.weir.node.configuration.ConfigChange.Target;
import java.util.Optional;

/** Finds the objects in the texts of parts. Keeps the last text of each part, so that the next one is parsed only where it differs. Thread-safe, blocks. */
public final class PartIndex {
    private final Cache<String, PartText> last = Caffeine.newBuilder()
            .softValues()
            .maximumSize(ConfigChanges.MAX_PARTS)
            .build();

    /** A part that does not exist has no objects. */
    public PartText of(Parts parts, String name) {
        String text = parts.texts().getOrDefault(name, Configuration.EMPTY.text());
        PartText known = last.getIfPresent(name);
        PartText read = known == null ? PartText.of(text) : known.next(text);
        last.put(name, read);
        return read;
    }

    /** The part that has the object. */
    public Optional<String> holder(Parts parts, String section, String name) {
        return parts.texts().keySet().stream()
                .filter(part -> of(parts, part).find(section, name).isPresent())
                .findFirst();
    }

    /** Applies a JSON merge patch to an existing object, also in the texts that the rollback of a pending change would restore. */
    public Parts patch(Parts parts, String section, String name, SyntaxNode patch) {
        Target target = new Target(section, name);
        String part = holder(parts, section, name).orElseThrow();
        Parts next = parts.with(part, patched(parts, part, target, patch));
        if (parts.pending().isEmpty()) {
            return next;
        }
        Parts earlier = parts.rolledBack();
        return holder(earlier, section, name)
                .filter(parts.fallback()::containsKey)
                .map(other -> next.withFallback(other, patched(earlier, other, target, patch)))
                .orElse(next);
    }

    private String patched(Parts parts, String part, Target target, SyntaxNode patch) {
        return edit(
                parts,
                part,
                target,
                of(parts, part)
                        .find(target.section(), target.name())
                        .map(old -> SyntaxNodes.merge(old.value(), patch)));
    }

    /** The text of the part with the object added, changed or, without a value, deleted. */
    String edit(Parts parts, String part, Target target, Optional<SyntaxNode> value) {
        PartText edited = of(parts, part)
                .with(target.section(), target.name(), value)
                .orElseThrow(
                        () -> AdminException.of(
                                409,
                                "cannot-be-edited",
                                "The object cannot be edited in place",
                                "The edit would affect other values of the part " + part
                                        + ", for example through a YAML anchor or the end of a block of text, or make it too large. Replace the whole part instead. Nothing was changed."));
        last.put(part, edited);
        return edited.text();
    }
}
