package io.weir.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.cluster.EntriesSubscriber.ShardContent;
import java.util.Map;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.ddata.LWWMap;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;
import org.junit.jupiter.api.Test;

class ShardContentTest {
    private static final SelfUniqueAddress NODE =
            new SelfUniqueAddress(new UniqueAddress(new Address("pekko", "weir", "127.0.0.1", 1), 1L));

    private final ShardContent content = new ShardContent();
    private final LWWMap<String, String> one = LWWMap.<String, String>create().put(NODE, "first", "x");
    private final LWWMap<String, String> two = one.put(NODE, "second", "y");

    @Test
    void whatChangesIsToldOnce() {
        assertThat(content.merge(one)).isEqualTo(Map.of("first", "x"));
        assertThat(content.merge(two)).isEqualTo(Map.of("second", "y"));
        assertThat(content.merge(two)).isEmpty();
        assertThat(content.merge(two.remove(NODE, "first"))).isEqualTo(Map.of("first", ""));
        assertThat(content.text("first") + content.text("second")).isEqualTo("y");
    }

    /** An answer to a read may come after news of what has changed since. */
    @Test
    void whatIsOlderTakesNothingBack() {
        content.merge(two);
        assertThat(content.merge(one)).isEmpty();
        assertThat(content.text("second")).isEqualTo("y");
    }
}
