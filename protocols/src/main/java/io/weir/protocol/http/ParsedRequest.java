package io.weir.protocol.http;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The standard {@link RequestHead}, parsed from bytes. Reused across requests; not thread-safe. */
public final class ParsedRequest implements RequestHead {
    private static final byte[] HTTPS = Octets.ascii("https");
    private static final byte[] WSS = Octets.ascii("wss");

    private String site = "";
    private boolean overTls;
    private boolean fromProxy;
    private boolean internal;
    private static final byte[] NO_ADDRESS = new byte[4];

    final HeaderTable headers = new HeaderTable();
    byte[] buffer;
    Method method = Method.OTHER;
    int methodEnd;
    int methodStart;
    int authorityStart;
    int authorityEnd;
    int hostEnd;
    int pathStart;
    int pathEnd;
    int queryStart;
    int queryEnd;
    boolean http10;
    boolean hidesParent;
    /** The path before it was normalised, where that changes anything; kept for reuse. */
    private byte[] sentPath = new byte[0];

    private int sentLength;
    private byte[] clientAddress = NO_ADDRESS;
    private String listener = "";

    private ClientLocation.@Nullable Locator locator;

    private @Nullable ClientLists lists;

    /** Of this request, once it was asked for. */
    private @Nullable ClientLocation location;

    /** The next request usually has the same client. */
    private @Nullable LookUp lastLookUp;

    private record LookUp(ClientLocation.Locator locator, int version, byte[] address, ClientLocation found) {}

    /** The lists of networks of a revision. */
    public interface ClientLists {
        boolean contains(String entry, byte[] address);
    }

    /** Selects headers by the name in {@code buffer[start, end)}. */
    public interface NameTest {
        boolean matches(byte[] buffer, int start, int end);
    }

    /** @param size of the first buffer, in bytes; it grows */
    public ParsedRequest(int size) {
        buffer = new byte[size];
    }

    void clear() {
        headers.clear(buffer);
        method = Method.OTHER;
        methodStart = 0;
        methodEnd = 0;
        authorityStart = 0;
        authorityEnd = 0;
        hostEnd = 0;
        pathStart = 0;
        pathEnd = 0;
        queryStart = 0;
        queryEnd = 0;
        http10 = false;
        hidesParent = false;
        internal = false;
        sentLength = 0;
        clientAddress = NO_ADDRESS;
    }

    /** Saves the original path in {@code buffer[start, end)} before it is normalised. */
    void keepSentPath(int start, int end) {
        sentLength = end - start;
        if (sentPath.length < sentLength) {
            sentPath = new byte[Math.max(64, sentLength)];
        }
        System.arraycopy(buffer, start, sentPath, 0, sentLength);
    }

    /** Undoes a normalisation that has failed. */
    void restoreSentPath(int start) {
        System.arraycopy(sentPath, 0, buffer, start, sentLength);
    }

    /** Sets the client address and listener. {@code address} is not copied. */
    public void from(byte[] address, String listenerName) {
        clientAddress = address;
        listener = listenerName;
        location = null;
        site = "";
        over(false, false);
    }

    public void setListener(String name) {
        listener = name;
    }

    /** For a repetition of {@code first}. */
    public void from(RequestHead first) {
        from(first.clientAddress(), first.listener());
        over(first.isSecure(), false);
        site = first.site();
    }

    /** @param proxy whether the peer is trusted to report the client's scheme */
    public void over(boolean tls, boolean proxy) {
        overTls = tls;
        fromProxy = proxy;
    }

    /** Until the next head is parsed. */
    public void markInternal() {
        internal = true;
    }

    @Override
    public boolean isInternal() {
        return internal;
    }

    public void setSite(String name) {
        site = name;
    }

    @Override
    public String site() {
        return site;
    }

    @Override
    public boolean isSecure() {
        if (overTls || !fromProxy) {
            return overTls;
        }
        HeaderTable table = headers();
        for (int field = 0; field < table.count(); field++) {
            if (table.known(field) == KnownHeader.X_FORWARDED_PROTO) {
                return isSecureScheme(table.valueStart(field), table.valueEnd(field));
            }
        }
        return false;
    }

    /**
     * Traefik writes {@code wss} for a WebSocket. A chain of proxies may write a list, whose start can be the client's own word, so all
     * of its elements must be secure.
     */
    private boolean isSecureScheme(int start, int end) {
        byte[] bytes = buffer();
        int from = start;
        for (int i = start; i <= end; i++) {
            if (i == end || bytes[i] == ',') {
                while (from < i && bytes[from] == ' ') {
                    from++;
                }
                if (!Octets.equalsIgnoreCase(bytes, from, i, HTTPS) && !Octets.equalsIgnoreCase(bytes, from, i, WSS)) {
                    return false;
                }
                from = i + 1;
            }
        }
        return true;
    }

