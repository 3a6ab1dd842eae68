package io.weir.node.routing.decide;

import io.weir.config.model.Route.Match.FieldMatch;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.Cookies;
import io.weir.protocol.http.value.PercentEncoding;
import io.weir.protocol.http.value.QueryBytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reads the values of a request that a regular expression or {@code any} is tested against, one byte per character. */
final class FieldValues {
    private FieldValues() {}

    /** Each line; with {@code any} also each item of a list. */
    static Function<RequestHead, List<String>> header(FieldMatch match) {
        if (match.name().equalsIgnoreCase("Host")) { // an absolute target overrides the header (RFC 9112 §3.2.2)
            return head -> List.of(head.text(head.hostStart(), head.authorityEnd()));
        }
        HeaderName name = HeaderName.of(match.name());
        return head -> {
            List<String> values = new ArrayList<>(1);
            for (int i = head.indexOf(name, 0); i >= 0; i = head.indexOf(name, i + 1)) {
                String line = head.text(head.valueStart(i), head.valueEnd(i));
                values.add(line);
                if (match.any() && line.indexOf(',') >= 0) {
                    for (String item : line.split(",", -1)) {
                        values.add(item.strip());
                    }
                }
            }
            return values;
        };
    }

    /** Decoded. The first; with {@code any} all, also as servers read them that accept {@code ;} as a separator. */
    static Function<RequestHead, List<String>> parameter(FieldMatch match) {
        byte[] name = match.name().getBytes(StandardCharsets.UTF_8);
        return head -> {
            List<String> values = new ArrayList<>(1);
            addParameters(head.buffer(), head.queryStart(), head.queryEnd(), name, match.any(), values);
            String query = match.any() ? head.text(head.queryStart(), head.queryEnd()) : "";
            if (query.indexOf(';') >= 0) {
                byte[] split = query.replace(';', '&').getBytes(StandardCharsets.ISO_8859_1);
                addParameters(split, 0, split.length, name, true, values);
            }
            return values;
        };
    }

    private static void addParameters(byte[] query, int start, int end, byte[] name, boolean all, List<String> values) {
        long range = QueryBytes.find(query, start, end, name);
        while (range >= 0) {
            int from = (int) (range >>> 32);
            values.add(PercentEncoding.decodeBytes(
                    new String(query, from, (int) range - from, StandardCharsets.ISO_8859_1), true));
            range = all ? QueryBytes.find(query, (int) range, end, name) : -1;
        }
    }

    /** The first; with {@code any} all. */
    static Function<RequestHead, List<String>> cookie(FieldMatch match) {
        return head -> match.any()
                ? Cookies.values(head, match.name())
                : Stream.ofNullable(Cookies.value(head, match.name())).toList();
    }
}
