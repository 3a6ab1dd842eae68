package io.weir.node.admin;

import static io.weir.node.testkit.NeedsFeature.Feature.PORTAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.NeedsFeature;
import io.weir.node.testkit.Repository;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("wire")
class OpenApiFileTest {
    @Test
    @NeedsFeature(PORTAL)
    void isMadeFromTheRoutesAndTheRecords() throws Exception {
        try (AdminClient admin = AdminClient.of(new FakeNode())) {
            String text = OpenApiFile.text(admin.resources());

            assertThat(text).as("two records with one name").doesNotContainPattern("#/components/schemas/\\w+-\\d");
            Repository.assertGenerated(
                    Repository.path("core/control/src/main/resources/io/weir/node/admin/openapi.json"), text);
        }
    }
}
