package io.weir.node.configuration;

import io.weir.config.parse.Configuration;
import io.weir.node.admin.ConfigService;
import io.weir.node.state.Compilation;
import io.weir.node.state.Occasion;
import io.weir.protocol.cluster.ConfigMark;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** This node's live configuration. Readable from any thread, written only by the {@link ConfigFollower}. */
final class LiveConfigState {
    private volatile ConfigService.Live live = new ConfigService.Live(0, "", Configuration.EMPTY);

    private final Map<String, Configuration> proposed = new ConcurrentHashMap<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile boolean caughtUp;
    private volatile boolean awaitsInitial;
    private volatile String failure = "";
    private volatile Optional<Compiling> compiling = Optional.empty();

    /** The revision that this node is staging. */
    record Compiling(ConfigMark mark, Occasion occasion, Compilation compilation) {
        String describe() {
            String work = compilation.work();
            return "the compilation of revision " + mark.number() + (work.isEmpty() ? "" : ": " + work);
        }
    }

    /** @param awaitsInitial the node has a configuration to propose if the cluster has none */
    LiveConfigState(boolean awaitsInitial) {
        this.awaitsInitial = awaitsInitial;
    }

    ConfigService.Live live() {
        return live;
    }

    void activated(ConfigService.Live next) {
        live = next;
        failure = "";

        listeners.forEach(Runnable::run);
    }

    /** Runs the listener now and after each activation. */
    void onActivate(Runnable listener) {
        listeners.add(listener);
        listener.run();
    }

    /** Caches a local proposal, so that staging it here needs no transfer and no second parse. */
    void propose(String hash, Configuration configuration) {
        proposed.put(hash, configuration);
    }

    void withdraw(String hash) {
        proposed.remove(hash);
    }

    Optional<Configuration> proposed(String hash) {
        return Optional.ofNullable(proposed.get(hash));
    }

    void beginCompiling(Compiling next) {
        compiling = Optional.of(next);
    }

    void endCompiling() {
        compiling = Optional.empty();
    }

    Optional<Compiling> compiling() {
        return compiling;
    }

    void caughtUp() {
        caughtUp = true;
    }

    /** The cluster rejected the initial configuration. */
    void initialRefused(String reason) {
        awaitsInitial = false;
        failure = reason;
    }

    /** @return whether the reason changed */
    boolean failed(String reason) {
        boolean known = reason.equals(failure);
        failure = reason;
        return !known;
    }

    /** Why this node cannot apply the cluster's live revision; empty if there is no known failure. */
    String failure() {
        return failure;
    }

    boolean ready() {
        return caughtUp && !(awaitsInitial && live.revision() == 0);
    }
}
