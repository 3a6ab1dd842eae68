package io.weir.policy.transform.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.policy.api.testkit.Seeds;
import io.weir.policy.transform.projection.Projection;
import io.weir.policy.transform.projection.Projection.Budget;
import io.weir.policy.transform.projection.Projection.ProjectionException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

final class ProjectedTextTest {
    private static final Budget UNTIMED = Budget.WORKER.withTime(Duration.ofHours(1));
    private static final String DAMAGE = "\"\\{}[],:e-0.a\u0000";
    private static final Projection WHOLE = Projection.of("$");

    private static void assertAgrees(byte[] json, int depth) throws BodyFault, ProjectionException {
        Projection.Result direct = WHOLE.projectText(json, 1 << 20, depth, UNTIMED);
        JsonNode tree;
        try {
            JsonCodec.read(json, depth);
            tree = JsonCodec.read(json, depth, true);
        } catch (BodyFault _) {
            assertThat(direct).as(new String(json, StandardCharsets.UTF_8)).isNull();
            return;
        }
        assertThat(JsonCodec.text(Objects.requireNonNull(direct).tree()))
                .isEqualTo(JsonCodec.text(WHOLE.project(tree, 1 << 20, depth, UNTIMED)));
    }

    @Test
    void aTextHasTheResultOfItsTreeOrNoneIfItIsFaulty() throws BodyFault, ProjectionException {
        Random random = new Random(Seeds.ofCommit());
        RandomTrees trees = new RandomTrees(random);
        for (int i = 0; i < 5_000; i++) {
            byte[] json = JsonCodec.text(trees.next(3));
            if (i % 3 == 0) {
                json[random.nextInt(json.length)] = (byte) DAMAGE.charAt(random.nextInt(DAMAGE.length()));
            }
            assertAgrees(json, 1 + random.nextInt(4));
        }
        for (String json :
                List.of("", "1 2", "[-0,-0.0]", "{'a':1,'a':1}", "'\\ud83d'", "{'\\ude00\\ud83d':1}", "1e1000")) {
            assertAgrees(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), 8);
        }
    }
}
