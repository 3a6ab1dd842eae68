package io.weir.policy.cache.decide;

import io.weir.protocol.http.value.StructuredField;
import io.weir.protocol.http.value.StructuredField.Bare;
import io.weir.protocol.http.value.StructuredField.Item;
import io.weir.protocol.http.value.StructuredField.Kind;
import io.weir.protocol.http.value.StructuredField.Member;
import io.weir.protocol.http.value.StructuredField.Rules;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Parses {@code CDN-Cache-Control} (RFC 9213), a structured dictionary. It overrides {@code Cache-Control} and {@code
 * Expires} unless it is empty or malformed.
 */
public final class TargetedControl {
    private static final Set<String> SECONDS =
            Set.of("max-age", "s-maxage", "stale-while-revalidate", "stale-if-error");
    private static final Set<String> NAMES = Set.of("no-cache", "private");

    private TargetedControl() {}

    /** Null if the header must be ignored. */
    public static @Nullable CacheControl parse(String text) {
        Map<String, Member> members = StructuredField.dictionary(text, Rules.LAST_KEY_COUNTS);
        if (members == null || members.isEmpty()) {
            return null;
        }
        CacheControl.Reader reader = new CacheControl.Reader();
        members.forEach((name, value) -> add(reader, name, value));
        return reader.done();
    }

    /** RFC 9213 §2.1: a mistyped value is ignored or, if that would be more permissive, read strictly. */
    private static void add(CacheControl.Reader reader, String name, Member member) {
        Bare value = member instanceof Item item ? item.bare() : null;
        if (value != null && value.text().equals("?0")) {
            return;
        }
        if (SECONDS.contains(name)) {
            if (value != null && value.kind() == Kind.INTEGER) {
                reader.add(name, value.text(), true);
            }
        } else if (NAMES.contains(name) && value != null && value.isString()) {
            reader.add(name, value.string(), true);
        } else {
            reader.add(name, "", false);
        }
    }
}
