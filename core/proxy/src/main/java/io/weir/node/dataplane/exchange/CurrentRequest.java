package io.weir.node.dataplane.exchange;

import io.netty.util.NetUtil;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.protocol.http.ClientLocation;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.KnownHeader;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.QueryParameter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * See {@code FilterContext.current}. It has a copy of the client's head, with all ranges in their places, and the gateway's values behind
 * that. Reused; confined to its loop.
 */
final class CurrentRequest implements RequestHead {
    private static final byte[] FORWARDED_FOR = Octets.ascii("X-Forwarded-For: ");
    private static final byte[] HTTP = Octets.ascii("X-Forwarded-Proto: http\r\n");
    private static final byte[] HTTPS = Octets.ascii("X-Forwarded-Proto: https\r\n");
    private static final byte[] FORWARDED_HOST = Octets.ascii("X-Forwarded-Host: ");
    private static final HeaderName FOR_NAME = HeaderName.of("x-forwarded-for");
    private static final HeaderName PROTO_NAME = HeaderName.of("x-forwarded-proto");
    private static final HeaderName HOST_NAME = HeaderName.of("x-forwarded-host");

    /** Start and end of the name, then of the value. */
    private static final int RANGE_INTS = 4;

    private final ParsedRequest sent;
    private final HeadBuffer bytes = new HeadBuffer();
    private int[] ranges = new int[16 * RANGE_INTS];
    private int count;

    /** The headers of policies come first. */
    private int ofPolicies;

    private int queryStart;
    private int queryEnd;

    CurrentRequest(ParsedRequest sent) {
        this.sent = sent;
    }

    /** Whether it has grown too large to keep for another request. */
    boolean isLarge() {
        return bytes.length() > 8 * 1024;
    }

    CurrentRequest fill(RequestChanges changes, ClientPeer peer) {
        int headers = sent.headerCount();
        int end = Math.max(Math.max(sent.pathEnd(), sent.queryEnd()), Math.max(sent.hostEnd(), sent.authorityEnd()));
        for (int field = 0; field < headers; field++) {
            end = Math.max(end, sent.valueEnd(field));
        }
        bytes.clear().add(sent.buffer(), 0, end);
        count = 0;
        addOfPolicies(changes);
        HeaderTable fields = sent.headers();
        for (int field = 0; field < headers; field++) {
            // A client can begin the chain that a trusted proxy extends.
            boolean forgeable = fields.known(field) == KnownHeader.X_FORWARDED_FOR
                    || RequestHeadWriter.isUntrusted(fields.known(field), peer.trusted());
            int start = sent.nameStart(field);
            // A backend never gets a header that Connection names. Only one that a policy has consumed still counts.
            boolean hidden = fields.isNamedByConnection(field)
                    && !RequestHeadWriter.isDropped(sent.buffer(), fields, field, changes.droppedHeaders);
            if (!forgeable
                    && !hidden
                    && !isSet(start, sent.nameEnd(field))
                    && !changes.isReserved(start, sent.nameEnd(field))) {
                add(start, sent.nameEnd(field), sent.valueStart(field), sent.valueEnd(field));
            }
        }
        addForwarding(peer);
        addQuery(changes);
        return this;
    }

    private void addOfPolicies(RequestChanges changes) {
        int start = bytes.length();
        for (int i = 0; i < changes.requestLines.size(); i++) {
            bytes.add(changes.requestLines.get(i));
        }
        RequestHeadWriter.ownFields(bytes, changes.setHeaders);
        addLines(start);
        for (int i = changes.withdrawn.size() - 1; i >= 0; i--) {
            RequestChanges.Header header = changes.withdrawn.get(i);
            if (indexOf(header.name(), 0) < 0) {
                start = bytes.length();
                RequestHeadWriter.ownFields(bytes, List.of(header));
                addLines(start);
            }
        }
        ofPolicies = count;
    }

    private void addForwarding(ClientPeer peer) {
        int start = bytes.length();
        if (indexOf(FOR_NAME, 0) < 0) {
            bytes.add(FORWARDED_FOR);
            if (Arrays.equals(sent.clientAddress(), peer.address())) {
                bytes.add(peer.text()).line();
            } else {
                bytes.add(NetUtil.bytesToIpAddress(sent.clientAddress())).line();
            }
        }
        if (indexOf(PROTO_NAME, 0) < 0) {
            bytes.add(peer.secure() ? HTTPS : HTTP);
        }
        if (indexOf(HOST_NAME, 0) < 0) {
            bytes.add(FORWARDED_HOST)
                    .add(sent.buffer(), sent.authorityStart(), sent.authorityEnd())
                    .line();
        }
        addLines(start);
    }

