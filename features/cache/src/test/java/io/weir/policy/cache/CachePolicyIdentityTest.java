package io.weir.policy.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigReader;
import org.junit.jupiter.api.Test;

final class CachePolicyIdentityTest {
    private static String identity(String key) {
        String text = """
                weir: 1
                policies:
                  - name: assets
                    cache: { memory: 1MiB, max-entry: 64KiB, key: { query: [id], headers: [X-Tenant]%s }, disk: { path: cache } }
                """.formatted(key);
        return ((CachePolicy)
                        ConfigReader.read(text, "t.yaml").orThrow().policies().getFirst())
                .identity();
    }

    /** The identity names the cache on disk and at other nodes. */
    @Test
    void whatReleasesWithPersonalResponsesHaveStoredIsNotFound() {
        String upTo070 = "CachePolicy[name=assets, memoryBytes=1048576, maxEntryBytes=65536, query=Optional[[id]], "
                + "headers=[X-Tenant], cookies=[], consumer=false, heuristic=PT10M, negative=PT0S, stripTags=false, "
                + "cluster=true, disk=Optional[Disk[path=cache, sizeBytes=1073741824]]]";

        assertThat(identity("")).isNotEqualTo(upTo070).isNotEqualTo(identity(", authenticated: false"));
    }
}
