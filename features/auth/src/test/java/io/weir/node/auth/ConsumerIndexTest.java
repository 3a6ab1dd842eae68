package io.weir.node.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Consumer;
import io.weir.config.parse.ConfigReader;
import io.weir.protocol.hash.Sha256;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConsumerIndexTest {
    @Test
    void aLaterRevisionSharesOnlyUnchangedConsumers() {
        ConsumerIndex first = new ConsumerIndex(
                List.of(consumer("removed", "a"), consumer("same", "b"), consumer("changed", "c")),
                Revocations.NONE,
                InstantSource.system());

        ConsumerIndex second =
                first.with(List.of(consumer("same", "b"), consumer("changed", "d"), consumer("added", "e")));

        assertThat(second.find("same")).isNotNull().isSameAs(first.find("same"));
        assertThat(second.find("removed")).isNull();
        assertThat(keys(second)).containsExactly("b", "d", "e");
        assertThat(keys(first)).containsExactly("a", "b", "c");
    }

    private static Stream<String> keys(ConsumerIndex index) {
        return Stream.of("a", "b", "c", "d", "e")
                .filter(key -> index.containsKey(null, key.getBytes(StandardCharsets.UTF_8), 0, 1, false));
    }

    private static Consumer consumer(String name, String key) {
        String text =
                "weir: 1\nconsumers: [{ name: %s, api-keys: [{ sha256: '%s' }] }]".formatted(name, Sha256.hex(key));
        return ConfigReader.read(text, "test.yaml").orThrow().consumers().getFirst();
    }
}
