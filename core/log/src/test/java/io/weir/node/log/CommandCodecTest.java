package io.weir.node.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.node.support.CborFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

final class CommandCodecTest {
    /** As release 0.5.0 has written commands. */
    private static final ObjectMapper REFLECTIVE = CborFormat.CBOR.mapper();

    private static final List<Row> ROWS = List.of(new Row(new byte[] {1}, new byte[20_000]));
    private static final Command FULL = new Command(
            List.of(Change.put("set", "é", "")),
            List.of(new Change("set", "é", "text", 1, 2), Change.put("other", "id", "😀")),
            List.of(Rows.of("~table", Rows.Op.CLAIM, ROWS), Rows.add("~counts@1", ROWS, 2, 3)));

    @Test
    void writesAndReadsTheBytesOfEarlierReleases() throws IOException {
        List<Command> commands = List.of(FULL, Command.of(), Command.of(Rows.of("table", Rows.Op.DROP, List.of())));
        for (Command command : commands) {
            assertThat(Cbor.encode(command)).isEqualTo(REFLECTIVE.writeValueAsBytes(command));
        }

        byte[] batch = Cbor.list(commands.stream().map(Cbor::encode).toList());
        assertThat(REFLECTIVE.writeValueAsBytes(Cbor.decode(batch, Command[].class)))
                .isEqualTo(REFLECTIVE.writeValueAsBytes(commands));
    }

    @Test
    void skipsUnknownFields() throws IOException {
        ObjectNode later = REFLECTIVE.valueToTree(FULL);
        for (ObjectNode object : List.of(later, (ObjectNode) later.path("rows").path(0))) {
            object.putPOJO("object", Map.of("rows", List.of(1), "table", "x"));
            object.putPOJO("list", List.of(List.of(1), Map.of("sums", 9), 2)).put("number", 1);
        }

        assertThat(Cbor.encode(Cbor.decode(REFLECTIVE.writeValueAsBytes(later), Command.class)))
                .isEqualTo(Cbor.encode(FULL));
    }

    @Test
    void readsCommandsWithoutRows() throws IOException {
        ObjectNode first = REFLECTIVE.valueToTree(FULL);
        Command expected = new Command(FULL.conditions(), FULL.changes());

        assertThat(Cbor.decode(REFLECTIVE.writeValueAsBytes(first.putNull("rows")), Command.class))
                .isEqualTo(expected);
        assertThat(Cbor.decode(REFLECTIVE.writeValueAsBytes(first.without("rows")), Command.class))
                .isEqualTo(expected);
    }

    @Test
    void rejectsAnUnknownOperation() throws IOException {
        ObjectNode later = REFLECTIVE.valueToTree(FULL);
        ((ObjectNode) later.path("rows").path(0)).put("op", "SWAP");
        byte[] bytes = REFLECTIVE.writeValueAsBytes(later);

        assertThatThrownBy(() -> Cbor.decode(bytes, Command.class)).isInstanceOf(UncheckedIOException.class);
    }

    /** Voters of all releases must reject the same commands. */
    @Test
    void namesOfTablesAreThoseOfEarlierReleases() {
        assertThat(List.of("a-z", "~a@09", "a".repeat(40) + "@" + "1".repeat(18)))
                .allMatch(Rows::isName);
        assertThat(List.of("", "~~a", "A", "a1", "a/b", "a@", "a@a", "a@1@1", "a".repeat(41), "a@" + "1".repeat(19)))
                .noneMatch(Rows::isName);
    }
}
