package io.weir.node.consumers;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Consumer;
import io.weir.config.parse.ConsumerJson;
import io.weir.node.log.Row;
import io.weir.node.log.RowNames;
import io.weir.node.testkit.TestConsumers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Who gets which identity, and how reports name it. */
class ConsumerKeysTest {
    private final TestConsumers log = new TestConsumers();
    private volatile List<Consumer> configured = List.of();
    private final ConsumerStore store = log.store(() -> configured);
    private final ConsumerKeys keys = new ConsumerKeys(log.stored, () -> configured);

    private static Consumer consumer(String name, String externalId) {
        return ConsumerJson.check(ConsumerJson.syntax("{\"name\":\"" + name + "\""
                + (externalId.isEmpty() ? "" : ",\"external-id\":\"" + externalId + "\"") + "}"));
    }

    /** Returns its key. */
    private String put(String name, String externalId) {
        store.update(name, _ -> consumer(name, externalId))
                .toCompletableFuture()
                .join();
        return log.stored.find(name).orElseThrow().key();
    }

    private void delete(String name) {
        store.change(1, edits -> {
                    edits.delete(name);
                    return name;
                })
                .toCompletableFuture()
                .join();
    }

    @Test
    void aConsumerKeepsItsKeyAndTheNextOfItsNameGetsAnother() {
        String first = put("acme", "");

        assertThat(put("acme", "cus_1")).isEqualTo(first).isNotEqualTo("acme");
        delete("acme");
        assertThat(put("acme", "cus_2")).isNotIn(first, "acme");
        delete("acme");
        assertThat(put("acme", "")).isNotIn(first, "acme");
    }

    @Test
    void aConsumerThatReturnsWithNameAndExternalIdGetsItsKeyBack() {
        String first = put("acme", "cus_1");
        delete("acme");
        put("acme", "cus_2");
        delete("acme");

        assertThat(Consumer.idOf(put("other", "cus_1"))).isNotEqualTo(Consumer.idOf(first));
        delete("other");
        assertThat(put("acme", "cus_1")).isEqualTo(first);
    }

    @Test
    void anExternalIdThatWasGivenUpBringsNothingBack() {
        String first = put("acme", "cus_1");
        delete("acme");
        put("acme", "cus_1");
        put("acme", "cus_2");
        delete("acme");

        assertThat(put("acme", "cus_1")).isNotEqualTo(first);
    }

    @Test
    void aMovedConsumerIsKnownByItsNameAlsoWhenItReturns() {
        log.with(consumer("acme", "cus_1"));

        assertThat(put("acme", "cus_1")).isEqualTo("acme");
        delete("acme");
        assertThat(put("acme", "cus_1")).isEqualTo("acme");
        delete("acme");
        assertThat(put("acme", "")).isNotEqualTo("acme");
        assertThat(keys.label("acme")).isEqualTo("acme (former)");
        assertThat(keys.of("acme (former)")).isEqualTo("acme");
    }

    @Test
    void aCustomerOfAPortalIsKnownByItsNameAndLeavesOnlyTheMarkOfItsDeletion() {
        String name = Consumer.SIGNED_UP_PREFIX + "a".repeat(Consumer.SIGNED_UP_DIGITS);

        assertThat(put(name, "cus_1")).isEqualTo(name);
        delete(name);
        assertThat(log.scan(Row.NONE, 2)).extracting(Row::key).containsExactly(DeletedIds.byName(name));
    }

    @Test
    void theLastHolderKeepsThePlainNameUntilAnotherHasIt() {
        String first = put("acme", "");
        delete("acme");
        assertThat(keys.label(first)).isEqualTo("acme");

        String second = put("acme", "");
        delete("acme");
        assertThat(keys.label(first)).isEqualTo("acme (former " + Consumer.idOf(first) + ")");
        assertThat(keys.of(keys.label(first))).isEqualTo(first);
        assertThat(keys.of("acme")).isEqualTo(second);

        configured = List.of(consumer("acme", ""));
        assertThat(keys.label(second)).startsWith("acme (former ");
        assertThat(keys.of("acme")).isEqualTo("acme");
    }

    @Test
    void aNameThatLooksLikeALabelOrAKeyIsOnlyAName() {
        String acme = put("acme", "");
        String odd = put("acme (former)", "");

        assertThat(keys.of("acme (former)")).isEqualTo(odd);
        assertThat(keys.of(acme)).isNotEqualTo(acme);
        assertThat(keys.label(Consumer.keyOfUndeclared(acme))).isEqualTo("acme\ufffd" + Consumer.idOf(acme));
    }

    @Test
    void longNamesFitInARowAndKeepTheirIds() {
        for (String name : List.of("語".repeat(83), "語".repeat(200))) {
            String first = ConsumerKeys.inRow(put(name, ""));
            String row = first + '\0' + RowNames.boundedAfter(first, "m".repeat(249));

            assertThat(row.getBytes(StandardCharsets.UTF_8)).hasSizeLessThanOrEqualTo(Row.MAX_KEY_BYTES);
            assertThat(keys.label(first)).isEqualTo(RowNames.bounded(name));
        }
    }
}
