package io.weir.protocol.http;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The protocols other than WebSocket to which a backend may switch a connection (RFC 9110 §7.8). */
public record UpgradeOffer(List<String> protocols) {
    /** Those of the request that are allowed, in the client's order. Null if there is none. HTTP/1.0 has no upgrades. */
    public static @Nullable UpgradeOffer of(ParsedRequest request, List<String> allowed) {
        HeaderTable fields = request.headers();
        if (fields.upgrade() < 0 || !fields.requestsUpgrade() || request.http10()) {
            return null;
        }
        List<String> offered = named(request.buffer(), fields).stream()
                .filter(protocol -> contains(allowed, protocol))
                .toList();
        return offered.isEmpty() ? null : new UpgradeOffer(offered);
    }

    /** What a 101 has chosen. Empty if that was not offered, or if the response announces content. */
    public Optional<UpgradeOffer> choice(ParsedResponse response) {
        List<String> chosen = named(response.buffer(), response.headers());
        return chosen.size() == 1
                        && contains(protocols, chosen.getFirst())
                        && response.headers().contentLength() <= 0
                ? Optional.of(new UpgradeOffer(chosen))
                : Optional.empty();
    }

    /** The header lines of the request or the response. */
    public String lines() {
        return "Connection: Upgrade\r\nUpgrade: " + String.join(", ", protocols) + "\r\n";
    }

    private static boolean contains(List<String> protocols, String wanted) {
        return protocols.stream().anyMatch(wanted::equalsIgnoreCase);
    }

    private static List<String> named(byte[] buffer, HeaderTable fields) {
        List<String> protocols = new ArrayList<>();
        for (int field = 0; field < fields.count(); field++) {
            if (fields.known(field) == KnownHeader.UPGRADE) {
                String value = Octets.latin1(buffer, fields.valueStart(field), fields.valueEnd(field));
                protocols.addAll(List.of(value.split("[ \t]*,[ \t]*")));
            }
        }
        return protocols;
    }
}
