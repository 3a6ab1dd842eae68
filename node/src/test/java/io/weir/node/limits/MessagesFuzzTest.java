package io.weir.node.limits;

import static io.weir.policy.api.testkit.Fuzzing.allocatingAtMost;
import static io.weir.policy.api.testkit.Fuzzing.checkEqual;

import io.weir.node.limits.decide.HandoverState;
import io.weir.node.limits.decide.MemberMessage;
import io.weir.node.log.Change;
import io.weir.node.upgrade.QuotaSheet;
import io.weir.node.usage.UsageTableFuzzing;
import io.weir.policy.api.testkit.Fuzzing;
import java.nio.BufferUnderflowException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** The binary formats between nodes: a decoder allocates in proportion to its input, and what it accepts survives a round trip. */
public final class MessagesFuzzTest {
    private record Batch(String sender, List<MemberMessage> messages) {}

    @Test
    void replaysTheCorpus() {
        Fuzzing.replay("messages", MessagesFuzzTest::fuzzerTestOneInput);
    }

    public static void fuzzerTestOneInput(byte[] input) {
        byte[] bytes = Fuzzing.rest(input);
        switch (Fuzzing.choice(input, 5)) {
            case 0 -> decode(bytes, () -> batch(bytes)).ifPresent(MessagesFuzzTest::checkBatch);
            case 1 ->
                decode(bytes, () -> new BatchReader(bytes).handovers()).ifPresent(MessagesFuzzTest::checkHandovers);
            case 2 ->
                decode(bytes, () -> QuotaSheet.decode(Base64.getEncoder().encodeToString(bytes)))
                        .ifPresent(sheet -> checkEqual(sheet, QuotaSheet.decode(sheet.encode()), "written and read"));
            case 3 -> checkChange(new String(bytes, StandardCharsets.UTF_8));
            default -> UsageTableFuzzing.fuzz(bytes);
        }
    }

    /** The difference between two texts survives its encoding as UTF-8. */
    private static void checkChange(String both) {
        int middle = both.offsetByCodePoints(0, both.codePointCount(0, both.length()) / 2);
        String before = both.substring(0, middle);
        Change change = Change.between("set", "id", before, both.substring(middle));
        String sent = new String(change.text().getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
        Change received = new Change("set", "id", sent, change.keepStart(), change.keepEnd());
        checkEqual(both.substring(middle), received.applyTo(before), "changed");
    }

    private static <T> Optional<T> decode(byte[] bytes, Supplier<T> decoder) {
        return allocatingAtMost(65_536 + 512L * bytes.length, () -> {
            try {
                return Optional.of(decoder.get());
            } catch (IllegalArgumentException
                    | IndexOutOfBoundsException
                    | ArithmeticException
                    | BufferUnderflowException _) {
                return Optional.empty();
            }
        });
    }

    private static Batch batch(byte[] bytes) {
        BatchReader reader = new BatchReader(bytes);
        List<MemberMessage> messages = new ArrayList<>();
        while (reader.hasNext()) {
            messages.add(reader.next());
        }
        return new Batch(reader.sender(), messages);
    }

    private static void checkBatch(Batch batch) {
        BatchWriter writer = new BatchWriter(batch.sender());
        batch.messages().forEach(writer::add);
        checkEqual(batch, batch(writer.finish()), "written and read");
    }

    private static void checkHandovers(List<HandoverState> states) {
        List<HandoverState> read = BatchWriter.handovers(states).stream()
                .flatMap(part -> new BatchReader(part).handovers().stream())
                .toList();
        checkEqual(states, read, "written and read");
    }
}