    private void addQuery(RequestChanges changes) {
        queryStart = sent.queryStart();
        queryEnd = sent.queryEnd();
        if (changes.ownTarget == null) {
            return;
        }
        String own = changes.query();
        StringBuilder query = new StringBuilder(own);
        List<String> taken = new ArrayList<>(changes.reservedParameters);
        QueryParameter.in(own).forEach(parameter -> taken.add(parameter.name()));
        for (QueryParameter parameter : QueryParameter.in(sent.text(queryStart, queryEnd))) {
            if (!RequestHeadWriter.isDropped(parameter.name(), taken)) {
                query.append(query.isEmpty() ? "" : "&").append(parameter.raw());
            }
        }
        queryStart = bytes.length();
        queryEnd = bytes.add(query.toString()).length();
    }

    /** Takes the lines {@code Name: value} from there to the end. */
    private void addLines(int from) {
        byte[] buffer = bytes.bytes();
        for (int start = from; start < bytes.length(); ) {
            int colon = start;
            while (buffer[colon] != ':') {
                colon++;
            }
            int value = buffer[colon + 1] == ' ' ? colon + 2 : colon + 1;
            int end = value;
            while (buffer[end] != '\r') {
                end++;
            }
            add(start, colon, value, end);
            start = end + 2;
        }
    }

    private void add(int nameStart, int nameEnd, int valueStart, int valueEnd) {
        int at = count++ * RANGE_INTS;
        if (at == ranges.length) {
            ranges = Arrays.copyOf(ranges, 2 * at);
        }
        ranges[at] = nameStart;
        ranges[at + 1] = nameEnd;
        ranges[at + 2] = valueStart;
        ranges[at + 3] = valueEnd;
    }

    private boolean isSet(int start, int end) {
        for (int field = 0; field < ofPolicies; field++) {
            if (HeaderName.areAlike(bytes.bytes(), start, end, nameStart(field), nameEnd(field))) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean isSetByPolicy(int field) {
        return field < ofPolicies;
    }

    @Override
    public byte[] buffer() {
        return bytes.bytes();
    }

    @Override
    public int headerCount() {
        return count;
    }

    @Override
    public int nameStart(int field) {
        return ranges[field * RANGE_INTS];
    }

    @Override
    public int nameEnd(int field) {
        return ranges[field * RANGE_INTS + 1];
    }

    @Override
    public int valueStart(int field) {
        return ranges[field * RANGE_INTS + 2];
    }

    @Override
    public int valueEnd(int field) {
        return ranges[field * RANGE_INTS + 3];
    }

    @Override
    public int queryStart() {
        return queryStart;
    }

    @Override
    public int queryEnd() {
        return queryEnd;
    }

    @Override
    public boolean hasQuery() {
        return queryEnd > queryStart || sent.hasQuery();
    }

    @Override
    public Method method() {
        return sent.method();
    }

    @Override
    public String methodText() {
        return sent.methodText();
    }

    @Override
    public int hostStart() {
        return sent.hostStart();
    }

    @Override
    public int hostEnd() {
        return sent.hostEnd();
    }

    @Override
    public int authorityEnd() {
        return sent.authorityEnd();
    }

    @Override
    public int pathStart() {
        return sent.pathStart();
    }

    @Override
    public int pathEnd() {
        return sent.pathEnd();
    }

    @Override
    public String sentPath() {
        return sent.sentPath();
    }

    @Override
    public boolean isPathPlain() {
        return sent.isPathPlain();
    }

    @Override
    public boolean hidesParent() {
        return sent.hidesParent();
    }

    @Override
    public boolean hasDoubledSlashes() {
        return sent.hasDoubledSlashes();
    }

    @Override
    public byte[] clientAddress() {
        return sent.clientAddress();
    }

    @Override
    public ClientLocation clientLocation() {
        return sent.clientLocation();
    }

    @Override
    public boolean isClientIn(String list) {
        return sent.isClientIn(list);
    }

    @Override
    public String listener() {
        return sent.listener();
    }

    @Override
    public String site() {
        return sent.site();
    }

    @Override
    public boolean isSecure() {
        return sent.isSecure();
    }

    @Override
    public String forwardedPath(int start, int end) {
        return sent.forwardedPath(start, end);
    }
}
