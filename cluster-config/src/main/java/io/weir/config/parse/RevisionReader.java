package io.weir.config.parse;

import io.weir.config.change.SharedItems;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Geo;
import io.weir.config.size.HeapGuard;
import java.util.Map;
import java.util.Optional;

/**
 * Parses a node's successive configurations incrementally. Unchanged items are reused, which saves most of the time and
 * memory. Thread-safe.
 */
public final class RevisionReader {
    /** Shorter texts are read as a whole, which takes a few milliseconds. */
    private static final int MIN_LENGTH = 8 * 1024;

    private final int minLength;
    private volatile ParsedText last = ParsedText.NONE;

    public RevisionReader() {
        this(MIN_LENGTH);
    }

    RevisionReader(int minLength) {
        this.minLength = minLength;
    }

    /** Like {@link ConfigReader#readTolerantly}, but shares unchanged items with {@code live} and omits policy positions. */
    public ParseResult read(String text, String fileName, GatewayConfig live) {
        if (text.length() < minLength
                || text.length() > ConfigReader.MAX_CHARACTERS
                || !ListOffsets.hasPlainOffsets(text)) {
            return ConfigReader.readTolerantly(text, fileName).with(document -> SharedItems.of(live, document));
        }
        ParsedText before = last;
        Optional<ParsedText> changed = before.offsets().starts().isEmpty() || !hasSameFiles(before, text)
                ? Optional.empty()
                : change(before, text, fileName, live);
        if (changed.isPresent()) {
            last = changed.get();
            return ParseResult.of(last.document());
        }
        // Frees its memory. That of the live revision is in use anyway, and is the base of the change after a rejected
        // one.
        last = before.document().equals(live) ? before : ParsedText.NONE;
        ReadContext reading = ReadContext.tolerant(fileName);
        ConfigLists lists = new ConfigLists(reading, HeapGuard.start());
        ParseResult result =
                ConfigReader.read(text, fileName, reading, lists).with(document -> SharedItems.of(live, document));
        result.document().ifPresent(document -> last = new ParsedText(document, lists.offsets(text)));
        return result;
    }

    /** An item whose text is unchanged still changes with a bundled file. */
    private static boolean hasSameFiles(ParsedText before, String text) {
        return Parts.filesOf(before.offsets().text()).equals(Parts.filesOf(text));
    }

    /** Empty if a full parse is needed, which also locates any errors. */
    private static Optional<ParsedText> change(ParsedText before, String text, String fileName, GatewayConfig live) {
        ListOffsets.Shortened<ListId> shortened = before.offsets().shorten(text);
        ReadContext reading = ReadContext.tolerant(fileName);
        ConfigLists lists = new ConfigLists(reading, HeapGuard.start(), before, shortened.runs());
        // Reused items are not read, so their needs are taken over. One that has gone is harmless with the same
        // databases.
        Geo geo = before.document().defaults().geo();
        geo.required().forEach(attribute -> reading.mistakes().needs(attribute, ConfigLocation.NOWHERE));
        return ConfigReader.read(shortened.text(), fileName, reading, lists)
                .document()
                .filter(_ -> lists.isWhole())
                .filter(document -> document.defaults().geo().databases().equals(geo.databases()))
                .map(document -> new ParsedText(SharedItems.of(live, document), lists.offsets(text)));
    }

    /** The last parsed text and its result. */
    record ParsedText(GatewayConfig document, ListOffsets<ListId> offsets) {
        static final ParsedText NONE = new ParsedText(GatewayConfig.EMPTY, new ListOffsets<>("", Map.of()));
    }

    /** A list of one part. Its items have the indexes from {@code first} on in the whole configuration. */
    record ListId(String part, String field, int first) {}
}
