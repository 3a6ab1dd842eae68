package io.weir.node.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.sessions.decide.Assignment;
import io.weir.node.sessions.decide.SessionBatch;
import io.weir.node.sessions.decide.SessionItem;
import io.weir.node.sessions.decide.SessionItem.Basis;
import io.weir.node.sessions.decide.SessionItem.Outcome;
import io.weir.node.sessions.decide.SessionItem.Proposal;
import io.weir.node.sessions.decide.SessionTables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Later releases must read these bytes. */
class SessionBytesTest {
    private static final Assignment ENTRY = new Assignment("shop", -2, 3L << 40, "a:1", 4_000, true, true, true, "");

    @Test
    void aBatchWithEachKindOfItem() {
        String pinned =
                "AQAAAAJuMQAAAAAAAAABAAAAAAAAAAIAAAAAAAAAAwAAAAAAAAAEAAAAAAAAAAUAAAAAAAAABgAAAAAAAAAHAAAAAAAAAAAIAQMAAQAEc2hvcP/////////+AAJr/wACAANhOjEAAwABKgUAAAAAAAAACAAHAAH//////////gAAAwAAAAAAAAIAAAAAAAAPoAAAAAAAAAAAAAkABAACbjIEAAAAAAAAAAkCAAAAAAAAAAkABQAACQcAAf/////////+AAADAAAAAAAAAgAAAAAAAA+gAAANBwAB//////////4AAAMAAAAAAAACAAAAAAAAD6AAABAPAAAAAAAAAAoUDgAAAAAAAAALGA0AAAAAAAAADBwMAAAAAAAAAA0ABA==";
        SessionBatch batch = new SessionBatch(
                "n1",
                1,
                2,
                3,
                4,
                5,
                6,
                7,
                List.of(
                        new SessionItem.Ask(
                                8, new Proposal("shop", -2, "k\u00ff", "a:1", Proposal.ANY, Basis.FIRST_REQUEST), 1),
                        new SessionItem.Answer(8, Outcome.FOUND, ENTRY, 9, "n2"),
                        new SessionItem.Answer(9, Outcome.UNABLE, null, 9, ""),
                        new SessionItem.Write(ENTRY, true, false),
                        new SessionItem.Known(ENTRY, true),
                        new SessionItem.Held(15, 10),
                        new SessionItem.Prepare(14, 11),
                        new SessionItem.Promised(13, 12),
                        new SessionItem.Deposed(12, 13, "n2")));

        assertThat(batch.encode()).asBase64Encoded().isEqualTo(pinned);
        assertThat(SessionBatch.decode(Base64.getDecoder().decode(pinned))).isEqualTo(batch);
    }

    @Test
    void aFile(@TempDir Path directory) throws IOException {
        Path file = Files.write(
                directory.resolve("session-tables"),
                Base64.getDecoder()
                        .decode(
                                "V0VJUlNFUzEAAAGjGFxQAAEABHNob3AAAAAAAAknwAIAA2E6MQ///////////gAAAwAAAAAAAAAAAAAAAAQAAAAAABrO1Ps="));
        SessionTables tables = new SessionTables(UpstreamFakes.terms(), 1_000, 0);
        new SessionTablesFile(file).load(tables, 1_800_000_000_000L);

        assertThat(tables.live("shop", -2, System.nanoTime()))
                .usingRecursiveComparison()
                .ignoringFields("ageMillis")
                .isEqualTo(ENTRY);
    }
}
