package io.weir.config.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A header value with placeholders for the caller's identity: {@code "user {claim.email}"}. */
public record IdentityTemplate(List<Part> parts) {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{([^{}]*)}");
    private static final Pattern CLAIM = Pattern.compile("claim\\.([\\x21-\\x7e&&[^{}\"]]{1,200})");

    private static final String METADATA = "consumer.metadata.";

    /** A literal or a placeholder. */
    public sealed interface Part {
        record Text(String text) implements Part {}

        record Known(Source source) implements Part {}

        /** A token claim. */
        record Claim(String name) implements Part {}

        /** A field of the consumer's metadata. */
        record Metadata(String name) implements Part {}
    }

    /** Attributes that every identity has. */
    public enum Source {
        NAME("consumer.name"),
        GROUPS("consumer.groups"),
        PLAN("consumer.plan"),
        EXTERNAL_ID("consumer.external-id"),
        SCOPE("scope");

        private final String word;

        Source(String word) {
            this.word = word;
        }
    }

    public IdentityTemplate {
        parts = List.copyOf(parts);
    }

    /** Empty if a placeholder is unknown or a brace is unmatched. */
    public static Optional<IdentityTemplate> parse(String text) {
        List<Part> parts = new ArrayList<>();
        Matcher found = PLACEHOLDER.matcher(text);
        int from = 0;
        while (found.find()) {
            Optional<Part> part = part(found.group(1));
            if (part.isEmpty()) {
                return Optional.empty();
            }
            text(text.substring(from, found.start()), parts);
            parts.add(part.get());
            from = found.end();
        }
        text(text.substring(from), parts);
        boolean braces = parts.stream()
                .anyMatch(part -> part instanceof Part.Text plain
                        && (plain.text.indexOf('{') >= 0 || plain.text.indexOf('}') >= 0));
        return braces || parts.isEmpty() ? Optional.empty() : Optional.of(new IdentityTemplate(parts));
    }

    private static void text(String text, List<Part> parts) {
        if (!text.isEmpty()) {
            parts.add(new Part.Text(text));
        }
    }

    private static Optional<Part> part(String placeholder) {
        for (Source source : Source.values()) {
            if (source.word.equals(placeholder)) {
                return Optional.of(new Part.Known(source));
            }
        }
        if (placeholder.startsWith(METADATA) && placeholder.length() > METADATA.length()) {
            return Optional.of(new Part.Metadata(placeholder.substring(METADATA.length())));
        }
        Matcher claim = CLAIM.matcher(placeholder);
        return claim.matches() ? Optional.of(new Part.Claim(claim.group(1))) : Optional.empty();
    }

    /** In configuration syntax. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (Part part : parts) {
            switch (part) {
                case Part.Text plain -> text.append(plain.text);
                case Part.Known known ->
                    text.append('{').append(known.source.word).append('}');
                case Part.Metadata field ->
                    text.append('{').append(METADATA).append(field.name).append('}');
                case Part.Claim claim ->
                    text.append("{claim.").append(claim.name).append('}');
            }
        }
        return text.toString();
    }
}
