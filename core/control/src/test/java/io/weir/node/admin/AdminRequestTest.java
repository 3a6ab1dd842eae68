package io.weir.node.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.junit.jupiter.api.Test;

class AdminRequestTest {
    @SuppressWarnings("NullAway") // the query needs neither a caller nor an audit event
    private static boolean isDryRun(String query) {
        return new AdminRequest(HttpRequest.POST("/?" + query), Map.of(), null, null).flag("dry-run");
    }

    @Test
    void rejectsAFlagWithTwoValues() {
        assertThat(isDryRun("dry-run=true&dry-run=true")).isTrue();
        assertThatThrownBy(() -> isDryRun("dry-run=false&dry-run=true")).isInstanceOf(AdminException.class);
    }
}
