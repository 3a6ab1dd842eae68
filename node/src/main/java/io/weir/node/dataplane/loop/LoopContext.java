package io.weir.node.dataplane.loop;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoop;
import io.weir.node.balancing.BalancingPicker;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.EndpointStatus;
import io.weir.node.state.Snapshots;
import io.weir.node.state.TrafficRecorder;
import io.weir.node.support.PeriodicWork;
import io.weir.protocol.http.value.HttpDate;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** One event loop and its resources. All but {@link #events()} is confined to that loop. */
public final class LoopContext {
    /** A longer interval between two ticks means that the loop was late. */
    private static final long LATE_NANOS = 100_000_000;

    private final int index;
    private final EventLoop events;
    private final Sockets sockets;
    private final Snapshots snapshots;
    private final BalancingPicker picker;
    private final TrafficRecorder recorder;
    private final LoopTimer timer = new LoopTimer(System.nanoTime());
    private final LoopCounters counters = new LoopCounters();
    private final EndpointChannels channels = new EndpointChannels();
    private final HeadBuffer headBytes = new HeadBuffer();
    private final DateLine dateLine = new DateLine();
    private final Consumer<EndpointStatus> ejected;
    private long random;
    private volatile long turnedAt = System.nanoTime();

    /** @param ejected called on the loop when an endpoint reaches its consecutive-failure threshold */
    public LoopContext(
            int index,
            EventLoop events,
            Sockets sockets,
            Snapshots snapshots,
            BalancingPicker picker,
            TrafficRecorder recorder,
            Consumer<EndpointStatus> ejected) {
        this.index = index;
        this.events = events;
        this.sockets = sockets;
        this.snapshots = snapshots;
        this.picker = picker;
        this.recorder = recorder;
        this.ejected = ejected;
        this.random = new java.security.SecureRandom().nextLong() | 1;
    }

    /** Starts the timer. Call once, from any thread. */
    public void start() {
        long tick = LoopTimer.tickNanos();
        PeriodicWork.register("event-loop-timeouts", Duration.ofNanos(tick));
        events.scheduleWithFixedDelay(this::tick, tick, tick, TimeUnit.NANOSECONDS);
    }

    private void tick() {
        long now = System.nanoTime();
        timer.postpone(Math.max(0, now - turnedAt - LATE_NANOS));
        turnedAt = now;
        timer.advance(now);
    }

    /** The time since the loop last ran its timers. Any thread. */
    public long stalledNanos() {
        return System.nanoTime() - turnedAt;
    }

    public int index() {
        return index;
    }

    public EventLoop events() {
        return events;
    }

    public Sockets sockets() {
        return sockets;
    }

    public NetworkMemory memory() {
        return sockets.memory();
    }

    /** Opens a connection for traffic. Fails with {@link Sockets.NoSocketException} if the node has no socket left. */
    public ChannelFuture connect(EndpointPlan endpoint, int timeoutMillis, ChannelHandler handler) {
        ChannelFuture connecting = sockets.connect(this, endpoint, timeoutMillis, handler, true);
        if (connecting.channel().isOpen()) {
            channels.add(connecting.channel(), endpoint.status());
        }
        return connecting;
    }

    /** Probes may exceed the limit on sockets, so that a full node does not take its endpoints for dead. */
    public ChannelFuture connectProbe(EndpointPlan endpoint, int timeoutMillis, ChannelHandler handler) {
        return sockets.connect(this, endpoint, timeoutMillis, handler, false);
    }

    public EndpointChannels channels() {
        return channels;
    }

    public Snapshots snapshots() {
        return snapshots;
    }

    public BalancingPicker picker() {
        return picker;
    }

    public TrafficRecorder recorder() {
        return recorder;
    }

    public LoopTimer timer() {
        return timer;
    }

    public LoopCounters counters() {
        return counters;
    }

    public HeadBuffer headBytes() {
        return headBytes;
    }

    public DateLine dateLine() {
        return dateLine;
    }

    public Consumer<EndpointStatus> ejected() {
        return ejected;
    }

    /** 64 random bits (xorshift64*, Vigna 2016): for balancing and request ids, not for secrets. */
    public long random() {
        random ^= random >>> 12;
        random ^= random << 25;
        random ^= random >>> 27;
        return random * 0x2545F4914F6CDD1DL;
    }

    /** The {@code Date} response header (RFC 9110 §6.6.1), formatted once per second. One per loop. */
    public static final class DateLine {
        private long second = -1;
        private byte[] line = new byte[0];

        /** The complete line with CRLF. Must not be modified. */
        public byte[] line() {
            long now = System.currentTimeMillis() / 1000;
            if (now != second) {
                second = now;
                line = ("Date: " + HttpDate.format(now) + "\r\n").getBytes(StandardCharsets.US_ASCII);
            }
            return line;
        }
    }
}
