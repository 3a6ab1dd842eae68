package io.weir.node.consumers;

import io.weir.config.model.Consumer;
import io.weir.config.model.Contact;
import io.weir.protocol.json.DataFormat;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Finds consumers by parts of their name, {@link Contact} and {@code external-id}, or by a member of their team. Each word must occur,
 * whatever its case and accents. There is no index, which every change would pay for: a search reads all rows, and parses only those that may match.
 */
public final class ConsumerSearch {
    private static final Pattern ACCENTS = Pattern.compile("[\\u0300-\\u036f]");
    private static final List<String> FIELDS = List.of("name\":\"", "mail\":\"", "external-id\":\"");

    private final List<String> words;

    public ConsumerSearch(String text) {
        // Mail programs copy an address as "Lee, Ann" <ann@example.com>.
        words = Stream.of(fold(text).split("[\\s\\h<>\",]+", -1))
                .filter(word -> !word.isEmpty())
                .toList();
    }

    boolean isEmpty() {
        return words.isEmpty();
    }

    boolean matches(Consumer consumer) {
        Contact contact = Contact.of(consumer);
        return matches(
                consumer.name(),
                contact.name(),
                contact.email(),
                consumer.externalId().orElse(""));
    }

    /** @param team a row of {@link PortalRows#team} */
    boolean matchesAMember(byte[] team) {
        if (!mayMatch(new String(team, StandardCharsets.UTF_8))) {
            return false;
        }
        for (JsonNode member : DataFormat.JSON.decodeTree(team).path("members")) {
            if (matches(member.path("name").asString(""), member.path("email").asString(""))) {
                return true;
            }
        }
        return false;
    }

    public boolean matches(String... texts) {
        return isEmpty() || hasAll(String.join(" ", texts));
    }

    /** True for the JSON of each consumer that {@link #matches}, and for few others. */
    boolean mayMatch(String json) {
        if (isEmpty()) {
            return true;
        }
        StringBuilder values = new StringBuilder(128);
        for (String field : FIELDS) {
            for (int at = json.indexOf(field); at >= 0; at = json.indexOf(field, at + field.length())) {
                int start = at + field.length();
                values.append(json, start, Math.max(start, json.indexOf('"', start) + 1));
            }
        }
        String text = values.toString();
        return text.indexOf('\\') >= 0 || hasAll(text);
    }

    private boolean hasAll(String text) {
        String folded = fold(text);
        for (String word : words) {
            if (!folded.contains(word)) {
                return false;
            }
        }
        return true;
    }

    /** Upper case has one form of the Greek sigma, and SS for the German sharp s. */
    private static String fold(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0x7f) {
                return ACCENTS.matcher(Normalizer.normalize(text, Normalizer.Form.NFD))
                        .replaceAll("")
                        .toUpperCase(Locale.ROOT);
            }
        }
        return text.toUpperCase(Locale.ROOT);
    }
}
