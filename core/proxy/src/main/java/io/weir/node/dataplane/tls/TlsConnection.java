package io.weir.node.dataplane.tls;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import io.weir.node.dataplane.decide.SiteTable;
import io.weir.node.internals.netty.BoringSslInternals;
import io.weir.node.state.TrafficRecorder;
import io.weir.node.state.TrafficRecorder.TlsHandshakeOutcome;
import io.weir.policy.api.ClientTls;
import io.weir.protocol.http.value.IpAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.security.cert.Certificate;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** The TLS state of a client connection. Confined to its loop. */
public final class TlsConnection {
    private static final byte[] NOTHING = {};

    private ListenerTlsContext front;
    private final TrafficRecorder recorder;
    private final long begunMillis = System.currentTimeMillis();
    private @Nullable SslHandler handler;
    private @Nullable ServerCertificate shown;
    private @Nullable ClientTls client;
    /** Stands in for {@link #client} while a listener that ignores invalid certificates has no current revocation list for it. */
    private @Nullable ClientTls anonymous;

    private byte[] requestLines = NOTHING;
    private String serverName = "";
    private @Nullable SiteTable sites;
    private String site = "";
    private boolean challenge;
    private boolean resumedSession;
    private boolean ended;

    /** The listener's context and the trust by which the fields below were set. */
    private @Nullable ListenerTlsContext judgedContext;

    private @Nullable ClientTrust judgedTrust;
    private boolean outdated;
    private boolean revoked;
    private long certificateEndMillis = Long.MAX_VALUE;
    private long listEndMillis = Long.MAX_VALUE;

    /** What a handshake with the same client certificate would find now. */
    public enum Standing {
        ADMITTED,
        /** Its issuer has no current revocation list. */
        LIST_EXPIRED,
        EXPIRED,
        /** Also if it is no longer trusted, or if there is none and one is required. */
        REVOKED
    }

    public TlsConnection(ListenerTlsContext front, TrafficRecorder recorder) {
        this.front = front;
        this.recorder = recorder;
    }

    ListenerTlsContext front() {
        return front;
    }

    /** Changes to the context of the server name's site, if that has one, and returns it. */
    ListenerTlsContext enterSite(String name) {
        front = front.forName(name);
        return front;
    }

    /** @param responsesChallenge whether this is an ACME challenge, so that no request follows */
    void chosen(SslHandler newHandler, ServerCertificate certificate, String name, boolean responsesChallenge) {
        handler = newHandler;
        shown = certificate;
        serverName = name;
        challenge = responsesChallenge;
    }

    /** Records the handshake outcome, unless one is already recorded. */
    public void end(TlsHandshakeOutcome how) {
        if (!ended) {
            ended = true;
            recorder.handshakeEnded(front.listener(), how);
        }
    }

    /** The connection is passed through or rejected, so there is no handshake to record. */
    void omitHandshake() {
        ended = true;
    }

    /** The site of the server name that the client asked for. */
    @SuppressWarnings("ReferenceEquality") // each revision has its own table
    public String site(SiteTable current) {
        if (sites != current) {
            sites = current;
            site = current.find(serverName);
        }
        return site;
    }

    /** Records a handshake failure reported by the engine. */
    public void failed(Throwable cause) {
        end(HandshakeFailure.of(cause));
    }

    /** Called after a successful handshake. Returns false if the connection should be closed. */
    public boolean established() {
        SslHandler known = handler;
        if (known == null) {
            return false;
        }
        return established(known.engine(), new HandshakeInfo(known.engine()).isResumed(begunMillis));
    }

    /** Selects the certificate of a QUIC handshake. Without this call, or without a certificate, the handshake fails. */
    public void chooseForQuic(SSLEngine engine, @Nullable String name) {
        serverName = name == null ? "" : name.toLowerCase(Locale.ROOT);
        shown = QuicTlsContext.choose(front, engine, serverName);
        if (shown == null) {
            end(TlsHandshakeOutcome.UNKNOWN_NAME);
        }
    }

