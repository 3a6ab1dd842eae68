package io.weir.node.dataplane.http3;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Arrays;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Relays the packets of one client. It drops and reorders some of them by a seed, and can change its own address. */
final class UdpRelay implements AutoCloseable {
    final AtomicInteger dropped = new AtomicInteger();
    final AtomicInteger reordered = new AtomicInteger();

    /** Retry packets from the gateway (RFC 9000 §17.2.5). */
    final AtomicInteger retries = new AtomicInteger();

    private final DatagramSocket front = new DatagramSocket(new InetSocketAddress("127.0.0.1", 0));
    private final InetSocketAddress gateway;
    private final long seed;
    private final double share;
    private final Set<DatagramSocket> reached = ConcurrentHashMap.newKeySet();
    private volatile DatagramSocket back;
    private volatile boolean oneWay;
    private volatile @Nullable SocketAddress client;

    /** @param share of the packets in each direction that is dropped; as many again are overtaken by the next one */
    UdpRelay(InetSocketAddress gateway, long seed, double share) throws IOException {
        this.gateway = gateway;
        this.seed = seed;
        this.share = share;
        back = newBack("127.0.0.1");
        relay(front, new Random(seed));
    }

    InetSocketAddress address() {
        return (InetSocketAddress) front.getLocalSocketAddress();
    }

    /** Goes on from another port of that loopback address, as a NAT does. From now on, no packet reaches the client. */
    void rebindOneWay(String ip) throws IOException {
        oneWay = true;
        DatagramSocket before = back;
        back = newBack(ip);
        before.close();
    }

    /** Whether the gateway has sent a packet to the current address. */
    boolean isReached() {
        return reached.contains(back);
    }

    private DatagramSocket newBack(String ip) throws IOException {
        DatagramSocket socket = new DatagramSocket(new InetSocketAddress(ip, 0));
        relay(socket, new Random(~seed));
        return socket;
    }

    private void relay(DatagramSocket from, Random random) {
        Thread thread = new Thread(
                () -> {
                    byte[] held = null;
                    while (!from.isClosed()) {
                        try {
                            byte[] packet = receive(from);
                            double draw = random.nextDouble();
                            if (draw < share) {
                                dropped.incrementAndGet();
                            } else if (draw < 2 * share && held == null) {
                                held = packet;
                                reordered.incrementAndGet();
                            } else {
                                forward(from, packet);
                                if (held != null) {
                                    forward(from, held);
                                    held = null;
                                }
                            }
                        } catch (IOException closed) {
                            held = null;
                        }
                    }
                },
                "udp-relay");
        thread.setDaemon(true);
        thread.start();
    }

    private byte[] receive(DatagramSocket from) throws IOException {
        DatagramPacket packet = new DatagramPacket(new byte[2048], 2048);
        from.receive(packet);
        byte[] bytes = Arrays.copyOf(packet.getData(), packet.getLength());
        if (from.equals(front)) {
            client = packet.getSocketAddress();

        } else if ((bytes[0] & 0xb0) == 0xb0) {
            retries.incrementAndGet();
        }
        return bytes;
    }

    private void forward(DatagramSocket from, byte[] packet) throws IOException {
        boolean up = from.equals(front);
        reached.add(from);
        if (up || !oneWay) {
            (up ? back : front).send(new DatagramPacket(packet, packet.length, up ? gateway : client));
        }
    }

    @Override
    public void close() {
        front.close();
        back.close();
    }
}
