package io.weir.node.configuration;

import io.weir.config.change.Consent;
import io.weir.config.parse.Configuration;
import java.util.List;
import java.util.Optional;

/** Connects the configuration file of this node with the admin API, which starts at another time. Thread-safe. */
public final class StartFiles {
    private volatile Optional<FileFollower> own = Optional.empty();
    private volatile Optional<Consents> consents = Optional.empty();

    void setOwn(FileFollower follower) {
        own = Optional.of(follower);
    }

    /** Empty if this node has no {@code weir.node.document}. */
    Optional<StartFile> own() {
        return own.map(follower -> follower.file);
    }

    /** What {@code weir status} says about the file of this node. */
    Optional<String> warning() {
        return own.flatMap(FileFollower::warning);
    }

    void checkWith(Consents ofAdminApi) {
        consents = Optional.of(ofAdminApi);
    }

    /** Call it only once the admin API is open. Blocks. */
    List<Consent> consents(Configuration before, Configuration after) {
        return consents.orElseThrow().ofChange(before, after);
    }
}
