package io.weir.node.dataplane.exchange;

import io.weir.protocol.http.FieldTable;
import io.weir.protocol.http.KnownField;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.value.IpAddress;
import org.jspecify.annotations.Nullable;

/**
 * Finds the client behind trusted proxies: the last address in {@code X-Forwarded-For} that is not itself one of them.
 * Only used where the peer is trusted.
 */
final class ForwardedChain {
    private static final byte[] HTTPS = Octets.ascii("https");

    private ForwardedChain() {}

    /** The client address, or null if the headers contain none. */
    static byte @Nullable [] client(ParsedRequest request, Trust trust) {
        FieldTable fields = request.fields();
        byte[] best = null;
        for (int field = fields.count() - 1; field >= 0; field--) {
            if (fields.known(field) != KnownField.X_FORWARDED_FOR) {
                continue;
            }
            String[] elements = request.text(fields.valueStart(field), fields.valueEnd(field))
                    .split(",", -1);
            for (int i = elements.length - 1; i >= 0; i--) {
                byte[] address = address(elements[i].trim());
                if (address == null) {
                    return best; // entries before a malformed one were not written by a trusted proxy
                }
                best = address;
                if (!trust.trusts(address)) {
                    return address;
                }
            }
        }
        return best;
    }

    /** Whether the client reached the first proxy over TLS. */
    static boolean saysHttps(ParsedRequest request) {
        FieldTable fields = request.fields();
        for (int field = 0; field < fields.count(); field++) {
            if (fields.known(field) == KnownField.X_FORWARDED_PROTO) {
                return fields.valueIs(field, HTTPS);
            }
        }
        return false;
    }

    private static byte @Nullable [] address(String text) {
        String bare = text;
        if (text.startsWith("[") && text.indexOf(']') > 0) {
            bare = text.substring(1, text.indexOf(']'));
        } else if (text.indexOf(':') > 0 && text.indexOf(':') == text.lastIndexOf(':')) {
            bare = text.substring(0, text.indexOf(':'));
        }
        return IpAddress.parse(bare);
    }
}
