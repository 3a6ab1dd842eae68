package io.weir.node.log;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The entries that the log keeps about itself, and when a voter writes them. It looks at them only when something else happens, so it has
 * no timer. Confined to one loop.
 */
public final class Housekeeping {
    /** What all members of the cluster can read. */
    public static final String FORMATS = "formats";

    private static final String COMPARISONS = Change.UNFOLLOWED + "comparisons";

    /** They are in no backup. */
    public static final Set<String> SETS = Set.of(FORMATS, COMPARISONS);

    /** Nodes of release 0.6.0 store their tables with checksums only once it is there. */
    private static final Change TABLES = Change.put(FORMATS, "tables", "2");

    private static final String LAST = "last";
    private static final String THOROUGH = "all ";
    private static final long INTERVAL_MILLIS = TimeUnit.HOURS.toMillis(1);
    private static final long RETRY_MILLIS = 2_000;

    private String askedAs = "";
    private String comparedAs = "";
    private long comparedMillis;
    private long proposedMillis = Long.MIN_VALUE / 2;

    /** Asks the voters to compare all of their state, also the tables that have not changed since the last time. */
    public static Change thoroughComparison(String id) {
        return Change.put(COMPARISONS, LAST, THOROUGH + id);
    }

    public static boolean isThorough(String request) {
        return request.startsWith(THOROUGH);
    }

    static String comparison(Entries entries) {
        return entries.text(COMPARISONS, LAST);
    }

    private static boolean usesChecksums(Entries entries) {
        return !entries.text(TABLES.set(), TABLES.id()).isEmpty();
    }

    /** This voter has applied a request for a comparison. One from before its start does not count as its own. */
    void compares(String self, long nowMillis) {
        comparedAs = askedAs.equals(self) ? self : comparedAs;
        comparedMillis = nowMillis;
    }

    /**
     * Each voter asks for a comparison when it starts. After that, the leader does so at most once an hour.
     *
     * @param updated whether all members and voters are present, and can read tables with checksums
     */
    Optional<Command> next(
            Entries entries, Group group, String self, boolean leads, BooleanSupplier updated, long nowMillis) {
        if (nowMillis - proposedMillis < RETRY_MILLIS) {
            return Optional.empty();
        }
        Optional<Change> wanted = Optional.empty();
        if (!usesChecksums(entries)) {
            wanted = Optional.of(TABLES).filter(any -> leads && updated.getAsBoolean());
        } else if (group.voters().size() > 1
                && group.votes(self)
                && (!self.equals(comparedAs) || leads && nowMillis - comparedMillis > INTERVAL_MILLIS)) {
            askedAs = self;
            wanted = Optional.of(Change.put(COMPARISONS, LAST, self + " " + nowMillis));
        }
        proposedMillis = wanted.isPresent() ? nowMillis : proposedMillis;
        return wanted.map(change -> Command.of(List.of(change)));
    }
}
