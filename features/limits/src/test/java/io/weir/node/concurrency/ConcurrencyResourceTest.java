package io.weir.node.concurrency;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.admin.AdminClient;
import io.weir.node.admin.FakeNode;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("wire")
class ConcurrencyResourceTest {
    @Test
    void aReleaseReportsWhetherThereWasAHold() throws Exception {
        try (AdminClient admin = AdminClient.of(new FakeNode())) {
            assertThat(wasHeld(admin, "release")).isFalse();
            assertThat(wasHeld(admin, "hold?for=1h")).isFalse();
            assertThat(wasHeld(admin, "release")).isTrue();
            assertThat(wasHeld(admin, "release")).isFalse();
        }
    }

    private static boolean wasHeld(AdminClient admin, String action) throws Exception {
        HttpResponse<String> response = admin.post("/v1/upstreams/orders/" + action, "");
        assertThat(response.statusCode()).isEqualTo(200);
        return AdminClient.json(response).required("wasHeld").asBoolean();
    }
}