    /** As {@link #established()}, for an engine without a handler. */
    public boolean established(SSLEngine engine, boolean resumed) {
        ClientTls tls = new HandshakeInfo(engine).client(serverName);
        ClientTrust trust = front.trust();
        if (trust != null && !tls.clientChain().isEmpty() && trust.ignores(tls.clientChain())) {
            tls = new ClientTls(
                    engine.getSession().getProtocol(), engine.getSession().getCipherSuite(), serverName, List.of());
        }
        boolean accepted =
                tls.clientChain().isEmpty() || !resumed || trust != null && trust.stillAccepts(tls.clientChain());
        if (!accepted) {
            end(TlsHandshakeOutcome.CLIENT_CERTIFICATE);
            return false;
        }
        end(resumed ? TlsHandshakeOutcome.RESUMED : TlsHandshakeOutcome.FULL);
        client = tls;
        resumedSession = resumed;
        judgedTrust = shown == null ? trust : shown.trust();
        if (trust != null && !tls.clientChain().isEmpty()) {
            certificateEndMillis = trust.endMillis(tls.clientChain());
        }
        return !challenge;
    }

    /**
     * Judges the connection by the listener's current settings. Unless those have changed, it only compares references and times.
     *
     * @param current null if the listener has no TLS any more
     */
    public Standing standing(@Nullable ListenerTlsContext current, InstantSource clock) {
        follow(current);
        if (revoked) {
            return Standing.REVOKED;
        }
        if (certificateEndMillis == Long.MAX_VALUE) {
            return Standing.ADMITTED;
        }
        long now = clock.millis();
        if (now >= certificateEndMillis) {
            return Standing.EXPIRED;
        }
        if (now < listEndMillis) {
            return Standing.ADMITTED;
        }
        ClientTls known = client;
        if (known == null || judgedTrust == null || !judgedTrust.isLenient()) {
            return Standing.LIST_EXPIRED;
        }
        if (anonymous == null) {
            anonymous = new ClientTls(known.protocol(), known.cipher(), serverName, List.of());
        }
        return Standing.ADMITTED;
    }

    /** Whether the listener would reject the version or the server name of this connection. */
    public boolean isOutdated(@Nullable ListenerTlsContext current) {
        follow(current);
        return outdated;
    }

    /** In Unix milliseconds; {@code Long.MAX_VALUE} without a client certificate. */
    public long certificateEndMillis() {
        return certificateEndMillis;
    }

    @SuppressWarnings("ReferenceEquality") // each revision and each reload makes new objects
    private void follow(@Nullable ListenerTlsContext current) {
        ClientTls known = client;
        if (known == null || current == null || current == judgedContext && front.trust() == judgedTrust) {
            return;
        }
        ListenerTlsContext next = current.forName(serverName);
        outdated |= next != front && !next.admits(known);
        judgedContext = current;
        anonymous = null;
        front = next;
        ClientTrust trust = next.trust();
        List<X509Certificate> chain = known.clientChain();
        if (chain.isEmpty()) {
            revoked |= ServerContextFactory.clientAuth(next.settings()) == ClientAuth.REQUIRE;
        } else if (trust == null) { // nothing vouches for the certificate any more, and none is needed
            chain = List.of();
            client = new ClientTls(known.protocol(), known.cipher(), serverName, chain);
            certificateEndMillis = Long.MAX_VALUE;
        } else {
            revoked |= !trust.stillTrusts(chain, judgedTrust);
            listEndMillis = trust.listEndMillis(chain);
        }
        judgedTrust = trust;
        boolean forwards =
                trust != null && next.settings().client().orElseThrow().forward();
        requestLines = forwards ? ClientCertificateLines.of(chain) : NOTHING;
    }

    /** Null before the handshake is over. */
    public @Nullable ClientTls client() {
        return anonymous == null ? client : anonymous;
    }

    /** Valid after the handshake. */
    public boolean isResumed() {
        return resumedSession;
    }

    /** Header lines that forward the client certificate (RFC 9440); empty if it is not forwarded. */
    public byte[] requestLines() {
        return anonymous == null ? requestLines : NOTHING;
    }

    /** Whether HTTP/2 was negotiated; valid after the handshake. */
    public boolean isHttp2() {
        SslHandler known = handler;
        return known != null && "h2".equals(known.applicationProtocol());
    }

    /** Whether the server certificate covers the host {@code buffer[start, end)}. */
    public boolean covers(byte[] buffer, int start, int end) {
        ServerCertificate known = shown;
        if (known == null) {
            return false;
        }
        return buffer[start] == '['
                ? known.names().names().covers(address(buffer, start, end))
                : known.names().covers(buffer, start, end);
    }

