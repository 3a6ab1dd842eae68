package io.weir.node.testkit;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A long-distance link for {@link Namespaces}. Not every kernel has netem, so packets come here through a tunnel. It keeps their order. */
public final class SlowLink implements AutoCloseable {
    private static final int MTU = 1500;

    private final DatagramSocket socket = new DatagramSocket(0, InetAddress.getByName(Namespaces.ROUTER));
    private final ScheduledExecutorService sender = Executors.newSingleThreadScheduledExecutor();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong lost = new AtomicLong();

    /**
     * @param delay in each direction
     * @param jitter the most that is added to the delay
     * @param loss the share of packets that are dropped
     */
    public SlowLink(Duration delay, Duration jitter, double loss, long seed) throws IOException {
        socket.setReceiveBufferSize(1 << 22);
        new Thread(() -> relay(delay, jitter, loss, new SplittableRandom(seed)), "slow-link").start();
    }

    int port() {
        return socket.getLocalPort();
    }

    /** Of all packets so far, with the headers of IP and TCP. */
    public long bytes() {
        return bytes.get();
    }

    public long lostPackets() {
        return lost.get();
    }

    private void relay(Duration delay, Duration jitter, double loss, SplittableRandom random) {
        Queue<DatagramPacket> underWay = new ConcurrentLinkedQueue<>();
        Callable<Boolean> sendOldest = () -> {
            socket.send(underWay.remove());
            return true;
        };
        try {
            while (true) {
                DatagramPacket packet = new DatagramPacket(new byte[MTU], MTU);
                socket.receive(packet);
                bytes.addAndGet(packet.getLength());
                if (random.nextDouble() < loss) {
                    lost.incrementAndGet();
                } else {
                    underWay.add(packet);
                    sender.schedule(
                            sendOldest, delay.toNanos() + random.nextLong(jitter.toNanos() + 1), TimeUnit.NANOSECONDS);
                }
            }
        } catch (IOException closed) {
            sender.shutdownNow();
        }
    }

    @Override
    public void close() {
        socket.close();
    }
}
