package io.weir.node.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Endpoint;
import io.weir.config.model.HostPort;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ChunksTest {
    private static List<Endpoint> pods(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(port -> new Endpoint(
                        Endpoint.Kind.HOST, new HostPort("fd00::1", port), port % 2, 0, port % 3 == 0 ? "" : "a"))
                .toList();
    }

    @Test
    void podsThatStayAreNeverMissingWhileChunksArrive() {
        Map<Integer, String> before = PodLists.encode(pods(1000, 1450), Map.of());
        Map<Integer, String> after = PodLists.encode(pods(1130, 1700), before);
        assertThat(PodLists.decode(after)).isEqualTo(pods(1130, 1700));
        assertThat(after.values()).hasSize(6).allMatch(chunk -> chunk.lines().count() <= PodLists.MAX_LINES);
        after.forEach((number, chunk) -> {
            Map<Integer, String> halfway = new HashMap<>(before);
            halfway.put(number, chunk);
            assertThat(PodLists.decode(halfway)).containsAll(pods(1130, 1450));
        });
        assertThat(PodLists.encode(List.of(), after)).isEmpty();
    }

    @Test
    void aSecretIsWholeOrAbsent() {
        byte[] sealed = new byte[10_000];
        new Random(1).nextBytes(sealed);
        Map<Integer, String> pieces = ClusterSecrets.split(sealed);
        assertThat(ClusterSecrets.join(pieces)).isEqualTo(sealed);
        assertThat(pieces.keySet()).hasSize(4).allSatisfy(missing -> {
            Map<Integer, String> some = new HashMap<>(pieces);
            some.remove(missing);
            assertThat(ClusterSecrets.join(some)).isEmpty();
        });
    }
}