    /** Normalizes a bracketed IPv6 address for comparison with certificate names. */
    private static String address(byte[] buffer, int start, int end) {
        String text = new String(buffer, start + 1, end - start - 2, StandardCharsets.ISO_8859_1);
        byte[] bytes = NetUtil.createByteArrayFromIpAddressString(text);
        return bytes == null ? "" : IpAddress.text(bytes);
    }

    /** Sends close_notify; completes when it is written. */
    public ChannelFuture closeOutbound(Channel channel) {
        SslHandler known = handler;
        return known == null ? channel.newSucceededFuture() : known.closeOutbound();
    }

    /** Closes at once, without close_notify. */
    public void abort(Channel channel) {
        ChannelHandlerContext context =
                handler == null ? null : channel.pipeline().context(handler);
        if (context == null) {
            channel.close();
        } else {
            context.close();
        }
    }

    /** Classifies TLS engine exceptions. */
    private static final class HandshakeFailure {
        private HandshakeFailure() {}

        static TlsHandshakeOutcome of(Throwable cause) {
            for (Throwable one = cause; one != null; one = next(one)) {
                if (one instanceof ClosedChannelException) {
                    return TlsHandshakeOutcome.GONE;
                }
                if (one instanceof CertificateException || isAboutCertificate(one)) {
                    return TlsHandshakeOutcome.CLIENT_CERTIFICATE;
                }
            }
            return TlsHandshakeOutcome.FAILED;
        }

        private static @Nullable Throwable next(Throwable one) {
            return one.getCause();
        }

        /** Matches the BoringSSL and JDK messages for a missing client certificate, and that of QUIC for a rejected one. */
        private static boolean isAboutCertificate(Throwable one) {
            String message = String.valueOf(one.getMessage());
            return message.contains("PEER_DID_NOT_RETURN_A_CERTIFICATE")
                    || message.contains("CERTIFICATE_VERIFY_FAILED")
                    || message.contains("Empty client certificate");
        }
    }

    /** Builds the {@code Client-Cert} and {@code Client-Cert-Chain} headers (RFC 9440). */
    private static final class ClientCertificateLines {
        private ClientCertificateLines() {}

        /** @param chain the client's certificate first; if empty, so is the result */
        static byte[] of(List<X509Certificate> chain) {
            if (chain.isEmpty()) {
                return new byte[0];
            }
            StringBuilder lines = new StringBuilder("Client-Cert: ")
                    .append(item(chain.getFirst()))
                    .append("\r\n");
            if (chain.size() > 1) {
                String rest = String.join(
                        ", ",
                        chain.subList(1, chain.size()).stream()
                                .map(ClientCertificateLines::item)
                                .toList());
                lines.append("Client-Cert-Chain: ").append(rest).append("\r\n");
            }
            return lines.toString().getBytes(StandardCharsets.US_ASCII);
        }

        /** A byte sequence (RFC 8941 §3.3.5). */
        private static String item(X509Certificate certificate) {
            try {
                return ":" + Base64.getEncoder().encodeToString(certificate.getEncoded()) + ":";
            } catch (CertificateEncodingException e) {
                throw new IllegalStateException("a received certificate cannot be encoded", e);
            }
        }
    }

    /** Reads handshake results from an engine. */
    record HandshakeInfo(SSLEngine engine) {
        /** Whether the session was resumed. */
        boolean isResumed(long begunMillis) {
            if (engine instanceof ReferenceCountedOpenSslEngine boring) {
                return BoringSslInternals.isResumed(boring);
            }
            return engine.getSession().getCreationTime() < begunMillis; // the JDK has no API for this
        }

        ClientTls client(String serverName) {
            SSLSession session = engine.getSession();
            return new ClientTls(session.getProtocol(), session.getCipherSuite(), serverName, chain(session));
        }

        private List<X509Certificate> chain(SSLSession session) {
            if (!engine.getWantClientAuth() && !engine.getNeedClientAuth()) {
                return List.of();
            }
            try {
                List<X509Certificate> chain = new ArrayList<>();
                for (Certificate one : session.getPeerCertificates()) {
                    chain.add((X509Certificate) one);
                }
                return chain;
            } catch (SSLPeerUnverifiedException none) {
                return List.of();
            }
        }
    }
}
