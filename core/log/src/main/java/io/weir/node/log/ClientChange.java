package io.weir.node.log;

import org.jspecify.annotations.Nullable;

/**
 * @param copy the entries of the client, which lack the update
 * @param former the tables before the update; null if the rows come from this node's voter, which has reported them
 */
record ClientChange(
        Frame.Update update, Entries copy, @Nullable Tables former) implements Upcoming {
    @Override
    public Position position() {
        return update.to();
    }

    @Override
    public String text(String set, String id) {
        String text = update.from() == Frame.Update.WHOLE ? "" : copy.text(set, id);
        for (Change change : update.changes()) {
            if (change.set().equals(set) && change.id().equals(id)) {
                text = change.applyTo(text);
            }
        }
        return text;
    }

    @Override
    public boolean changes(String table) {
        if (former == null) {
            return false;
        }
        Frame.Whole whole = update.whole();
        return whole != null
                ? whole.tables().bases().containsKey(table) || former.has(table)
                : update.rows().stream().anyMatch(rows -> rows.table().equals(table));
    }
}
