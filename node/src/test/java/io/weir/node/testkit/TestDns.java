package io.weir.node.testkit;

import io.weir.config.model.HostPort;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.List;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** A DNS server on a loopback port. */
public final class TestDns implements AutoCloseable {
    private final DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
    private volatile List<String> records = List.of();
    private volatile boolean failing;

    public TestDns() throws IOException {
        Thread thread = new Thread(this::run, "test-dns");
        thread.setDaemon(true);
        thread.start();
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

    public HostPort address() {
        return new HostPort("127.0.0.1", socket.getLocalPort());
    }

    private void run() {
        try {
            while (true) {
                DatagramPacket packet = new DatagramPacket(new byte[1500], 1500);
                socket.receive(packet);
                packet.setData(reply(new Message(packet.getData())).toWire());
                socket.send(packet);
            }
        } catch (IOException closed) { // the end of the test
        }
    }

    private Message reply(Message query) throws IOException {
        Message reply = new Message(query.getHeader().getID());
        reply.getHeader().setFlag(Flags.QR);
        reply.addRecord(query.getQuestion(), Section.QUESTION);
        boolean fails = failing;
        reply.getHeader().setRcode(fails ? Rcode.SERVFAIL : Rcode.NXDOMAIN);
        for (String line : fails ? List.<String>of() : records) {
            String[] words = line.split(" ", 4);
            Name name = Name.fromString(words[0]);
            int type = Type.value(words[2]);
            if (name.equals(query.getQuestion().getName())) {
                reply.getHeader().setRcode(Rcode.NOERROR);
                if (type == query.getQuestion().getType()) {
                    reply.addRecord(
                            org.xbill.DNS.Record.fromString(
                                    name, type, DClass.IN, Long.parseLong(words[1]), words[3], Name.root),
                            Section.ANSWER);
                }
            }
        }
        return reply;
    }

    @Override
    public void close() {
        socket.close();
    }
}
