package io.weir.node.invitations;

import io.weir.config.model.HostPort;
import io.weir.node.invitations.JoinMessages.Reply;
import io.weir.node.invitations.JoinMessages.Request;
import io.weir.node.membership.ClusterTls;
import io.weir.node.state.JoinHandler;
import io.weir.node.state.TlsContexts;
import io.weir.node.support.Daemons;
import io.weir.node.x509.decide.CertificateRules;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** Sends one request to the {@link JoinServer} of a member, after it has verified that member. Blocks. */
final class JoinClient {
    static final Duration CONNECT = Duration.ofSeconds(3);
    private static final Duration HANDSHAKE = Duration.ofSeconds(4);

    /** Longer than the member waits for its log. */
    private static final Duration REPLY = Duration.ofSeconds(8);

    private static final int MAX_REPLY_BYTES = 256 * 1024;

    private final KeyManager[] keys;
    private final String authority;
    private final Set<String> names;
    private final InstantSource clock;

    /** A member that has been verified. */
    record Connection(SSLSocket socket, HostPort member) implements AutoCloseable {
        InetAddress localAddress() {
            return socket.getLocalAddress();
        }

        /** Empty if the member does not accept this client's key. TLS 1.3 reports that only now. */
        Optional<Reply> send(Request request) throws IOException {
            byte[] bytes = JoinMessages.write(request).getBytes(StandardCharsets.UTF_8);
            byte[] reply;
            try {
                socket.setSoTimeout((int) REPLY.toMillis());
                socket.getOutputStream()
                        .write(ByteBuffer.allocate(Integer.BYTES + bytes.length)
                                .putInt(bytes.length)
                                .put(bytes)
                                .array());
                DataInputStream in = new DataInputStream(socket.getInputStream());
                reply = new byte[Math.clamp(in.readInt(), 0, MAX_REPLY_BYTES)];
                in.readFully(reply);
            } catch (SocketTimeoutException e) {
                throw new JoinException(member + " has not replied in time. Repeat the command", e);
            } catch (IOException closed) {
                return Optional.empty();
            }
            return Optional.of(JoinMessages.read(new String(reply, StandardCharsets.UTF_8), Reply.class));
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    /** The outcome for one address: a connection or a problem. */
    private record Attempt(@Nullable Connection connection, String problem) {}

    /**
     * @param authority the fingerprint of the one that has signed the member's certificate
     * @param names of which that certificate has one. An operator's authority may sign other hosts too
     */
    JoinClient(KeyManager[] keys, String authority, Set<String> names, InstantSource clock) {
        this.names = names;
        this.keys = keys;
        this.authority = authority;
        this.clock = clock;
    }

    /** Tries all members at once, and takes the first that is verified. The others drop their connections after a time. */
    Connection connect(List<HostPort> members) throws JoinException {
        BlockingQueue<Attempt> attempts = new LinkedBlockingQueue<>();
        List<String> problems = new ArrayList<>();
        int started = 0;
        for (HostPort member : members) {
            try {
                for (InetAddress address : InetAddress.getAllByName(member.host())) {
                    Daemons.start("weir-join", () -> attempts.add(attempt(member, address)));
                    started++;
                }
            } catch (UnknownHostException _) {
                problems.add("the name " + member.host() + " cannot be resolved. Check this machine's DNS");
            }
        }
        for (; started > 0; started--) {
            Attempt next = next(attempts);
            if (next.connection != null) {
                int others = started - 1;
                Daemons.start("weir-join", () -> closeOthers(attempts, others));
                return next.connection;
            }
            problems.add(next.problem);
        }
        throw new JoinException(
                String.join("\n  and ", problems.stream().distinct().toList()));
    }

    private static Attempt next(BlockingQueue<Attempt> attempts) {
        try {
            Attempt next = attempts.poll(CONNECT.plus(HANDSHAKE).plusSeconds(1).toMillis(), TimeUnit.MILLISECONDS);
            return next != null ? next : new Attempt(null, "a member does not finish its handshake");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return new Attempt(null, "the join was interrupted");
        }
    }

    private static void closeOthers(BlockingQueue<Attempt> attempts, int count) {
        for (int i = 0; i < count; i++) {
            Connection unused = next(attempts).connection;
            if (unused != null) {
                close(unused.socket);
            }
        }
    }

    private Attempt attempt(HostPort member, InetAddress address) {
        Socket plain = new Socket();
        Pin pin = new Pin();
        try {
            plain.connect(new InetSocketAddress(address, member.port()), (int) CONNECT.toMillis());
            plain.setSoTimeout((int) HANDSHAKE.toMillis());
            plain.getOutputStream().write(JoinHandler.MARK);
            SSLContext context = TlsContexts.of(keys, new TrustManager[] {pin});
            SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(plain, null, member.port(), true);
            socket.setEnabledProtocols(new String[] {"TLSv1.3"});
            try {
                socket.startHandshake();
            } catch (IOException e) {
                if (!pin.verified) {
                    throw e;
                }
                // The member has rejected this client's key already, which the request will show.
            }
            return new Attempt(new Connection(socket, member), "");
        } catch (IOException | GeneralSecurityException e) {
            boolean connected = plain.isConnected();
            close(plain);
            return new Attempt(null, connected ? member + " " + pin.problem : unreachable(member, e));
        }
    }

    static String unreachable(HostPort member, Exception cause) {
        return member + " cannot be reached (" + cause.getMessage()
                + "). Check that Weir runs there, and open TCP port " + member.port()
                + " for this machine in the firewall";
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException _) {
            // Nothing is left to release.
        }
    }

    /** Trusts the authority at the end of the member's chain, if that has the expected hash. */
    private final class Pin implements X509TrustManager {
        String problem = "does not reply like a node that admits others. Another program may have that port,"
                + " or the node has lost its data. Run `weir invite` on a member for a new token";
        boolean verified;

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            X509Certificate last = chain[chain.length - 1];
            if (chain.length < 2
                    || !JoinTexts.fingerprint(last).equals(authority)
                    || Collections.disjoint(names, ClusterTls.names(chain[0]))) {
                throw reject("is not a member of the token's cluster, or the cluster has replaced its authority."
                        + " Run `weir invite` on a member for a new token");
            }
            Instant now = clock.instant().truncatedTo(ChronoUnit.SECONDS);
            Optional<String> outdated = CertificateRules.validityProblem(List.of(chain), now);
            if (outdated.isPresent()) {
                throw reject("has a certificate that " + outdated.get() + ", and the clock of this machine shows " + now
                        + ". If that is wrong, set it by NTP, for example with `timedatectl set-ntp true`");
            }
            try {
                ((X509TrustManager) TlsContexts.trusting(List.of(last))[0]).checkServerTrusted(chain, type);
            } catch (GeneralSecurityException | IOException e) {
                throw reject("has a certificate that the token's authority has not signed: " + e.getMessage());
            }
            verified = true;
        }

        private CertificateException reject(String reason) {
            problem = reason;
            return new CertificateException(reason);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw new CertificateException("this side is a client");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
