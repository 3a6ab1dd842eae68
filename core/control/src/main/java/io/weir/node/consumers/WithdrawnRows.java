package io.weir.node.consumers;

import io.weir.config.model.Consumer;
import io.weir.config.parse.ConsumerJson;
import io.weir.protocol.json.DataFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Takes from the rows of a backup the access that has been withdrawn from stored consumers since. Pure. */
public final class WithdrawnRows {

    private final UnaryOperator<byte[]> live;
    private final Predicate<String> accepted;

    /**
     * @param live reads a row of the table. A restore reaches the consumers before their other rows
     * @param accepted whether the consumer of this name is to get all its access back
     */
    public WithdrawnRows(UnaryOperator<byte[]> live, Predicate<String> accepted) {
        this.live = live;
        this.accepted = accepted;
    }

    /** The value that a restore gives a row. An empty one stands for a missing row. */
    public byte[] restored(byte[] key, byte[] before, byte[] saved) {
        if (StoredConsumers.isConsumer(key)) {
            return saved.length == 0 ? saved : consumer(before, saved);
        }
        if (PortalRows.isLink(key) || DeletedIds.isByName(key)) {
            return saved.length == 0 ? before : saved; // it may say that a member was removed, or a consumer deleted
        }
        return PortalRows.ownerOfTeam(key)
                .filter(owner -> !accepted.test(owner) && live.apply(StoredConsumers.key(owner)).length > 0)
                .filter(owner -> before.length > 0 || hasRemovedMember(owner, saved))
                .map(_ -> before)
                .orElse(saved);
    }

    private byte[] consumer(byte[] before, byte[] row) {
        Consumer saved = ConsumerJson.read(row);
        Optional<Consumer> now = StoredConsumers.read(before);
        if (accepted.test(saved.name()) || now.isEmpty() && live.apply(DeletedIds.byName(saved.name())).length == 0) {
            return row;
        }
        Consumer present = now.orElse(saved);
        Consumer kept = new Consumer(
                saved.name(),
                common(saved.groups(), present.groups(), Object::equals),
                saved.plan(),
                common(
                        saved.apiKeys(),
                        present.apiKeys(),
                        (one, other) -> one.sha256().equals(other.sha256())),
                present.basic()
                        .filter(basic -> saved.basic()
                                .filter(old -> old.username().equals(basic.username()))
                                .isPresent()),
                common(saved.tokens(), present.tokens(), Object::equals),
                common(saved.certificates(), present.certificates(), Object::equals),
                common(
                        saved.signatureKeys(),
                        present.signatureKeys(),
                        (one, other) ->
                                one.id().equals(other.id()) && one.material().equals(other.material())),
                saved.externalId(),
                saved.disabled() || present.disabled() || now.isEmpty(),
                saved.metadata(),
                "");
        byte[] next = ConsumerJson.withId(ConsumerJson.write(kept), saved.id());
        return ConsumerJson.read(next).equals(saved) ? row : next;
    }

    /** In their present form, so that a key does not get an earlier expiry or scope back. */
    private static <T> List<T> common(List<T> saved, List<T> present, BiPredicate<T, T> isSame) {
        return saved.stream()
                .flatMap(old ->
                        present.stream().filter(one -> isSame.test(old, one)).limit(1))
                .toList();
    }

    /** The row of a team is gone when its last other member has been removed. */
    private boolean hasRemovedMember(String owner, byte[] team) {
        return team.length > 0
                && DataFormat.JSON.decodeTree(team).path("members").findValuesAsString("id").stream()
                        .anyMatch(login ->
                                live.apply(PortalRows.linkKey(PortalRows.removedLink(login, owner))).length > 0);
    }
}
