package io.weir.node.testkit;

import io.weir.node.support.LocalPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Ports for processes that must be told theirs. Each test JVM has a range of its own below the ephemeral ports, so a port
 * stays free until its process starts, or starts again.
 */
public final class Ports {
    private static final int RANGE = 2_100;
    private static final int PID = (int) ProcessHandle.current().pid();
    /** Lies between the base ports and the single ports. The JVM listens there until it ends, which reserves the range. */
    private static final int CLAIM = 1_550;

    private static final ServerSocket CLAIMED = claimRange();
    private static final int LOWEST = CLAIMED.getLocalPort() - CLAIM;

    /** Base ports come from the start of the range, single ports from its end. */
    private static final int SPAN = 500;

    private static final int STEP = 9;

    private static int position = PID % SPAN;

    private Ports() {}

    private static ServerSocket claimRange() {
        List<IOException> taken = new ArrayList<>();
        for (int lowest = 11_000; lowest < 32_000; lowest += RANGE) {
            try {
                return new ServerSocket(lowest + CLAIM, 1, InetAddress.getLoopbackAddress());
            } catch (IOException e) {
                taken.add(e);
            }
        }
        throw new AssertionError("other test JVMs have all ranges of ports: " + taken);
    }

    /** Different free ports. */
    public static List<Integer> lasting(int count) {
        return IntStream.range(0, count)
                .mapToObj(_ -> next(LOWEST + RANGE - SPAN, LocalPorts::isFree))
                .toList();
    }

    /** A base port whose whole demo is free: five ports each from the offsets 0, 100, 200, 363 and 1021. */
    public static int freeDemoBase() {
        return next(
                LOWEST,
                base -> IntStream.of(0, 100, 200, 363, 1021)
                        .flatMap(offset -> IntStream.range(base + offset, base + offset + 5))
                        .allMatch(LocalPorts::isFree));
    }

    private static synchronized int next(int first, IntPredicate suitable) {
        for (int i = 0; i < SPAN; i++) {
            position = (position + STEP) % SPAN;
            if (suitable.test(first + position)) {
                return first + position;
            }
        }
        throw new AssertionError("no port from " + first + " on is free");
    }
}
