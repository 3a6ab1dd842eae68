package io.weir.policy.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Policy;
import io.weir.config.parse.ConfigReader;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.http.HeaderName;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Clients choose how long keys are: what a cache notes about thousands of them must not have them on the heap. */
final class LongKeysTest {
    private static CacheStore store() {
        Policy policy = ConfigReader.read(
                        "weir: 1\npolicies: [ { name: cache, cache: { memory: 1MiB } } ]\n", "test.yaml")
                .orThrow()
                .policies()
                .getFirst();
        return new CacheStores().of((CachePolicy) policy);
    }

    static Stream<Arguments> notes() {
        CacheStore store = store();
        Variants variants = new Variants(1, List.of(HeaderName.of("x")));
        return Stream.of(
                Arguments.of("not fit for the store", (Consumer<String>) store::pass, store),
                Arguments.of("changed by an unsafe method", (Consumer<String>) store::invalidate, store),
                Arguments.of("a variant", (Consumer<String>) key -> variants.admit("", key), variants),
                Arguments.of("what the policy adds", (Consumer<String>) key -> variants.admit(key, "a"), variants));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("notes")
    void whatIsNotedAboutAKeyDoesNotHoldIt(String what, Consumer<String> note, Object noted) {
        WeakReference<String> key = noted(note);

        Await.until(() -> "the key is gone; noted: " + what + " in " + noted, () -> {
            System.gc();
            return key.refersTo(null);
        });
    }

    private static WeakReference<String> noted(Consumer<String> note) {
        String key = "phost/" + System.nanoTime();
        note.accept(key);
        return new WeakReference<>(key);
    }

    @Test
    void theOldestOfTooManyVariantsMakesRoom() {
        Variants variants = new Variants(1, List.of(HeaderName.of("x")));
        for (int i = 0; i < Variants.MAX; i++) {
            assertThat(variants.admit("", "k" + i)).isEmpty();
        }
        assertThat(variants.admit("", "k0")).as("it is there").isEmpty();
        assertThat(variants.admit("", "new")).hasValue(CacheSlot.hash("k0"));
        assertThat(variants.admit("", "newer")).hasValue(CacheSlot.hash("k1"));
        assertThat(variants.admit("another", "k0")).isEmpty();
    }
}
