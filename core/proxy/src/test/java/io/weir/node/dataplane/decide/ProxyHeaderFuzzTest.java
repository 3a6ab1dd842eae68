package io.weir.node.dataplane.decide;

import static io.weir.policy.api.testkit.Fuzzing.allocatingAtMost;
import static io.weir.policy.api.testkit.Fuzzing.check;
import static io.weir.policy.api.testkit.Fuzzing.checkEqual;
import static io.weir.policy.api.testkit.Fuzzing.latin1;

import io.netty.util.NetUtil;
import io.weir.node.dataplane.decide.ProxyHeader.ProxyHeaderWriter;
import io.weir.node.dataplane.decide.ProxyHeaderReader.ProxyParseResult;
import io.weir.node.dataplane.decide.ProxyHeaderReader.ProxyParseResult.Complete;
import io.weir.node.dataplane.decide.ProxyHeaderReader.ProxyParseResult.Other;
import io.weir.policy.api.testkit.Fuzzing;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** PROXY headers: more bytes never change a result, Netty reads the same addresses, and written headers are read back. */
public final class ProxyHeaderFuzzTest {
    @Test
    void replaysTheCorpus() {
        Fuzzing.replay("proxy", ProxyHeaderFuzzTest::fuzzerTestOneInput);
    }

    public static void fuzzerTestOneInput(byte[] input) {
        ProxyParseResult whole = allocatingAtMost(65_536, () -> ProxyHeaderReader.read(input));
        check(whole != Other.MORE || input.length < ProxyHeaderReader.MAX_BYTES, "the size is limited");
        int length = 0;
        for (byte[] piece : Fuzzing.pieces(input)) {
            length += piece.length;
            ProxyParseResult early = ProxyHeaderReader.read(Arrays.copyOf(input, length));
            if (early != Other.MORE) {
                checkEqual(describe(whole), describe(early), "the result of a part");
                break;
            }
        }
        if (whole instanceof Complete complete) {
            checkEqual(
                    Other.MORE,
                    ProxyHeaderReader.read(Arrays.copyOf(input, complete.length() - 1)),
                    "without the last byte");
            checkEqual(
                    describe(whole),
                    describe(ProxyHeaderReader.read(Arrays.copyOf(input, complete.length()))),
                    "without later bytes");
            if (complete.header().namesClient()) {
                ProxyHeader expected =
                        input[0] == 'P' ? line(latin1(input).substring(0, complete.length() - 2)) : binary(input);
                checkEqual(describe(expected), describe(complete.header()), "the addresses");
                checkRoundTrips(complete.header(), latin1(Arrays.copyOfRange(input, complete.length(), input.length)));
            }
        }
    }

    private static ProxyHeader line(String line) {
        String[] words = line.split(" ");
        return new ProxyHeader(
                address(words[2]), Integer.parseInt(words[4]), address(words[3]), Integer.parseInt(words[5]));
    }

    /** Netty accepts an IPv4 address only at the end of a mapped one, so it gets that part in hex. */
    private static byte[] address(String text) {
        int last = text.lastIndexOf(':') + 1;
        if (last > 0 && text.contains(".")) {
            String hex = HexFormat.of().formatHex(address(text.substring(last)));
            return address(text.substring(0, last) + hex.substring(0, 4) + ":" + hex.substring(4));
        }
        byte[] address = NetUtil.createByteArrayFromIpAddressString(text);
        check(address != null, "Netty accepts the address");
        return address;
    }

    private static ProxyHeader binary(byte[] header) {
        byte[] source = new byte[header[13] == 0x11 ? 4 : 16];
        byte[] destination = new byte[source.length];
        ByteBuffer in = ByteBuffer.wrap(header).position(16).get(source).get(destination);
        return new ProxyHeader(source, in.getChar(), destination, in.getChar());
    }

    private static void checkRoundTrips(ProxyHeader header, String name) {
        byte[] tls = ProxyHeaderWriter.tlsField("TLSv1.3", true, false, name);
        for (byte[] written :
                new byte[][] {ProxyHeaderWriter.line(header), ProxyHeaderWriter.binary(header, name, tls)}) {
            checkEqual(
                    describe(new Complete(header, written.length)),
                    describe(ProxyHeaderReader.read(written)),
                    "written and read");
        }
    }

    private static String describe(ProxyParseResult result) {
        return result instanceof Complete complete
                ? describe(complete.header()) + " in " + complete.length()
                : result.toString();
    }

    private static String describe(ProxyHeader header) {
        HexFormat hex = HexFormat.of();
        return hex.formatHex(header.source()) + ":" + header.sourcePort() + " to " + hex.formatHex(header.destination())
                + ":" + header.destinationPort();
    }
}
