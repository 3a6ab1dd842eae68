package io.weir.node.policystate;

import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import java.util.List;

/** How a backup restores the state of policies. It only adds, so that no key becomes free and no sum becomes lower. */
public final class PolicyTables {
    private static final List<String> SUMS = List.of(Change.UNFOLLOWED + "policy-sums@", Change.UNFOLLOWED + "spend@");
    private static final int MAX_COLUMNS = 8;

    private PolicyTables() {}

    public static boolean isTable(String table) {
        return table.equals(BoundedRecords.TABLE)
                || table.equals(ExpiringValues.TABLE)
                || SUMS.stream().anyMatch(table::startsWith);
    }

    public static boolean isIntact(String table, Row row) {
        return !table.equals(BoundedRecords.TABLE) || BoundedRecords.isExported(row);
    }

    /** The keys whose present rows {@link #restore} needs. */
    public static List<byte[]> compared(String table, List<Row> rows) {
        return isOfSums(table)
                ? rows.stream().filter(ClusterSums::isSettled).map(Row::key).toList()
                : List.of();
    }

    /**
     * Commands that are independent of each other. The condition of one fails if the cluster has its key.
     *
     * @param live the rows for the keys of {@link #compared}
     */
    public static List<Command> restore(String table, List<Row> rows, List<Row> live, long nowMillis) {
        if (table.equals(BoundedRecords.TABLE)) {
            return rows.stream()
                    .filter(row -> BoundedRecords.endMillis(row) > nowMillis)
                    .map(BoundedRecords::restore)
                    .toList();
        }
        if (table.equals(ExpiringValues.TABLE)) {
            return rows.stream()
                    .map(row -> Command.of(
                            Rows.of(table, Rows.Op.EXPECT, List.of(new Row(row.key(), Row.NONE))),
                            Rows.of(table, Rows.Op.PUT, List.of(row))))
                    .toList();
        }
        return List.of(
                isOfSums(table)
                        ? ClusterSums.restore(table, rows, live)
                        : Command.of(Rows.add(table, rows, 0, MAX_COLUMNS)));
    }

    /** The rows of a page that belong in a backup. A reservation does not: only the node that holds it can give it back. */
    public static List<Row> saved(String table, List<Row> rows) {
        return isOfSums(table)
                ? rows.stream().filter(row -> !ClusterSums.isTaken(row)).toList()
                : rows;
    }

    private static boolean isOfSums(String table) {
        return table.startsWith(SUMS.getFirst());
    }
}
