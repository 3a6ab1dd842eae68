package io.weir.node.coding;

import io.weir.config.model.ContentCoding;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Parses {@code Content-Encoding}. */
public final class ContentEncodingHeader {

    /** Limit on stacked codings. More are never needed, and each has a cost. */
    private static final int MAX = 3;

    private ContentEncodingHeader() {}

    /** The codings in the order applied; empty if one is not in {@code known} or there are too many. */
    public static Optional<List<ContentCoding>> codings(String field, List<ContentCoding> known) {
        List<ContentCoding> codings = new ArrayList<>(1);
        for (String element : field.split(",", -1)) {
            String token = element.strip().toLowerCase(Locale.ROOT);
            if (token.isEmpty() || token.equals("identity")) {
                continue;
            }
            Optional<ContentCoding> coding = ContentCoding.of(token).filter(known::contains);
            if (coding.isEmpty() || codings.size() == MAX) {
                return Optional.empty();
            }
            codings.add(coding.get());
        }
        return Optional.of(codings);
    }
}
