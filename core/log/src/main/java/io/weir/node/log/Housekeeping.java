package io.weir.node.log;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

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

    /** This voter has applied a request for a comparison. One from before its start does not count as its own. */
    void compares(String self, long nowMillis) {
        comparedAs = askedAs.equals(self) ? self : comparedAs;
        comparedMillis = nowMillis;
    }

    /** Each voter asks for a comparison when it starts. After that, the leader does so at most once an hour. */
    Optional<Command> next(Group group, String self, boolean leads, long nowMillis) {
        boolean due = !self.equals(comparedAs) || leads && nowMillis - comparedMillis > INTERVAL_MILLIS;
        if (!due || nowMillis - proposedMillis < RETRY_MILLIS || group.voters().size() < 2 || !group.votes(self)) {
            return Optional.empty();
        }
        askedAs = self;
        proposedMillis = nowMillis;
        return Optional.of(Command.of(List.of(Change.put(COMPARISONS, LAST, self + " " + nowMillis))));
    }
}
