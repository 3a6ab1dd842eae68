package io.weir.node.auth.revocation;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.auth.Revocations.Kind;
import io.weir.node.auth.revocation.RevocationService.Revocation;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RevocationIndexTest {
    private final RevocationIndex board = new RevocationIndex();

    @Test
    void whoRemembersWhatWasConcludedLooksAgainAfterEachChange() {
        long before = board.version();
        board.put(new Revocation("id", Kind.TOKEN, "token-1", Instant.EPOCH, Optional.empty(), "ops"));
        long revoked = board.version();
        assertThat(revoked).isNotEqualTo(before);
        board.remove("id");
        assertThat(board.isRevoked(Kind.TOKEN, "token-1")).isFalse();
        assertThat(board.version()).as("a token that was refused is good again").isNotIn(before, revoked);
        long restored = board.version();
        board.remove("id");
        assertThat(board.version()).as("nothing has changed").isEqualTo(restored);
    }

    @Test
    void consumerIsRevokedWhileAnySpellingOfItsNameIs() {
        board.put(new Revocation("old", Kind.CONSUMER, "zoe\u0308", Instant.EPOCH, Optional.empty(), "ops"));
        board.put(new Revocation("new", Kind.CONSUMER, "zoë", Instant.EPOCH, Optional.empty(), "ops"));
        board.remove("new");
        assertThat(board.isRevoked(Kind.CONSUMER, "zoë")).isTrue();
        board.remove("old");
        assertThat(board.isRevoked(Kind.CONSUMER, "zoë")).isFalse();
    }
}
