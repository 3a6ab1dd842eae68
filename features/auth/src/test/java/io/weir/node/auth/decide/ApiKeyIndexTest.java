package io.weir.node.auth.decide;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ApiKeyIndexTest {
    @Test
    void everyKeyHasItsOwnerAndOthersHaveNone() {
        for (long seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            List<byte[]> hashes = new ArrayList<>();
            List<ApiKeyIndex.Entry> entries = new ArrayList<>();
            for (int i = 0; i < seed; i++) {
                hashes.add(hash(random));
                entries.add(new ApiKeyIndex.Entry(hashes.get(i), i));
            }
            ApiKeyIndex index = new ApiKeyIndex(entries);
            for (int i = 0; i < seed; i++) {
                assertThat(index.find(hashes.get(i))).as("seed %s", seed).isEqualTo(i);
                byte[] almost = hashes.get(i).clone();
                almost[31] ^= 1;
                assertThat(index.find(almost)).as("seed %s, one bit off", seed).isEqualTo(ApiKeyIndex.NOT_FOUND);
            }
            assertThat(index.find(hash(random))).as("seed %s", seed).isEqualTo(ApiKeyIndex.NOT_FOUND);
        }
    }

    @Test
    void keysThatBeginAlikeAreToldApart() {
        List<ApiKeyIndex.Entry> entries = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            entries.add(new ApiKeyIndex.Entry(HexFormat.of().parseHex("ab".repeat(30) + "%04x".formatted(i)), i));
        }
        ApiKeyIndex index = new ApiKeyIndex(entries);
        for (ApiKeyIndex.Entry entry : entries) {
            assertThat(index.find(entry.sha256())).isEqualTo(entry.owner());
        }
    }

    @Test
    void withoutConsumersNobodyIsFound() {
        assertThat(new ApiKeyIndex(List.of()).find(new byte[32])).isEqualTo(ApiKeyIndex.NOT_FOUND);
    }

    private static byte[] hash(Random random) {
        byte[] hash = new byte[32];
        random.nextBytes(hash);
        return hash;
    }
}
