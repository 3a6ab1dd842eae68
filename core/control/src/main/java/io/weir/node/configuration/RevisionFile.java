package io.weir.node.configuration;

import io.weir.config.change.TextEdit;
import io.weir.node.support.DamagedException;
import io.weir.node.support.PrivateFiles;
import io.weir.node.support.SealedFile;
import io.weir.protocol.cluster.ConfigMark;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.JsonNode;

/**
 * The format of a revision's file: a line with the SHA-256 of the rest, a line with the mark, and the body. A file is synced and then
 * renamed into place. Blocks.
 *
 * @param body the text of the revision, or a {@link Difference} as JSON
 */
record RevisionFile(ConfigMark mark, String body) {
    private static final int HASH_CHARACTERS = 64;

    /**
     * The revision to which a difference is applied.
     *
     * @param step counts the revisions that have been stored since the whole text with which the chain begins
     */
    record Link(long number, String hash, int step) {}

    /** The field names are stored. */
    record Difference(int format, Link from, List<TextEdit> edits) {
        static final int FORMAT = 1;
    }

    static RevisionFile of(ConfigMark mark, Link from, List<TextEdit> edits) {
        return new RevisionFile(mark, DataFormat.JSON.text(new Difference(Difference.FORMAT, from, edits)));
    }

    /** @param file for the message */
    Difference difference(Path file) throws IOException {
        JsonNode json = DataFormat.JSON.readTree(body);
        if (json.path("format").asInt(0) != Difference.FORMAT) {
            throw new IOException(file + " has format " + json.path("format") + " (expected " + Difference.FORMAT
                    + "); a later release has written it");
        }
        return DataFormat.checked(() -> DataFormat.JSON.mapper().treeToValue(json, Difference.class));
    }

    static RevisionFile read(Path file) throws IOException {
        String content = unseal(file);
        int end = content.indexOf('\n');
        try (JsonParser parser = DataFormat.JSON.mapper().createParser(content.substring(0, end))) {
            ConfigMark mark = parser.readValueAs(ConfigMark.class);
            ConfigMark.Note note = parser.nextToken() == null ? null : parser.readValueAs(ConfigMark.Note.class);
            ConfigMark.Ancestry ancestry =
                    parser.nextToken() == null ? null : parser.readValueAs(ConfigMark.Ancestry.class);
            return new RevisionFile(mark.with(note, ancestry), content.substring(end + 1));
        } catch (JacksonException e) {
            throw new IOException(file + " has a mark that this release cannot read", e);
        }
    }

    /** The note and the ancestry are further JSON values on the line of the mark. Earlier releases would reject them as fields. */
    void write(Path file) throws IOException {
        String rest = mark.ancestry() != null
                ? value(mark.note()) + value(mark.ancestry())
                : mark.note() != null ? value(mark.note()) : "";
        seal(file, DataFormat.JSON.text(mark.with(null, null)) + rest + "\n" + body);
    }

    private static String value(@Nullable Object value) {
        return " " + DataFormat.JSON.text(value);
    }

    static void seal(Path file, String text) throws IOException {
        ByteBuffer content = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
        ByteBuffer seal = ByteBuffer.wrap((Sha256.hex(content.duplicate()) + "\n").getBytes(StandardCharsets.US_ASCII));
        PrivateFiles.replace(file, seal, content);
    }

    static String unseal(Path file) throws IOException {
        byte[] bytes = SealedFile.bytesOf(file);
        int from = HASH_CHARACTERS + 1;
        if (bytes.length < from
                || bytes[HASH_CHARACTERS] != '\n'
                || !Sha256.hex(ByteBuffer.wrap(bytes, from, bytes.length - from))
                        .equals(new String(bytes, 0, HASH_CHARACTERS, StandardCharsets.ISO_8859_1))) {
            throw new DamagedException(file + " is damaged");
        }
        return new String(bytes, from, bytes.length - from, StandardCharsets.UTF_8);
    }

    /** Texts may be secret. */
    @Override
    public String toString() {
        return "revision " + mark.number();
    }
}
