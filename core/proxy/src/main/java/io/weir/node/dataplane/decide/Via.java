package io.weir.node.dataplane.decide;

import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.Octets;
import java.util.Arrays;

/**
 * The entry of one cluster in the {@code Via} header of requests, by which it recognizes a request that has passed it before
 * (RFC 9110 §7.6.3). All its nodes write the same pseudonym. Immutable.
 */
public final class Via {
    /** For a data plane that belongs to no cluster. */
    public static final Via UNNAMED = new Via("weir");

    /** A chain of routes may lead through the same cluster this often. */
    public static final int MAX_PASSES = 10;

    private static final byte[] NAME = Octets.ascii("via");
    private static final int ID_DIGITS = 8;

    /** The version of HTTP in which a request has arrived. */
    public enum Protocol {
        HTTP_1_0("1.0"),
        HTTP_1_1("1.1"),
        HTTP_2("2.0"),
        HTTP_3("3.0");

        private final String version;

        Protocol(String version) {
            this.version = version;
        }
    }

    private final String name;
    private final byte[] pseudonym;
    private final byte[][] lines;

    private Via(String name) {
        this.name = name;
        pseudonym = Octets.ascii(name);
        lines = Arrays.stream(Protocol.values())
                .map(protocol -> Octets.ascii("Via: " + entry(protocol) + "\r\n"))
                .toArray(byte[][]::new);
    }

    /** Backends see only the start of a hash of the id. */
    public static Via ofCluster(String id) {
        return new Via("weir-" + Sha256.hex(id).substring(0, ID_DIGITS));
    }

    public String entry(Protocol protocol) {
        return protocol.version + " " + name;
    }

    /** The complete line with CRLF. Must not be modified. */
    @SuppressWarnings("EnumOrdinal") // the index of a table that is made from values()
    public byte[] line(Protocol protocol) {
        return lines[protocol.ordinal()];
    }

    /** How often the request has passed this cluster before. Allocates nothing. */
    public int passes(byte[] buffer, HeaderTable headers) {
        int passes = 0;
        for (int field = 0; field < headers.count(); field++) {
            int start = headers.nameStart(field);
            int end = headers.nameEnd(field);
            if (end - start == NAME.length && Octets.equalsIgnoreCase(buffer, start, end, NAME)) {
                passes += entries(buffer, headers.valueStart(field), headers.valueEnd(field));
            }
        }
        return passes;
    }

    /** Other proxies may have joined the lines with commas, and added comments. */
    private int entries(byte[] buffer, int start, int end) {
        int entries = 0;
        int word = start;
        for (int i = start; i <= end; i++) {
            if (i == end || buffer[i] == ' ' || buffer[i] == '\t' || buffer[i] == ',') {
                entries += Octets.equalsIgnoreCase(buffer, word, i, pseudonym) ? 1 : 0;
                word = i + 1;
            }
        }
        return entries;
    }
}
