package io.weir.node.support;

import java.io.EOFException;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.io.IoClientFactory;
import org.xbill.DNS.io.TcpIoClient;
import org.xbill.DNS.io.UdpIoClient;

/**
 * Sends each query on a socket of its own, in the calling thread. The DNS library's transport has one thread for the whole process,
 * which can die when a server closes a shared TCP connection, and is never replaced. Blocks; thread-safe.
 */
public final class DnsSockets implements IoClientFactory {
    private final LongSupplier clockNanos;

    public DnsSockets(LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
    }

    @Override
    public UdpIoClient createOrGetUdpClient() {
        return (_, server, query, data, maxBytes, timeout) -> {
            try {
                return CompletableFuture.completedFuture(withQuestion(overUdp(server, data, maxBytes, timeout), query));
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
        };
    }

    @Override
    public TcpIoClient createOrGetTcpClient() {
        return (_, server, _, data, timeout) -> {
            try {
                return CompletableFuture.completedFuture(overTcp(server, data, timeout));
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
        };
    }

    private byte[] overUdp(InetSocketAddress server, byte[] query, int maxBytes, Duration timeout) throws IOException {
        long deadlineNanos = clockNanos.getAsLong() + timeout.toNanos();
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(server);
            socket.send(new DatagramPacket(query, query.length));
            byte[] reply = new byte[maxBytes];
            while (true) {
                DatagramPacket packet = new DatagramPacket(reply, reply.length);
                socket.setSoTimeout(millisUntil(deadlineNanos));
                socket.receive(packet);
                // Another id belongs to an earlier query from the same port.
                if (packet.getLength() >= Header.LENGTH && Arrays.equals(reply, 0, 2, query, 0, 2)) {
                    return Arrays.copyOf(reply, packet.getLength());
                }
            }
        }
    }

    /** A server that cannot read a query may reply with only a header, which the library would reject. */
    private static byte[] withQuestion(byte[] reply, Message query) throws IOException {
        Header header = new Header(reply);
        if (header.getRcode() != Rcode.FORMERR || header.getCount(Section.QUESTION) > 0) {
            return reply;
        }
        Message whole = new Message(reply);
        whole.addRecord(query.getQuestion(), Section.QUESTION);
        return whole.toWire();
    }

    private byte[] overTcp(InetSocketAddress server, byte[] query, Duration timeout) throws IOException {
        long deadlineNanos = clockNanos.getAsLong() + timeout.toNanos();
        try (Socket socket = new Socket()) {
            socket.connect(server, millisUntil(deadlineNanos));
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(Short.BYTES + query.length)
                            .putShort((short) query.length)
                            .put(query)
                            .array());
            int length =
                    ByteBuffer.wrap(read(socket, Short.BYTES, deadlineNanos)).getChar();
            return read(socket, length, deadlineNanos);
        }
    }

    private byte[] read(Socket socket, int length, long deadlineNanos) throws IOException {
        byte[] bytes = new byte[length];
        int position = 0;
        while (position < length) {
            socket.setSoTimeout(millisUntil(deadlineNanos));
            int count = socket.getInputStream().read(bytes, position, length - position);
            if (count < 0) {
                throw new EOFException("the server closed the connection");
            }
            position += count;
        }
        return bytes;
    }

    private int millisUntil(long deadlineNanos) throws SocketTimeoutException {
        long millis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - clockNanos.getAsLong());
        if (millis <= 0) {
            throw new SocketTimeoutException("the server did not reply in time");
        }
        return (int) millis;
    }
}
