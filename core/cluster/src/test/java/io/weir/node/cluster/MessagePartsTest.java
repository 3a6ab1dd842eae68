package io.weir.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class MessagePartsTest {
    @Test
    void partsHaveAllItemsInOrderAndFitIntoAFrame() {
        List<String> items = Collections.nCopies(5_000, "x".repeat(300));
        List<List<String>> parts = MessageParts.of(items, MessageParts::bytes);
        assertThat(parts).hasSizeGreaterThan(5).allMatch(part -> part.size() * 300 < MessageParts.MAX_BYTES);
        assertThat(parts.stream().mapToInt(List::size).sum()).isEqualTo(5_000);
        assertThat(MessageParts.first(items, MessageParts::bytes)).isEqualTo(parts.getFirst());
    }

    @Test
    void fewItemsAreOnePartAndSoAreNone() {
        assertThat(MessageParts.of(List.of("a", "b"), MessageParts::bytes)).containsExactly(List.of("a", "b"));
        assertThat(MessageParts.of(List.<String>of(), MessageParts::bytes)).containsExactly(List.of());
        assertThat(MessageParts.first(List.<String>of(), MessageParts::bytes)).isEmpty();
    }

    @Test
    void textsCountByWhatTheyTakeInUtf8() {
        assertThat(MessageParts.bytes("a\u00e9\u20ac")).isEqualTo(6);
    }
}
