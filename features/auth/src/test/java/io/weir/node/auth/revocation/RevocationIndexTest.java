package io.weir.node.auth.revocation;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.auth.Revocations.Kind;
import io.weir.node.auth.revocation.RevocationService.Revocation;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RevocationIndexTest {
    private final RevocationIndex index = new RevocationIndex();

    @Test
    void whoRemembersWhatWasConcludedLooksAgainAfterEachChange() {
        long before = index.version();
        index.put(new Revocation("id", Kind.TOKEN, "token-1", Instant.EPOCH, Optional.empty(), "ops"));
        long revoked = index.version();
        assertThat(revoked).isNotEqualTo(before);
        index.remove("id");
        assertThat(index.isRevoked(Kind.TOKEN, "token-1")).isFalse();
        assertThat(index.version()).as("a token that was refused is good again").isNotIn(before, revoked);
        long restored = index.version();
        index.remove("id");
        assertThat(index.version()).as("nothing has changed").isEqualTo(restored);
    }

    @Test
    void consumerIsRevokedWhileAnySpellingOfItsNameIs() {
        index.put(new Revocation("old", Kind.CONSUMER, "zoe\u0308", Instant.EPOCH, Optional.empty(), "ops"));
        index.put(new Revocation("new", Kind.CONSUMER, "zoë", Instant.EPOCH, Optional.empty(), "ops"));
        index.remove("new");
        assertThat(index.isRevoked(Kind.CONSUMER, "zoë")).isTrue();
        index.remove("old");
        assertThat(index.isRevoked(Kind.CONSUMER, "zoë")).isFalse();
    }

    @Test
    void aRevocationHasItsTimeAndKindAndStaysUntilAfterItsExpiry() {
        Instant end = Instant.ofEpochSecond(60);
        index.put(new Revocation("a", Kind.TOKEN, "t", Instant.ofEpochMilli(7), Optional.of(end), "ops"));
        index.put(new Revocation("b", Kind.CONSUMER, "ann", Instant.EPOCH, Optional.empty(), "ops"));

        assertThat(index.revokedAtMillis(Kind.TOKEN, "t")).isEqualTo(7);
        assertThat(index.revokedAtMillis(Kind.TOKEN, "ann")).isEqualTo(Long.MIN_VALUE);
        assertThat(index.list(Optional.empty(), "", 9)).map(Revocation::id).containsExactly("a", "b");
        assertThat(index.list(Optional.of(Kind.CONSUMER), "", 9))
                .map(Revocation::id)
                .containsExactly("b");
        assertThat(index.expired(end)).isEmpty();
        assertThat(index.expired(end.plusMillis(1))).containsExactly("a");
    }
}
