package io.weir.config.parse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.model.GatewayConfig;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PartsTest {
    @Test
    void mainAloneIsStoredAsItsText() {
        assertThat(Parts.of("weir: 1").with("a", "x").without("a").stored()).isEqualTo("weir: 1");
    }

    @Test
    void aStoredPendingChangeCanBeRolledBack() {
        Parts before = Parts.of("m").with("gone", "g\r\n");
        Parts after = before.without("gone").with("new", "n");
        Parts read = Parts.of(after.awaiting(
                        new Parts.Pending(1, "a\n\0", 2, 3, after.changedSince(before), List.of("r"), 4, 5, true),
                        before)
                .stored());
        assertThat(read.confirmed()).isEqualTo(after);
        assertThat(read.rolledBack()).isEqualTo(before);
    }

    @Test
    void aTextCannotContainAnotherPart() {
        assertThatThrownBy(() -> Parts.of("").with("a", "weir: 1\n\0part b\n"))
                .hasMessageStartingWith("a:2:1: has a NUL");
    }

    @Test
    void mistakesNameTheirPart() {
        Parts parts =
                Parts.of("weir: 1\nconsumers: [{name: c}]").with("a", "weir: 1\ndefaults: {}\nconsumers: [{name: c}]");
        assertThatThrownBy(() -> Configuration.of(parts.stored()))
                .hasMessageContainingAll("a:2:", "a:3:20: consumers[0].name", "in line 2 of part main");
        assertThatThrownBy(() -> Configuration.of(
                        parts.with("a", "{").with("b", "weir: 1").stored()))
                .hasMessageStartingWith("a:1:2:");
        assertThatThrownBy(() -> Configuration.of(
                        parts.with("a", "").with("b", "weir: 1").stored()))
                .hasMessageStartingWith("a:1:1:");
    }

    @Test
    void incrementalReadingAgreesWithAFullParse() {
        Random random = new Random(1);
        RevisionReader reader = new RevisionReader(0);
        Parts parts = Parts.of("weir: 1\n");
        for (int i = 0; i < 400; i++) {
            String part = List.of("main", "a", "z").get(random.nextInt(3));
            String name = "c" + random.nextInt(80);
            Optional<SyntaxNode> value = Optional.of(SyntaxNodes.fromYaml("{name: " + name + ", groups: [g" + i + "]}"))
                    .filter(_ -> random.nextInt(4) > 0);
            Parts next = i % 90 == 0
                    ? parts.without("a")
                    : parts.with(
                            part,
                            PartText.of(parts.texts().getOrDefault(part, "{\"weir\": 1}"))
                                    .with("consumers", name, value)
                                    .orElseThrow()
                                    .text());
            ParseResult full = ConfigReader.read(next.stored(), "main");
            assertThat(reader.read(next.stored(), "main", GatewayConfig.EMPTY)).isEqualTo(full);
            parts = full.mistakes().isEmpty() ? next : parts;
        }
        assertThat(Configuration.of(parts.stored()).document().consumers()).hasSizeGreaterThan(30);
    }
}
