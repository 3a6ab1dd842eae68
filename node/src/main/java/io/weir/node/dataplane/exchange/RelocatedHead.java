package io.weir.node.dataplane.exchange;

import io.weir.node.decide.route.Relocation;
import io.weir.protocol.http.FieldName;
import io.weir.protocol.http.FieldTable;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.RequestHead;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/** Rewrites upstream URLs in a response head to their client-facing form. Only changed values are rewritten. */
final class RelocatedHead {
    private static final FieldName LOCATION = FieldName.of("location");
    private static final FieldName CONTENT_LOCATION = FieldName.of("content-location");

    private RelocatedHead() {}

    /**
     * @param request supplies the client-facing host
     * @param endpoint {@code host:port}
     */
    static ParsedResponse of(ParsedResponse head, Relocation relocation, RequestHead request, String endpoint) {
        ParsedResponse relocated = head;
        for (int field = head.fields().count() - 1; field >= 0; field--) {
            FieldTable fields = relocated.fields();
            byte[] buffer = relocated.buffer();
            int nameStart = fields.nameStart(field);
            int nameEnd = fields.nameEnd(field);
            if (LOCATION.matches(buffer, nameStart, nameEnd) || CONTENT_LOCATION.matches(buffer, nameStart, nameEnd)) {
                int start = fields.valueStart(field);
                int end = fields.valueEnd(field);
                String address = new String(buffer, start, end - start, StandardCharsets.ISO_8859_1);
                String host = request.text(request.hostStart(), request.authorityEnd());
                String mapped = relocation.of(address, host, endpoint);
                relocated = mapped.equals(address) ? relocated : with(relocated, start, end, mapped);
            }
        }
        return relocated;
    }

    private static ParsedResponse with(ParsedResponse head, int start, int end, String value) {
        byte[] buffer = head.buffer();
        ByteArrayOutputStream out = new ByteArrayOutputStream(head.fields().end() + value.length());
        out.write(buffer, 0, start);
        out.writeBytes(value.getBytes(StandardCharsets.ISO_8859_1));
        out.write(buffer, end, head.fields().end() - end);
        out.writeBytes(Octets.ascii("\r\n"));
        ParsedResponse changed = new ParsedResponse();
        byte[] bytes = out.toByteArray();
        if (changed.parse(bytes, bytes.length) <= 0) {
            throw new IllegalStateException("the relocated request head cannot be parsed");
        }
        return changed;
    }
}
