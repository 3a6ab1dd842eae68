package io.weir.node.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.Manifest;
import io.weir.config.parse.Parts;
import io.weir.node.admin.BundleService.Uploader;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.protocol.cluster.ConfigMark;
import io.weir.protocol.hash.Sha256;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Commands that were planned with an outdated index, against a model of the log. */
class ContentIndexTest {
    private static final byte[] CONTENT =
            "x".repeat(ContentRows.PIECE_BYTES * 2 + 1).getBytes(UTF_8);
    private static final String DIGEST = Sha256.hex(CONTENT);
    private static final Change REVISION_IS_LIVE = Change.put("config", "key", "");

    private static final ConfigMark SEVENTH = new ConfigMark(7, "h7", 6, "h6", 0, "ann");

    private final ContentIndex index = new ContentIndex();
    private final Map<String, String> entries = new HashMap<>();
    private final Set<String> rows = new HashSet<>();

    private boolean apply(Command command) {
        if (!command.conditions().stream()
                .allMatch(one -> entries.getOrDefault(one.id(), "").equals(one.text()))) {
            return false;
        }
        for (Change change : command.changes()) {
            entries.compute(change.id(), (_, _) -> change.text().isEmpty() ? null : change.text());
            index.update(Map.of(change.id(), change.text()));
        }
        command.rows().stream()
                .flatMap(part -> Row.unpack(part.packed()).stream())
                .forEach(row -> {
                    String key = HexFormat.of().formatHex(row.key());
                    rows.remove(key);
                    if (row.value().length > 0) {
                        rows.add(key);
                    }
                });
        return true;
    }

    private Command piece(int piece, long millis) {
        return index.piece(DIGEST, CONTENT, piece, Uploader.ADMIN, millis);
    }

    private Command removal() {
        return ContentIndex.removal(index.items(), REVISION_IS_LIVE, 0);
    }

    private static Command revision(boolean adds) {
        return revision(adds, SEVENTH);
    }

    private static Command revision(boolean adds, ConfigMark base) {
        Manifest files =
                new Manifest(new TreeMap<>(Map.of("a", new Manifest.Content(DIGEST, CONTENT.length))), new TreeSet<>());
        String with = Parts.of("weir: 1").withFiles(Parts.MAIN, files).stored();
        return ContentIndex.withContents(Command.of(List.of()), base, adds ? "weir: 1" : with, adds ? with : "weir: 1");
    }

    private void upload() {
        IntStream.range(0, 3)
                .forEach(piece -> assertThat(apply(piece(piece, 1))).isTrue());
    }

    @Test
    void anInterruptedUploadCannotBeNamedAndIsRemovedWhole() {
        apply(piece(0, 1));
        Command late = piece(1, 1);

        assertThat(apply(revision(true))).isFalse();
        assertThat(apply(removal())).isTrue();
        assertThat(apply(late)).isFalse();
        assertThat(entries).isEmpty();
        assertThat(rows).isEmpty();
    }

    @Test
    void aSecondUploadNeverMakesAStoredContentIncomplete() {
        Command concurrent = piece(0, 2);
        apply(piece(0, 1));
        upload();

        assertThat(apply(concurrent)).isFalse();
        assertThat(index.storedSize(DIGEST)).hasValue(CONTENT.length);
        assertThat(rows).hasSize(3);
        assertThat(apply(revision(true))).isTrue();
    }

    @Test
    void revisionsOfTheControllerDoNotExpireAContent() {
        upload();
        apply(revision(false, SEVENTH.with(null, new ConfigMark.Ancestry(true, 2, 2, "h2"))));
        long later = Retention.UNUSED_FOR.multipliedBy(2).toMillis();

        assertThat(new Retention(index.items(), Set.of(), 101, later).expired()).isEmpty();
        assertThat(new Retention(index.items(), Set.of(), 102, later).expired()).hasSize(1);
        apply(removal());
        assertThat(entries).isEmpty();
    }

    @Test
    void aRemovalYieldsToALaterUploadAndToTheHistory() {
        upload();
        Command beforeUpload = removal();
        apply(ContentIndex.repetition(DIGEST, CONTENT.length, Uploader.PREVIEW, 2));
        assertThat(apply(beforeUpload)).isFalse();

        Command beforeRevision = removal();
        apply(revision(false));
        assertThat(apply(beforeRevision)).isFalse();
        assertThat(index.items())
                .containsExactly(
                        new Retention.Item(DIGEST, CONTENT.length, 2, 7, 7, Set.of(Uploader.ADMIN, Uploader.PREVIEW)));
    }
}
