package io.weir.node.dataplane.http1;

import io.netty.buffer.ByteBuf;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.weir.node.dataplane.exchange.Exchange;
import io.weir.node.dataplane.http2.Http2Preface;
import io.weir.node.dataplane.tls.TlsConnection;
import org.jspecify.annotations.Nullable;

/** Detects a connection's HTTP version: by ALPN over TLS, by the first bytes in plaintext (RFC 9113 §3). */
final class ProtocolDetector {
    private static final String HTTP1 = "http/1.1";

    private final Http1ClientConnection connection;
    private final @Nullable TlsConnection tls;
    private boolean undecided;
    private boolean begun;

    /** @param tls null for plaintext */
    ProtocolDetector(Http1ClientConnection connection, @Nullable TlsConnection tls) {
        this.connection = connection;
        this.tls = tls;
    }

    void begin() {
        undecided = tls == null && supports("h2c");
        // Until the protocol is known, only the listener itself is judged.
        connection.admission().established(connection, tls == null && !undecided ? HTTP1 : null);
    }

    private boolean supports(String protocol) {
        return connection.settings().protocols().contains(protocol);
    }

    /** Rejects a connection that exceeds the limit. */
    void reject() {
        if (tls != null) {
            connection.abort(); // an error response is not worth a handshake
        } else if (supports(HTTP1)) {
            connection.currentExchange().reject(Exchange.TOO_MANY_CONNECTIONS);
        } else {
            connection.switchToHttp2().reject();
        }
    }

    /** Whether the bytes received so far, {@code in}, indicate HTTP/1.1. */
    boolean isHttp1(ByteBuf in) {
        return !undecided || decide(in);
    }

    private boolean decide(ByteBuf in) {
        Http2Preface preface = Http2Preface.of(in);
        if (preface == Http2Preface.UNDECIDED) {
            if (!begun) { // the timeout starts at the first byte
                begun = true;
                connection.setDeadline(System.nanoTime() + connection.settings().headNanos());
            }
            return false;
        }
        undecided = false;
        if (preface == Http2Preface.HTTP2) {
            connection.switchToHttp2(in);
            return false;
        }
        if (!supports(HTTP1)) {
            connection.currentExchange().reject(Exchange.HTTP2_ONLY);
        } else {
            connection.admission().established(connection, HTTP1);
        }
        return true;
    }

    void onHandshake(SslHandshakeCompletionEvent handshake) {
        TlsConnection known = tls;
        if (known == null) {
            return;
        }
        if (!handshake.isSuccess()) {
            known.failed(handshake.cause());
        } else if (!known.established()) {
            connection.closeAfterResponse(false);
        } else if (known.isHttp2()) {
            connection.switchToHttp2();
        } else {
            connection.awaitRequest();
            connection.admission().established(connection, HTTP1);
        }
    }
}
