package io.weir.node.configuration;

import io.weir.config.change.TextDiff;
import io.weir.config.parse.Manifest;
import io.weir.config.parse.Parts;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminRequest.AdminCaller;
import io.weir.node.admin.AdminRole;
import io.weir.protocol.bundle.Bundle;
import io.weir.protocol.text.SavedText;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/** What the bundled files of a revision must satisfy, and how their changes are shown. */
final class BundleRules {
    private static final int MAX_SHOWN_FILE = 256 * 1024;
    private static final int MAX_SHOWN = 1024 * 1024;

    private BundleRules() {}

    /** Why the files of these parts cannot be one folder; empty if they can. */
    static Optional<String> problem(Parts parts) {
        Map<String, Integer> sizes = new HashMap<>();
        Map<String, String> holders = new HashMap<>();
        for (Map.Entry<String, Manifest> part : parts.files().entrySet()) {
            for (Map.Entry<String, Manifest.Content> file :
                    part.getValue().files().entrySet()) {
                String other = holders.putIfAbsent(file.getKey(), part.getKey());
                if (other != null
                        && !file.getValue().equals(parts.files(other).files().get(file.getKey()))) {
                    return Optional.of(Bundle.SCHEME + file.getKey() + " would have one content in the part " + other
                            + ", and another in the part " + part.getKey()
                            + " (expected both parts in the applied folder, or another path)");
                }
                sizes.put(file.getKey(), file.getValue().size());
            }
        }
        return Bundle.problem(sizes, Bundle.MAX_BYTES);
    }

    static void require(Parts parts) {
        problem(parts).ifPresent(BundleRules::reject);
    }

    private static void reject(String problem) {
        throw AdminException.of(
                422, "invalid-bundle", "The bundled files are invalid", "Nothing was changed: " + problem + ".");
    }

    /** A team keeps what a full admin has put into its part. Its own files are below the name of the part. */
    static void checkTeam(AdminCaller caller, Parts before, Parts after) {
        Map<String, Manifest.Content> granted = before.files(caller.part()).files();
        Map<String, Integer> own = new HashMap<>();
        boolean changes = false;
        for (Map.Entry<String, Manifest.Content> file :
                after.files(caller.part()).files().entrySet()) {
            boolean isNew = !file.getValue().equals(granted.get(file.getKey()));
            changes |= isNew;
            if (file.getKey().startsWith(caller.part() + "/")) {
                own.put(file.getKey(), file.getValue().size());
            } else if (isNew) {
                throw PartAccess.denied(
                        caller,
                        "add or replace " + Bundle.SCHEME + file.getKey() + " (expected a path below " + caller.part()
                                + "/)");
            }
        }
        if (changes) {
            Bundle.problem(own, Bundle.MAX_BYTES_OF_TEAM).ifPresent(BundleRules::reject);
        }
    }

    /** Whether the caller may read the files of that part. A pipeline has them in its repository anyway. */
    static boolean mayRead(AdminCaller caller, String part) {
        return caller.owns(part) || caller.role() == AdminRole.PREVIEW;
    }

    /** A line for each file that differs, followed by the difference of small texts that the caller may read. Blocks. */
    static String diff(AdminCaller caller, Parts before, Parts after, Function<String, Optional<byte[]>> contents) {
        StringBuilder diff = new StringBuilder();
        Set<String> shown = new HashSet<>();
        for (String part : after.changedSince(before)) {
            Map<String, Manifest.Content> old = before.files(part).files();
            Map<String, Manifest.Content> next = after.files(part).files();
            Set<String> paths = new TreeSet<>(old.keySet());
            paths.addAll(next.keySet());
            paths.removeIf(path -> Objects.equals(old.get(path), next.get(path)));
            for (String path : paths) {
                Manifest.Content was = old.get(path);
                Manifest.Content now = next.get(path);
                diff.append("File " + Bundle.SCHEME + path + " of the part " + part + ": "
                        + (now == null ? "removed" : (was == null ? "added, " : "changed, ") + now.size() + " bytes")
                        + "\n");
                if (now != null && mayRead(caller, part) && diff.length() < MAX_SHOWN && shown.add(path)) {
                    (was == null ? Optional.of("") : text(was, contents))
                            .flatMap(first -> text(now, contents)
                                    .map(second -> TextDiff.unified(Bundle.SCHEME + path, first, second)))
                            .ifPresent(diff::append);
                }
            }
        }
        return diff.toString();
    }

    private static Optional<String> text(Manifest.Content content, Function<String, Optional<byte[]>> contents) {
        return content.size() > MAX_SHOWN_FILE
                ? Optional.empty()
                : contents.apply(content.sha256()).flatMap(BundleRules::text);
    }

    private static Optional<String> text(byte[] content) {
        try {
            return Optional.of(SavedText.decode(content));
        } catch (SavedText.NotTextException binary) {
            return Optional.empty();
        }
    }
}
