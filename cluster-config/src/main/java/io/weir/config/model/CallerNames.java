package io.weir.config.model;

import java.util.Collection;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The keys and names of callers that are known only in one place: behind a policy with {@code consumer-groups}, at one issuer, or in a portal. People
 * write such a caller as {@code sam (in shop)}. See {@link Consumer#key} for all other callers.
 */
public final class CallerNames {
    /** Part of the stored format. */
    private static final char SEPARATOR = '\0';

    private static final Pattern SHOWN = Pattern.compile("(.+) \\(in ([^()]+)\\)");

    private CallerNames() {}

    /** The place of the callers that a policy confines to these groups. */
    public static String placeOf(Collection<String> groups) {
        return String.join(",", new TreeSet<>(groups));
    }

    /** The place of the subjects of this issuer. Where it is a pattern, tokens choose its text. */
    public static String placeOfIssuer(String issuer) {
        return issuer.replace("%", "%25")
                .replace("(", "%28")
                .replace(")", "%29")
                .replace("" + SEPARATOR, "%00");
    }

    public static String key(String place, String name) {
        return place + SEPARATOR + name;
    }

    public static boolean hasPlace(String key) {
        return key.indexOf(SEPARATOR) >= 0;
    }

    /** The name in the key of any caller, without its place. */
    public static String bareName(String key) {
        return hasPlace(key) ? key.substring(key.indexOf(SEPARATOR) + 1) : Consumer.nameOf(key);
    }

    /** The name in the key of any caller, with its place if it has one. */
    public static String shown(String key) {
        return hasPlace(key) ? bareName(key) + suffix(key.substring(0, key.indexOf(SEPARATOR))) : bareName(key);
    }

    /** Follows a name or a claim that is known only in this place. */
    public static String suffix(String place) {
        return " (in " + place + ")";
    }

    /** The reverse of {@link #shown}; empty if the text names no place. */
    public static Optional<String> keyOfShown(String text) {
        Matcher shown = SHOWN.matcher(text);
        return shown.matches() ? Optional.of(key(shown.group(2), shown.group(1))) : Optional.empty();
    }
}
