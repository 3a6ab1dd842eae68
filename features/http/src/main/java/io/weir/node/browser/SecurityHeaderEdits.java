package io.weir.node.browser;

import io.weir.config.model.FieldEdits;
import io.weir.node.browser.decide.BrowserPolicy.SecurityHeader;
import io.weir.node.browser.decide.BrowserPolicy.SecurityHeaders;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Compiles {@code security-headers} into static response edits, so that no filter is needed. */
final class SecurityHeaderEdits {
    private static final String CSP = SecurityHeader.CONTENT_SECURITY_POLICY.header();
    private static final String FRAME_OPTIONS = "X-Frame-Options";

    private final Map<String, String> fields = new LinkedHashMap<>();
    private final Map<String, String> beside = new LinkedHashMap<>();
    private final List<String> removed;
    private final boolean override;

    SecurityHeaderEdits(SecurityHeaders policy) {
        override = policy.override();
        removed = new ArrayList<>(policy.remove());
        policy.values().forEach((field, value) -> fields.put(field.header(), value));
        if (!policy.frames().equals(List.of("off"))) {
            frames(policy.frames());
        }
    }

    /** {@code X-Frame-Options} cannot name origins; {@code frame-ancestors} overrides it where supported. */
    private void frames(List<String> frames) {
        if (frames.equals(List.of("deny"))) {
            fields.put(FRAME_OPTIONS, "DENY");
        } else if (frames.equals(List.of("same-origin"))) {
            fields.put(FRAME_OPTIONS, "SAMEORIGIN");
        } else if (override) {
            removed.add(FRAME_OPTIONS);
        }
        String ancestors = frames.stream()
                .map(frame -> frame.equals("deny") ? "'none'" : frame.equals("same-origin") ? "'self'" : frame)
                .collect(Collectors.joining(" ", "frame-ancestors ", ""));
        String own = fields.get(CSP);
        if (own != null) {
            fields.put(CSP, own + "; " + ancestors);
        } else {
            beside.put(CSP, ancestors);
        }
    }

    /** Edits for every response. Browsers enforce all content security policies, so adding one never weakens another. */
    FieldEdits edits() {
        return override ? new FieldEdits(fields, beside, removed) : new FieldEdits(Map.of(), Map.of(), removed);
    }

    /** Headers added only if the response lacks them. */
    Map<String, String> missing() {
        if (override) {
            return Map.of();
        }
        Map<String, String> all = new LinkedHashMap<>(fields);
        all.putAll(beside);
        return all;
    }
}