    /** The client behind a trusted proxy. {@code address} is kept, not copied. */
    public void forwardedFor(byte[] address) {
        clientAddress = address;
        location = null;
    }

    public void locateWith(Optional<ClientLocation.Locator> databases) {
        locator = databases.orElse(null);
        location = null;
    }

    public void useLists(ClientLists ofRevision) {
        lists = ofRevision;
    }

    @Override
    public boolean isClientIn(String list) {
        return lists != null && lists.contains(list, clientAddress);
    }

    /** For a repetition of {@code first}, whose response is stored under the location that it had. */
    public void locateAs(ParsedRequest first) {
        locator = first.locator;
        lists = first.lists;
        location = first.location;
    }

    @Override
    public ClientLocation clientLocation() {
        if (location == null) {
            location = locator == null ? ClientLocation.NOWHERE : lookUp(locator);
        }
        return location;
    }

    @SuppressWarnings("ReferenceEquality")
    private ClientLocation lookUp(ClientLocation.Locator databases) {
        int version = databases.version();
        LookUp last = lastLookUp;
        if (last == null
                || last.locator != databases
                || last.version != version
                || !Arrays.equals(last.address, clientAddress)) {
            last = new LookUp(databases, version, clientAddress, databases.locate(clientAddress));
            lastLookUp = last;
        }
        return last.found;
    }

    /**
     * Removes headers as if they had not been sent, except those that frame or address the request. The indexes and
     * ranges of the other headers change.
     */
    public void removeHeaders(NameTest unwanted) {
        boolean ofHeader = headers.host >= 0 && authorityStart == headers.valueStart(headers.host);
        headers.remove(unwanted);
        int moved = ofHeader ? authorityStart - headers.valueStart(headers.host) : 0;
        authorityStart -= moved;
        authorityEnd -= moved;
        hostEnd -= moved;
    }

    public HeaderTable headers() {
        return headers;
    }

    /** Whether it is HTTP/1.0. */
    public boolean http10() {
        return http10;
    }

    /** The start of host and port as sent, in lower case. The range is empty for HTTP/1.0 without a host. */
    public int authorityStart() {
        return authorityStart;
    }

    @Override
    public int authorityEnd() {
        return authorityEnd;
    }

    @Override
    public String sentPath() {
        return sentLength == 0
                ? text(pathStart, pathEnd)
                : new String(sentPath, 0, sentLength, StandardCharsets.ISO_8859_1);
    }

    @Override
    public boolean isPathPlain() {
        return sentLength == 0;
    }

    @Override
    public boolean hidesParent() {
        return hidesParent;
    }

    @Override
    public boolean hasDoubledSlashes() {
        for (int i = 1; i < sentLength; i++) {
            if (sentPath[i] == '/' && sentPath[i - 1] == '/') {
                return true;
            }
        }
        return false;
    }

    public int methodStart() {
        return methodStart;
    }

    public int methodEnd() {
        return methodEnd;
    }

    /** Whether the client keeps the connection for another request (RFC 9112 §9.3). */
    public boolean keepsConnection() {
        return http10 ? headers.keepAlive() && !headers.close() : !headers.close();
    }

    @Override
    public Method method() {
        return method;
    }

    @Override
    public String methodText() {
        return method == Method.OTHER ? text(methodStart, methodEnd) : method.name();
    }

    @Override
    public byte[] buffer() {
        return buffer;
    }

    @Override
    public int hostStart() {
        return authorityStart;
    }

    @Override
    public int hostEnd() {
        return hostEnd;
    }

    @Override
    public int pathStart() {
        return pathStart;
    }

    @Override
    public int pathEnd() {
        return pathEnd;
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
    public int headerCount() {
        return headers.count();
    }

    @Override
    public int nameStart(int field) {
        return headers.nameStart(field);
    }

    @Override
    public int nameEnd(int field) {
        return headers.nameEnd(field);
    }

    @Override
    public int valueStart(int field) {
        return headers.valueStart(field);
    }

    @Override
    public int valueEnd(int field) {
        return headers.valueEnd(field);
    }

    @Override
    public byte[] clientAddress() {
        return clientAddress;
    }

    @Override
    public String listener() {
        return listener;
    }
}
