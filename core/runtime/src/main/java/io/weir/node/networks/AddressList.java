package io.weir.node.networks;

import io.weir.node.state.AddressLists;
import io.weir.node.state.DataSource;
import io.weir.node.state.decide.AddressSet;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A list of networks that a node keeps current. A blank one may have lost its last network, or its writer may have failed. So it grants
 * nothing, and goes on denying what it has denied.
 */
abstract class AddressList implements DataSource, AddressLists.Source {
    private static final Logger LOG = LoggerFactory.getLogger(AddressList.class);
    private static final AddressSet NONE = new AddressSet(List.of());

    final Status status;
    private volatile AddressSet lastGood = NONE;
    private volatile boolean known;
    private volatile boolean blank;

    /** Exists while the copy is older than a blank list, and so must grant nothing. */
    private final File blankMark;

    private final Path copy;

    /** @param copy the last good contents, for a restart */
    AddressList(String name, Path copy) {
        status = new Status(name);
        this.copy = copy;
        blankMark = new File(copy + ".blank");
    }

    final void use(AddressSet read, Instant date) {
        lastGood = read;
        known = true;
        blank = false;
        status.succeeded(read.size(), date);
        if (blankMark.exists() && !blankMark.delete()) {
            status.warn(blankMark + " cannot be deleted");
        }
    }

    /** Takes up the state in which the last process has left the list. */
    final void resume(AddressSet ofCopy, Instant date) {
        boolean wasBlank = blank || blankMark.exists();
        use(ofCopy, date);
        if (wasBlank) {
            becomeBlank(new AddressListParser.BlankException(status.name()));
        }
    }

    final void becomeBlank(AddressListParser.BlankException cause) {
        blank = true;
        try {
            if (Files.exists(copy)) {
                Files.write(blankMark.toPath(), new byte[0]);
            }
        } catch (IOException e) {
            LOG.warn("{} cannot be written: {}", blankMark, e.toString());
        }
        status.warn(cause.getMessage() + "; it admits nobody, and in deny "
                + (known ? "its last good networks stay in use" : "it closes its routes"));
    }

    final boolean isBlank() {
        return blank;
    }

    @Override
    public final AddressSet networks() {
        return lastGood;
    }

    @Override
    public final boolean isKnown() {
        return known;
    }

    /** The same list for a field that gives its clients more than others get. */
    final AddressLists.Source granting() {
        return () -> blank ? NONE : lastGood;
    }

    @Override
    public final Status status() {
        return status;
    }
}
