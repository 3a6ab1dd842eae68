package io.weir.node.filter.auth;

import io.weir.config.model.IdentityTemplate;
import io.weir.config.model.IdentityTemplate.Part;
import io.weir.policy.api.Identity;
import io.weir.protocol.http.value.FieldTexts;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Renders a policy's {@code forward} headers for an identity. Immutable. */
final class ForwardedFields {
    private static final byte[] NONE = new byte[0];

    private final Map<String, IdentityTemplate> templates;

    ForwardedFields(Map<String, IdentityTemplate> templates) {
        this.templates = templates;
    }

    /** Encoded header lines. A header with a missing value is omitted. */
    byte[] lines(Identity identity) {
        if (templates.isEmpty()) {
            return NONE;
        }
        StringBuilder lines = new StringBuilder();
        templates.forEach((name, template) -> {
            String value = value(template, identity);
            if (value != null) {
                lines.append(name).append(": ").append(value).append("\r\n");
            }
        });
        return lines.toString().getBytes(StandardCharsets.US_ASCII);
    }

    private static @Nullable String value(IdentityTemplate template, Identity identity) {
        StringBuilder value = new StringBuilder();
        for (Part part : template.parts()) {
            String text = text(part, identity);
            if (text.isEmpty()) {
                return null;
            }
            value.append(text);
        }
        return value.toString();
    }

    private static String text(Part part, Identity identity) {
        if (part instanceof Part.Text plain) {
            return plain.text();
        }
        if (part instanceof Part.Claim claim) {
            return claim(identity.claims().get(claim.name()));
        }
        return switch (((Part.Known) part).source()) {
            case NAME -> FieldTexts.value(identity.consumer().name());
            case GROUPS -> FieldTexts.list(identity.consumer().groups());
            case PLAN -> FieldTexts.value(identity.consumer().plan());
            case SCOPE -> FieldTexts.value(String.join(" ", identity.scopes()));
        };
    }

    /** Nested objects are not rendered. */
    private static String claim(@Nullable Object value) {
        if (value instanceof Collection<?> values) {
            boolean plain = values.stream().allMatch(ForwardedFields::isPlain);
            return plain ? FieldTexts.list(values.stream().map(String::valueOf).toList()) : "";
        }
        return isPlain(value) ? FieldTexts.value(String.valueOf(value)) : "";
    }

    private static boolean isPlain(@Nullable Object value) {
        return value instanceof String || value instanceof Number || value instanceof Boolean;
    }
}
