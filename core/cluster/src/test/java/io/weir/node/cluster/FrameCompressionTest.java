package io.weir.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.node.log.Frame;
import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FrameCompressionTest {
    /** A voter's reply to an append, compressed with the dictionary of release 0.6.0. */
    private static final byte[] APPENDED = Base64.getMimeDecoder().decode("""
                    eD9tby9ElZK7DcJADEATIlEgNmAGR+fzcR/oGIAZuE9cQssKjMkODEA4hEKiBJTGnSX7vTcN8brpYURRixpruUMpyeZbPCEF
                    5gDEWoJ2hmH7GogqOooYUHIGz+dLagBH+EeMbHzD4IQKoFE5EMl6iMIaoXXUrPi3o311OiyPt+o+LesxX9awx7LzVX4JEyyp
                    IRkgKmcAk7BA7d3tN1Fay8l4pm5zNfA7nvVcqu8iFl0SZW6i+ERR9Koochbrv108ARk7yB8=""");

    @Test
    void theDictionaryStaysAndHalvesAFrameWithoutRows() throws IOException {
        Frame frame = FrameCompression.decode(APPENDED);

        assertThat(FrameCompression.gains(frame)).isTrue();
        assertThat(FrameCompression.compress(frame)).hasSizeLessThan(Frame.encode(frame).length / 2);
    }

    @Test
    void readsCompressedAndPlainFrames() throws IOException {
        byte[] commands = new byte[300_000];
        new Random(1).nextBytes(commands);
        Frame frame = new Frame.Request("origin", 1, new Frame.Propose(2, 3, commands));

        for (byte[] sent : new byte[][] {FrameCompression.compress(frame), Frame.encode(frame)}) {
            assertThat(Frame.encode(FrameCompression.decode(sent))).isEqualTo(Frame.encode(frame));
        }
    }

    @Test
    void rejectsATruncatedFrameAndAnotherDictionary() {
        for (int length = 1; length < APPENDED.length; length++) {
            byte[] truncated = Arrays.copyOf(APPENDED, length);
            assertThatThrownBy(() -> FrameCompression.decode(truncated)).isInstanceOf(IOException.class);
        }
        byte[] other = APPENDED.clone();
        other[2]++; // the checksum of the dictionary
        assertThatThrownBy(() -> FrameCompression.decode(other)).isInstanceOf(IOException.class);
    }
}
