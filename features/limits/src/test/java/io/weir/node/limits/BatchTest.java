package io.weir.node.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.model.Policy.WhenOwnerLost;
import io.weir.node.limits.decide.BucketKey;
import io.weir.node.limits.decide.CopyMessage;
import io.weir.node.limits.decide.HandoverState;
import io.weir.node.limits.decide.LeaseMessage;
import io.weir.node.limits.decide.LimitSpec;
import io.weir.node.limits.decide.MemberMessage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class BatchTest {

    private static final BucketKey KEY = BucketKey.of(new LimitSpec("größe", 0.5, 7, WhenOwnerLost.DENY, 0.25), "k");
    private static final BucketKey OTHER =
            BucketKey.of(new LimitSpec("p", 2, 3, WhenOwnerLost.SHARE), "k".repeat(5_000));

    private static List<MemberMessage> messages() {
        var silent = new HandoverState.Aged(5, List.of(new HandoverState.Silent("b", List.of("a", "b"), 6)));
        var bucket = new HandoverState.Carried(KEY, -1.5, List.of(new HandoverState.CarriedLease(1, "c", 2, 3)));
        var state = new HandoverState(9, 4, List.of(), List.of(silent), List.of(bucket), 0);
        var claim = new MemberMessage.Claim(
                List.of("a", "b"), List.of(new MemberMessage.Claimed(1023, 2, true, MemberMessage.Mode.CREDIT)));
        var report = new LeaseMessage.Pong(
                1, 2, "a", false, true, 3, true, 4, 6, List.of(new LeaseMessage.Held(OTHER, 7, 8, 9)));
        return List.of(
                new LeaseMessage.Ask(KEY, "a", 1, 2, 3, 4, Long.MIN_VALUE, 6),
                new LeaseMessage.Return(OTHER, "a", 1, Long.MAX_VALUE),
                new LeaseMessage.Grant(KEY, 1, 2, 3, -4, -5, 6, 7),
                new MemberMessage.Pings(true, false, true, 1, 2, 3, 4, claim, true, 5),
                new MemberMessage.Pings(false, true, true, 1, 2, 3, 4, null, false, 0),
                new MemberMessage.Pongs(
                        false,
                        true,
                        4,
                        5,
                        false,
                        true,
                        6,
                        List.of(7),
                        List.of(report),
                        new MemberMessage.Spent(8, List.of(KEY, OTHER, KEY), false)),
                new CopyMessage.Store(1, 2, true, new CopyMessage.Copy(3, List.of("b"), Optional.of(state))),
                new CopyMessage.Stored(1, 2, 3),
                new CopyMessage.Fetch(1, 2),
                new CopyMessage.Fetched(1, 2, new CopyMessage.Copy(3, List.of(), Optional.empty())));
    }

    private static List<MemberMessage> read(byte[] batch) {
        List<MemberMessage> read = new ArrayList<>();
        for (BatchReader reader = new BatchReader(batch); reader.hasNext(); ) {
            read.add(reader.next());
        }
        return read;
    }

    @Test
    void eachBatchOfAWriterIsReadAsItWasWritten() {
        BatchWriter writer = new BatchWriter("a");
        for (int repeats : new int[] {1, 10, 0, 1}) {
            List<MemberMessage> written = new ArrayList<>();
            for (int i = 0; i < repeats; i++) {
                written.addAll(messages());
            }
            written.forEach(writer::add);
            assertThat(read(writer.finish())).isEqualTo(written);
        }
    }

    @Test
    void theStateOfAGroupIsCutIntoPartsOfWhichAllButTheLastAreFull() {
        var bucket = new HandoverState.Carried(OTHER, 1, List.of());
        List<HandoverState> states = IntStream.range(0, 25)
                .mapToObj(i -> new HandoverState(i, 4, List.of(), List.of(), List.of(bucket), i % 3))
                .toList();

        List<byte[]> parts = BatchWriter.handovers(states);

        assertThat(parts)
                .extracting(part -> part.length > BatchWriter.FULL_BYTES)
                .containsExactly(true, true, false);
        assertThat(parts.stream().flatMap(part -> new BatchReader(part).handovers().stream()))
                .isEqualTo(states);
    }

    /** Nodes of neighbouring releases exchange these bytes. */
    @Test
    void formatOneIsStable() {
        BucketKey key = BucketKey.of(OTHER.limit(), "k");
        String limit = "0270" + "80808080808080808001" + "06" + "0a5348415245" + "00";
        byte[] batch = HexFormat.of().parseHex("020261" + "0000" + limit + "026b020406080a00" + "0200026b0200");
        assertThat(read(batch))
                .containsExactly(
                        new LeaseMessage.Ask(key, "a", 1, 2, 3, 4, 5), new LeaseMessage.Return(key, "a", 1, 0));
    }

    @Test
    void pongsEndWithTheListThatRelease040Expects() {
        var pongs = new MemberMessage.Pongs(
                false, false, 1, 2, true, false, 3, List.of(), List.of(), MemberMessage.Spent.NOTHING);
        BatchWriter writer = new BatchWriter("a");
        writer.add(pongs);
        String fields = "08" + "00000204020006" + "0000" + "000002";
        assertThat(HexFormat.of().formatHex(writer.finish())).isEqualTo("020261" + fields + "00");

        String oneAbsent = "02" + "0263" + "12";
        assertThat(read(HexFormat.of().parseHex("020261" + fields + oneAbsent + fields + "00")))
                .containsExactly(pongs, pongs);
    }

    @Test
    void anotherFormatOrATruncatedBatchIsRejected() {
        assertThatThrownBy(() -> read(new byte[] {4})).hasMessageContaining("format 2, expected 1");
        BatchWriter writer = new BatchWriter("a");
        writer.add(new LeaseMessage.Return(OTHER, "a", 1, 2));
        assertThatThrownBy(() -> read(Arrays.copyOf(writer.finish(), 100)))
                .isInstanceOf(IndexOutOfBoundsException.class);
    }
}
