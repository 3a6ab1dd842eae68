package io.weir.node.testkit;

import io.weir.config.model.HostPort;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiConsumer;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** A DNS server on a loopback port. */
public final class TestDns implements AutoCloseable {
    private static final int DATAGRAM_BYTES = 512;

    private final ServerSocket streams;
    private final DatagramSocket socket;
    private volatile List<String> records = List.of();
    private volatile boolean failing;
    private volatile BiConsumer<Message, Message> edit = (_, _) -> {};

    public TestDns() throws IOException {
        int port = Ports.lasting(1).getFirst();
        streams = new ServerSocket(port, 8, InetAddress.getLoopbackAddress());
        socket = new DatagramSocket(port, InetAddress.getLoopbackAddress());
        for (Runnable task : List.<Runnable>of(this::run, this::runStreams)) {
            Thread thread = new Thread(task, "test-dns");
            thread.setDaemon(true);
            thread.start();
        }
    }

    /** Replaces all records, each as {@code app.test. 60 A 127.0.0.2}. */
    public void serve(String... lines) {
        records = List.of(lines);
        failing = false;
    }

    /** Replies with SERVFAIL from now on. */
    public void fail() {
        failing = true;
    }

    /** From now on, passes each query and its reply to {@code edit} before the reply is sent. */
    public void edit(BiConsumer<Message, Message> edit) {
        this.edit = edit;
    }

    public HostPort address() {
        return new HostPort("127.0.0.1", socket.getLocalPort());
    }

    private void run() {
        try {
            while (true) {
                DatagramPacket packet = new DatagramPacket(new byte[1500], 1500);
                socket.receive(packet);
                Message reply = reply(new Message(packet.getData()));
                // As Consul does, without the truncation flag.
                while (reply.toWire().length > DATAGRAM_BYTES) {
                    reply.removeRecord(reply.getSection(Section.ANSWER).getFirst(), Section.ANSWER);
                }
                packet.setData(reply.toWire());
                socket.send(packet);
            }
        } catch (IOException closed) { // the end of the test
        }
    }

    private void runStreams() {
        while (!streams.isClosed()) {
            try (Socket client = streams.accept()) {
                DataInputStream in = new DataInputStream(client.getInputStream());
                byte[] reply = reply(new Message(in.readNBytes(in.readUnsignedShort())))
                        .toWire();
                client.getOutputStream()
                        .write(ByteBuffer.allocate(2 + reply.length)
                                .putShort((short) reply.length)
                                .put(reply)
                                .array());
            } catch (IOException closed) { // the client has left, or the test is over
            }
        }
    }

    private Message reply(Message query) throws IOException {
        Message reply = new Message(query.getHeader().getID());
        reply.getHeader().setFlag(Flags.QR);
        reply.getHeader().setFlag(Flags.RA);
        reply.addRecord(query.getQuestion(), Section.QUESTION);
        boolean fails = failing;
        reply.getHeader().setRcode(fails ? Rcode.SERVFAIL : Rcode.NXDOMAIN);
        for (String line : fails ? List.<String>of() : records) {
            String[] words = line.split(" ", 4);
            Name name = Name.fromString(words[0]);
            int type = Type.value(words[2]);
            if (name.equals(query.getQuestion().getName())) {
                reply.getHeader().setRcode(Rcode.NOERROR);
                if (type == query.getQuestion().getType() || type == Type.CNAME) {
                    reply.addRecord(
                            org.xbill.DNS.Record.fromString(
                                    name, type, DClass.IN, Long.parseLong(words[1]), words[3], Name.root),
                            Section.ANSWER);
                }
            }
        }
        edit.accept(query, reply);
        return reply;
    }

    @Override
    public void close() {
        socket.close();
        try {
            streams.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
