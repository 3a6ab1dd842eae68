package io.weir.node.configuration;

import io.weir.config.change.Consent;
import io.weir.config.change.CountChanges;
import io.weir.config.change.RestoredAccess;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.Parts;
import io.weir.node.admin.ConfigService;
import java.util.ArrayList;
import java.util.List;

/** Finds what a change of the configuration has to name. Blocks. */
public final class Consents {
    private final ConfigService config;
    private final InheritedState inherited;

    Consents(ConfigService config, InheritedState inherited) {
        this.config = config;
        this.inherited = inherited;
    }

    /** For a change that states its result. It names the credentials in it by having them. */
    List<Consent> ofChange(Configuration before, Configuration after) {
        List<Consent> all = new ArrayList<>(ofCounts(before, after));
        all.addAll(inherited.balances(before.document(), after.document()));
        all.addAll(new NewestLists(before, after.parts(), config.bundles()).consents());
        return all;
    }

    /** For a return to an earlier revision. A consumer that returns is the one that has had the name. */
    List<Consent> ofRollback(Configuration before, Configuration after, RestoredAccess restored) {
        List<Consent> all = new ArrayList<>(ofCounts(before, after));
        all.addAll(NewestLists.dropped(before.document(), after.document()));
        all.addAll(withHistory(restored.ofCallers(), config).consents());
        return all;
    }

    private List<Consent> ofCounts(Configuration before, Configuration after) {
        return CountChanges.consents(before.document(), after.document(), inherited.stored()::has);
    }

    /** Reads the earlier manual revisions, if the change grants anything. */
    public static RestoredAccess withHistory(RestoredAccess access, ConfigService config) {
        if (access.needsHistory()) {
            for (ConfigService.Revision earlier :
                    config.history().toCompletableFuture().join()) {
                if (access.needsHistory() && !earlier.byController()) {
                    config.revision(earlier.id())
                            .toCompletableFuture()
                            .join()
                            .filter(access::mayBeIn)
                            .flatMap(text -> config.read(text, Parts.MAIN).document())
                            .ifPresent(access::compareWith);
                }
            }
        }
        return access;
    }
}
