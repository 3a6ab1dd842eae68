package io.weir.config.parse;

import io.weir.config.change.SharedItems;
import io.weir.config.model.GatewayDocument;
import io.weir.config.size.HeapGuard;
import java.util.Optional;

/**
 * Parses a node's successive configurations incrementally. Unchanged items are reused, which saves most of the time and
 * memory. Thread-safe.
 */
public final class RevisionReader {
    /** Shorter texts are read as a whole, which takes a few milliseconds. */
    private static final int MIN_LENGTH = 128 * 1024;

    private final int minLength;
    private volatile ReadText last = ReadText.NONE;

    public RevisionReader() {
        this(MIN_LENGTH);
    }

    RevisionReader(int minLength) {
        this.minLength = minLength;
    }

    /** Like {@link DocumentReader#read}, but shares unchanged items with {@code live} and omits policy positions. */
    public ParseResult read(String text, String fileName, GatewayDocument live) {
        if (text.length() < minLength || text.length() > DocumentReader.MAX_CHARACTERS || !hasPlainOffsets(text)) {
            return DocumentReader.read(text, fileName).with(document -> SharedItems.of(live, document));
        }
        ReadText before = last;
        Optional<ReadText> changed =
                before.starts().isEmpty() ? Optional.empty() : change(before, text, fileName, live);
        if (changed.isPresent()) {
            last = changed.get();
            return ParseResult.of(last.document());
        }
        last = ReadText.NONE; // frees its memory
        Reading reading = Reading.of(fileName);
        DocumentLists lists = new DocumentLists(reading, HeapGuard.start());
        ParseResult result =
                DocumentReader.read(text, fileName, reading, lists).with(document -> SharedItems.of(live, document));
        result.document().ifPresent(document -> last = new ReadText(text, document, lists.starts()));
        return result;
    }

    /** Empty if a full parse is needed, which also locates any errors. */
    private static Optional<ReadText> change(ReadText before, String text, String fileName, GatewayDocument live) {
        ReadText.Shortened shortened = before.shorten(text);
        Reading reading = Reading.of(fileName);
        DocumentLists lists = new DocumentLists(reading, HeapGuard.start(), before, shortened.runs());
        return DocumentReader.read(shortened.text(), fileName, reading, lists)
                .document()
                .filter(document -> lists.isWhole())
                .map(document -> new ReadText(text, SharedItems.of(live, document), lists.starts()));
    }

    /** YAML parsers count code points, and a directive changes the meaning of the whole text. */
    private static boolean hasPlainOffsets(String text) {
        return text.codePointCount(0, text.length()) == text.length() && !text.startsWith("%") && !text.contains("\n%");
    }
}
