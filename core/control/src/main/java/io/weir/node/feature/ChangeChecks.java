package io.weir.node.feature;

import io.weir.config.change.RestoredAccess;
import io.weir.config.model.Consumer;
import io.weir.config.model.GatewayConfig;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** What the modules have to say about a change of the configuration, and about who has access. */
public final class ChangeChecks {
    private final List<BiFunction<GatewayConfig, GatewayConfig, List<String>>> warnings = new ArrayList<>();
    private final List<Counts> counts = new ArrayList<>();
    private final List<Counts> balances = new ArrayList<>();
    private RestoredAccess.Revoked revoked = new RestoredAccess.Revoked(_ -> false, _ -> false, _ -> false);

    /** Finds what a module keeps under the name of a consumer. */
    public interface Counts {
        /** For each policy that counts by consumer, phrases such as "a count of the quota daily". Lazy: few of them may be read. */
        Stream<CompletionStage<List<String>>> of(Consumer consumer, GatewayConfig config);
    }

    /** @param warning gets the configuration before and after a change. It may block */
    public void addWarnings(BiFunction<GatewayConfig, GatewayConfig, List<String>> warning) {
        warnings.add(warning);
    }

    public List<String> warnings(GatewayConfig before, GatewayConfig next) {
        return warnings.stream()
                .flatMap(warning -> warning.apply(before, next).stream())
                .toList();
    }

    public void addCounts(Counts kept) {
        counts.add(kept);
    }

    /** Those of the counts that are money which somebody has paid. */
    public void addBalances(Counts kept) {
        balances.add(kept);
    }

    public List<Counts> balances() {
        return Collections.unmodifiableList(balances);
    }

    public List<Counts> counts() {
        return Collections.unmodifiableList(counts);
    }

    public void exclude(RestoredAccess.Revoked credentials) {
        revoked = credentials;
    }

    public RestoredAccess.Revoked revoked() {
        return revoked;
    }
}
