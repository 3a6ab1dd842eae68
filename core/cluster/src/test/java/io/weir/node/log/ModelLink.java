package io.weir.node.log;

import io.weir.node.cluster.decide.LinkState;
import io.weir.protocol.cluster.EdgeMessage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Runs the real {@link LinkState} of an edge node in a {@link ModelSystem}, and sets the home of its client of the log. */
final class ModelLink implements LinkState.Effects {
    /** Whether it has been up once. */
    boolean joined;
    /** Whether it has no home, or one without a majority. */
    boolean isolated;

    private final World world;
    private final ModelSystem system;
    private final LinkState state;
    private List<EdgeMessage.Node> members = List.of();
    private boolean ended;

    ModelLink(World world, ModelSystem system) {
        this.world = world;
        this.system = system;
        state = new LinkState(ModelRoster.node(world, system, true), this, now());
        tick();
    }

    private long now() {
        return world.now * 1_000_000;
    }

    private void tick() {
        if (system.runs() && !ended) {
            state.tick(now());
            system.run.serverLoop.schedule(this::tick, LinkState.HEARTBEAT.toMillis());
        }
    }

    void receive(EdgeMessage message) {
        state.onMessage(message, now());
    }

    /** The node has become a voter. */
    void end() {
        ended = true;
        state.leave();
        system.run.home = null;
    }

    @Override
    public void send(String core, EdgeMessage message) {
        ModelRoster.send(world, system, core, to -> to.roster.receive(message));
    }

    @Override
    public void search() {
        world.cores()
                .forEach(core -> send(
                        core.address,
                        new EdgeMessage.Find(system.machine().address, List.of(ModelRoster.region(world, system)))));
    }

    @Override
    public List<String> nearCores() {
        return members.stream()
                .filter(node -> world.roundTripMillis > 0
                        && node.reachable()
                        && node.roles().contains(ModelRoster.region(world, system)))
                .map(EdgeMessage.Node::address)
                .filter(address -> world.cores().stream().anyMatch(core -> core.address.equals(address)))
                .toList();
    }

    @Override
    public boolean hasEnded(String core) {
        return false;
    }

    @Override
    public boolean isStarved() {
        return false;
    }

    @Override
    public boolean isIdle() {
        return false;
    }

    @Override
    public long revision() {
        return 0;
    }

    @Override
    public void registered(String core) {
        world.trace(system.machine().name + " has the home " + core);
        system.run.home = world.machines.stream()
                .filter(machine -> machine.address.equals(core))
                .findFirst()
                .orElse(null);
        system.run.client.repeat();
        system.run.client.sync();
    }

    @Override
    public void reconnected() {}

    @Override
    public void setHomeRevision(long revision) {}

    @Override
    public long entriesDigest() {
        return system.run.client.position().digest();
    }

    @Override
    public void repairEntries() {
        system.run.client.sync();
    }

    @Override
    public void publish(List<EdgeMessage.Node> all, @Nullable String leader, boolean cutOff) {
        members = all;
        joined = true;
        isolated = cutOff;
    }

    @Override
    public void setRoundTrips(String home, Map<String, Duration> fromHome) {}

    @Override
    public void isolated() {
        isolated = true;
        system.run.home = null;
    }

    @Override
    public void left() {}

    @Override
    public void warn(String core, String reason) {}
}
