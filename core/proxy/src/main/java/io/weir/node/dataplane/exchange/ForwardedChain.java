package io.weir.node.dataplane.exchange;

import io.weir.node.state.AddressLists.Networks;
import io.weir.node.support.LogThrottle;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.KnownHeader;
import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.value.IpAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the client behind trusted proxies: the last address in {@code X-Forwarded-For} that is not itself one of them. Only used where the
 * peer is trusted.
 */
final class ForwardedChain {
    private static final Logger LOG = LoggerFactory.getLogger(ForwardedChain.class);
    private static final LogThrottle WARNINGS = new LogThrottle();
    /** It always ends with a port, and has no brackets. So its IPv6 addresses cannot be read without knowing that. */
    private static final HeaderName CLOUDFRONT = HeaderName.of("cloudfront-viewer-address");

    private ForwardedChain() {}

    /**
     * The client address, or null if the headers name no client. One that cannot be read is {@code 0.0.0.0}: it must not get the rights
     * of the proxy's address.
     *
     * @param source the header to read in place of {@code X-Forwarded-For}
     */
    static byte @Nullable [] client(ParsedRequest request, Networks trust, @Nullable HeaderName source) {
        HeaderTable fields = request.headers();
        byte[] best = null;
        for (int field = fields.count() - 1; field >= 0; field--) {
            boolean reports = source == null
                    ? fields.known(field) == KnownHeader.X_FORWARDED_FOR
                    : source.matches(request.buffer(), fields.nameStart(field), fields.nameEnd(field));
            if (!reports) {
                continue;
            }
            String[] elements = request.text(fields.valueStart(field), fields.valueEnd(field))
                    .split(",", -1);
            for (int i = elements.length - 1; i >= 0; i--) {
                String element = elements[i].trim();
                if (element.isEmpty()) {
                    return best; // a proxy has passed on a header without a value, so nobody vouches for what comes
                    // before
                }
                best = address(element, source != null && source.equals(CLOUDFRONT));
                if (best == null) {
                    return unreadable(request, source);
                }
                if (!trust.contains(best)) {
                    return best;
                }
            }
        }
        return best;
    }

    private static byte[] unreadable(ParsedRequest request, @Nullable HeaderName source) {
        if (WARNINGS.tryAcquire()) {
            LOG.warn(
                    "listener {}: a trusted proxy has sent something other than an address in {}; such clients count as 0.0.0.0",
                    request.listener(),
                    source == null ? "X-Forwarded-For" : source);
        }
        return IpAddress.unknownClient();
    }

    /** With or without a port, brackets or a zone. */
    private static byte @Nullable [] address(String text, boolean hasPort) {
        int colon = text.lastIndexOf(':');
        if (text.startsWith("[") && text.indexOf(']') > 0) {
            return withoutZone(text.substring(1, text.indexOf(']')));
        }
        byte[] whole = hasPort ? null : withoutZone(text);
        if (whole != null) {
            return whole;
        }
        boolean endsWithPort = colon > 0 && IpAddress.number(text.substring(colon + 1), 65_535) >= 0;
        byte[] beforePort = endsWithPort ? withoutZone(text.substring(0, colon)) : null;
        return beforePort == null && hasPort ? withoutZone(text) : beforePort;
    }

    private static byte @Nullable [] withoutZone(String text) {
        int zone = text.indexOf('%');
        return IpAddress.parse(zone > 0 && text.indexOf(':') >= 0 ? text.substring(0, zone) : text);
    }
}
