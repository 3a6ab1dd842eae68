package io.weir.node.log;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The followed tables of a {@link LogClient}. A core node reads those of its voter, and keeps only the changes that the voter lacks. An
 * edge node has files of its own. Confined to one loop, apart from {@link #tables}.
 */
final class TableCopy {
    private final TableDisk disk;
    private final LogClient.Host host;
    private final TableMerger merger;
    final Download download;
    private volatile Tables tables;
    private Owner owner = Owner.COPY;

    private enum Owner {
        VOTER,
        /** Changes in the heap, over the tables of the voter. */
        BOTH,
        COPY
    }

    /** @param onFetched an update that was refused may be accepted now */
    TableCopy(TableDisk disk, LogClient.Host host, Loop loop, Network network, Runnable onFetched) {
        this.disk = disk;
        this.host = host;
        merger = new TableMerger(disk, loop);
        download = new Download(disk, loop, network, false, _ -> onFetched.run());
        tables = new Tables(History.NONE, disk, null);
    }

    Tables tables() {
        return tables;
    }

    /** Lets go of the tables of a former voter, if this node's present one has come so far. Returns whether they are others now. */
    boolean follow(Position reached) {
        Tables voters = host.tables()
                .filter(next -> owner != Owner.COPY
                        && !next.equals(tables)
                        && next.position().includes(reached))
                .orElse(null);
        if (voters != null) {
            use(voters, Owner.VOTER);
        }
        return voters != null;
    }

    /** All reads fail until the next whole update. */
    void distrust() {
        use(Tables.unavailable(disk), Owner.BOTH);
    }

    /**
     * Returns whether the tables are at the position of the update now. If not, it has had no effect.
     *
     * @param copy the entries before the update
     */
    boolean apply(Frame.Update update, Entries copy) {
        Position to = update.to();
        Tables voters = host.tables().orElse(null);
        if (voters != null && voters.position().includes(to)) {
            host.before(new ClientChange(update, copy, null));
            use(voters, Owner.VOTER);
            return true;
        }
        Upcoming change = new ClientChange(update, copy, tables);
        if (update.from() == Frame.Update.WHOLE) {
            return update.whole() != null && restore(update.whole(), change, voters);
        }
        if (update.rows().isEmpty()) {
            host.before(change);
            return true;
        }
        if (owner == Owner.VOTER) {
            use(new Tables(to.history(), disk, tables), Owner.BOTH);
        }
        if (merger.isFull(tables)) {
            return false;
        }
        host.before(change);
        for (Rows rows : update.rows()) {
            LayeredTable table = tables.writable(rows.table());
            Row.unpack(rows.packed()).forEach(row -> table.put(row.key(), row.value()));
        }
        tables.advance(to.index());
        if (owner == Owner.COPY) {
            merger.merge(tables, to.index());
        }
        return true;
    }

    private boolean restore(Frame.Whole whole, Upcoming change, @Nullable Tables voters) {
        Position to = change.position();
        Tables.Saved saved = whole.tables();
        List<String> lacking = Tables.lacking(disk, saved, to);
        if (lacking.isEmpty()) {
            host.before(change);
            use(new Tables(to.history(), disk, null).restore(saved, to.index()), Owner.COPY);
            merger.merge(tables, to.index());
            return true;
        }
        if (voters != null && saved.bases().values().stream().allMatch(base -> covers(voters, base, to))) {
            host.before(change);
            use(new Tables(to.history(), disk, voters).restore(saved, to.index()), Owner.BOTH);
            return true;
        }
        // A voter fetches the bases itself.
        if (!host.isCore()) {
            download.start(whole.source(), lacking);
        }
        return false;
    }

    private static boolean covers(Tables voters, Position base, Position to) {
        return voters.position().includes(base.history().equals(to.history()) ? base : new Position(to.history(), 1));
    }

    private void use(Tables next, Owner nextOwner) {
        tables = next;
        if (owner == Owner.COPY || nextOwner == Owner.COPY) {
            List<TableDisk.Base> used = nextOwner == Owner.COPY ? next.bases() : List.of();
            merger.merge(new Tables(History.NONE, disk, null), 0);
            disk.retain(used);
        }
        owner = nextOwner;
    }
}
