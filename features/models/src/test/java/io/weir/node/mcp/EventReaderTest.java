package io.weir.node.mcp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EventReaderTest {
    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r", "\r\n"})
    void keepsWhatClientsReadAndHoldsBackAnIncompleteEvent(String lineEnd) {
        String stream = "\ufeffdata:é\nid: 1\ndata:  b\ndata\n\n: ping\n\n{unknown}\nretry: 5\ndata: \n\ndata: cut\n";
        EventReader reader = new EventReader();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (byte next : stream.replace("\n", lineEnd).getBytes(UTF_8)) {
            byte[] data = reader.take(next, out::writeBytes);
            if (data != null) {
                out.writeBytes(EventReader.event(data));
            }
        }
        assertThat(out.toString(UTF_8)).isEqualTo("id: 1\ndata: é\ndata:  b\ndata: \n\n: ping\n\nretry: 5\ndata: \n\n");
        assertThat(reader.held()).isEqualTo("cut".length());
    }
}
