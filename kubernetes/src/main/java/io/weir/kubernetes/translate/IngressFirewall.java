package io.weir.kubernetes.translate;

import io.weir.config.parse.ModSecurityConversion;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** Translates the ModSecurity annotations of an Ingress. Its author controls one namespace, so the policy never names a file. */
final class IngressFirewall {
    private static final String ENABLE = "enable-modsecurity";
    private static final String CORE_RULES = "enable-owasp-core-rules";
    private static final String SNIPPET = "modsecurity-snippet";

    // Files in the image of ingress-nginx.
    private static final String CORE_RULES_FILE = "/etc/nginx/owasp-modsecurity-crs/nginx-modsecurity.conf";
    private static final String DEFAULTS_FILE = "/etc/nginx/modsecurity/modsecurity.conf";

    /** The settings of {@link #DEFAULTS_FILE}. The policy has its own rules for parsing bodies. */
    private static final String DEFAULTS = """
            SecRuleEngine DetectionOnly
            SecRequestBodyAccess On
            SecRequestBodyLimit 13107200
            SecRequestBodyLimitAction Reject
            SecResponseBodyAccess On
            SecResponseBodyLimit 524288
            """;

    private final Annotations annotations;
    private final ModSecurityConversion conversion = new ModSecurityConversion();
    private boolean hasCoreRules;

    private IngressFirewall(Annotations annotations) {
        this.annotations = annotations;
    }

    /** The fields of the policy {@code waf}. Rules without {@code enable-modsecurity} apply, as the ConfigMap has usually enabled them. */
    static Optional<JsonNode> of(Annotations annotations) {
        boolean enabled = annotations
                .guard(ENABLE)
                .orElseGet(() -> annotations.text(SNIPPET).isPresent()
                        || annotations.guard(CORE_RULES).orElse(false));
        try {
            return enabled ? new IngressFirewall(annotations).translate() : Optional.empty();
        } catch (IllegalArgumentException e) {
            throw Problem.unsupported(SNIPPET + " " + e.getMessage());
        }
    }

    private Optional<JsonNode> translate() {
        annotations.text(SNIPPET).ifPresentOrElse(this::addSnippet, () -> include(DEFAULTS_FILE));
        if (annotations.guard(CORE_RULES).orElse(false)) {
            include(CORE_RULES_FILE);
        }
        conversion.endUnit();
        if (conversion.isOff()) {
            return Optional.empty();
        }
        if (!hasCoreRules && annotations.guard(CORE_RULES).isEmpty()) {
            String missing =
                    "the Core Rule Set does not apply, because the ConfigMap of ingress-nginx is not read; set "
                            + CORE_RULES + " to true or false";
            if (conversion.blocks() && !conversion.hasRules()) {
                throw Problem.unsupported(SNIPPET + " has no rules, and " + missing);
            }
            annotations.warn("NoCoreRules", missing);
        }
        if (!conversion.hasRules()) {
            return Optional.empty();
        }
        if (!conversion.blocks()) {
            annotations.warn(
                    "DetectionOnly",
                    "the firewall only logs attacks; to deny them, end " + SNIPPET + " with SecRuleEngine On");
        }
        if (conversion.lowersLimit()) {
            annotations.warn("UnsupportedAnnotation", SNIPPET + ": the limits for bodies are lowered to 16 MiB");
        }
        return Optional.of(Json.node(conversion.fields()));
    }

    /** ingress-nginx puts the snippet into a quoted string of nginx, so its authors escape quotes and backslashes. */
    private void addSnippet(String snippet) {
        Set<String> dropped = conversion.addInline(snippet.replaceAll("\\\\([\"'\\\\])", "$1"), this::include);
        if (!dropped.isEmpty()) {
            annotations.warn(
                    "UnsupportedAnnotation",
                    SNIPPET + " is applied without " + String.join(", ", dropped)
                            + "; the matching rules are in the access log");
        }
    }

    private void include(String file) {
        switch (file) {
            case DEFAULTS_FILE -> conversion.examine(DEFAULTS, this::include);
            case CORE_RULES_FILE -> {
                conversion.addReference("core-rule-set");
                hasCoreRules = true;
            }
            default ->
                throw Annotations.invalid(
                        SNIPPET, "no Include other than " + CORE_RULES_FILE + " and " + DEFAULTS_FILE);
        }
    }
}
