package io.weir.node.dataplane.exchange;

import io.netty.util.NetUtil;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.KnownHeader;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.ParsedRequest;
import java.util.Arrays;

/**
 * Writes the headers that describe the client and the exchange to the upstream, except those overridden by a route or
 * filter. Stateless.
 */
final class ForwardingHeaders {
    private static final HeaderName[] NAMES = {
        HeaderName.of("x-forwarded-for"),
        HeaderName.of("x-forwarded-proto"),
        HeaderName.of("x-forwarded-host"),
        HeaderName.of("x-request-id")
    };
    private static final int CHAIN = 1;
    private static final int PROTO = 2;
    private static final int HOST = 4;
    private static final int REQUEST_ID = 8;

    private static final byte[] FORWARDED_FOR = Octets.ascii("X-Forwarded-For: ");
    private static final byte[] FORWARDED_PROTO = Octets.ascii("X-Forwarded-Proto: http\r\n");
    private static final byte[] FORWARDED_PROTO_TLS = Octets.ascii("X-Forwarded-Proto: https\r\n");
    private static final byte[] FORWARDED_HOST = Octets.ascii("X-Forwarded-Host: ");
    private static final byte[] COMMA = Octets.ascii(", ");

    private ForwardingHeaders() {}

    /** The bit for a generated header, or 0 if the gateway generates none of that name. */
    static int bit(HeaderName name) {
        for (int i = 0; i < NAMES.length; i++) {
            if (NAMES[i].equals(name)) {
                return 1 << i;
            }
        }
        return 0;
    }

    /**
     * Extends a trusted peer's forwarding chain, or starts a new one.
     *
     * @param withheld bits of the headers to omit
     * @param otherSource whether the listener takes the client from another header, and so does not trust the chain
     */
    static void write(
            HeadBuffer out, ParsedRequest request, ClientPeer peer, RequestId id, int withheld, boolean otherSource) {
        HeaderTable fields = request.headers();
        boolean proto = (withheld & PROTO) != 0;
        boolean host = (withheld & HOST) != 0 || request.authorityEnd() == request.authorityStart();
        if ((withheld & CHAIN) == 0 && otherSource) {
            newChain(out, request, peer);
        } else if ((withheld & CHAIN) == 0) {
            chain(out, request, peer);
        }
        for (int field = 0; peer.trusted() && field < fields.count(); field++) {
            int known = fields.known(field);
            proto |= known == KnownHeader.X_FORWARDED_PROTO;
            host |= known == KnownHeader.X_FORWARDED_HOST;
        }
        if (!proto) {
            out.add(peer.secure() ? FORWARDED_PROTO_TLS : FORWARDED_PROTO);
        }
        if (!host) {
            out.add(FORWARDED_HOST)
                    .add(request.buffer(), request.authorityStart(), request.authorityEnd())
                    .line();
        }
        if ((withheld & REQUEST_ID) == 0) {
            id.writeTo(out);
        }
    }

    private static void newChain(HeadBuffer out, ParsedRequest request, ClientPeer peer) {
        out.add(FORWARDED_FOR);
        if (!Arrays.equals(request.clientAddress(), peer.address())) {
            out.add(NetUtil.bytesToIpAddress(request.clientAddress())).add(COMMA);
        }
        out.add(peer.text()).line();
    }

    private static void chain(HeadBuffer out, ParsedRequest request, ClientPeer peer) {
        HeaderTable fields = request.headers();
        out.add(FORWARDED_FOR);
        for (int field = 0; peer.trusted() && field < fields.count(); field++) {
            if (fields.known(field) == KnownHeader.X_FORWARDED_FOR) {
                out.add(request.buffer(), fields.valueStart(field), fields.valueEnd(field))
                        .add(COMMA);
            }
        }
        out.add(peer.text()).line();
    }
}
