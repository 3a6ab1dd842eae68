package io.weir.node.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.support.CborFormat;
import io.weir.node.testkit.InProcessCluster;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.io.InputStream;
import java.io.NotSerializableException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Records that are stored or sent between nodes are read, and written again, as the libraries of 0.7.0 have written them. A line of
 * {@code records.txt} has the format, the class and the bytes. A record that gets a new field needs a new line.
 */
@Tag("cluster")
final class PinnedBytesTest {
    private static final int SERIALIZER = 33;

    private record Pinned(String type, String text) {}

    @Test
    void recordsInJson() throws IOException {
        assertThat(pinned("json")).isNotEmpty().allSatisfy(pinned -> {
            Object value = DataFormat.JSON.read(pinned.text, Class.forName(pinned.type));
            assertThat(new String(DataFormat.JSON.bytes(value), UTF_8)).isEqualTo(pinned.text);
        });
    }

    @Test
    void recordsInCbor() throws IOException {
        assertThat(pinned("cbor")).isNotEmpty().allSatisfy(pinned -> {
            Object value = CborFormat.CBOR.read(Base64.getDecoder().decode(pinned.text), Class.forName(pinned.type));
            assertThat(CborFormat.CBOR.bytes(value)).asBase64Encoded().isEqualTo(pinned.text);
        });
    }

    @Test
    void messagesOfActors(@TempDir Path directory) throws IOException {
        try (InProcessCluster cluster = InProcessCluster.of(1, directory)) {
            Serialization pekko = SerializationExtension.get(cluster.system(0));
            assertThat(pinned("message")).isNotEmpty().allSatisfy(pinned -> {
                Object message = pekko.deserialize(Base64.getDecoder().decode(pinned.text), SERIALIZER, pinned.type)
                        .get();
                assertThat(pekko.findSerializerFor(message).identifier()).isEqualTo(SERIALIZER);
                assertThat(pekko.serialize(message).get()).asBase64Encoded().isEqualTo(pinned.text);
            });
            for (String other : List.of("java.util.HashMap", "io.weir.protocol.cluster.OfALaterRelease")) {
                assertThat(pekko.deserialize(new byte[] {(byte) 0xa0}, SERIALIZER, other)
                                .failed()
                                .get())
                        .isInstanceOf(NotSerializableException.class);
            }
        }
    }

    private static List<Pinned> pinned(String format) throws IOException {
        try (InputStream file =
                Objects.requireNonNull(PinnedBytesTest.class.getResourceAsStream("/stored-data/records.txt"))) {
            return new String(file.readAllBytes(), UTF_8)
                    .lines()
                    .map(line -> line.split(" ", 3))
                    .filter(words -> words[0].equals(format))
                    .map(words -> new Pinned(words[1], words[2]))
                    .toList();
        }
    }
}
