package io.weir.node.auth;

import io.weir.config.model.Credential;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.IdentityTemplate;
import io.weir.config.model.IdentityTemplate.Part;
import io.weir.config.model.Policy;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.Identity;
import io.weir.policy.api.support.Claims;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.value.HeaderValueEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The headers that identify the caller to backends. If any authenticate policy exists, they are stripped from client
 * requests on all routes. So are variants with {@code _} for {@code -}, which many backends treat as equal.
 */
public final class IdentityHeaders {
    private static final List<String> ALWAYS = List.of("X-Consumer-Name", "X-Consumer-Groups", "X-Consumer-Plan");

    private IdentityHeaders() {}

    /** The identity headers of all routes; empty if no policy authenticates. */
    public static HeaderName[] of(GatewayConfig document) {
        List<String> names = new ArrayList<>();
        for (Policy policy : document.policies()) {
            if (policy instanceof Policy.Authenticate authenticate) {
                names.addAll(ALWAYS);
                names.addAll(authenticate.stripsElsewhere() ? setBy(authenticate) : List.of());
            }
        }
        return names.stream().distinct().map(HeaderName::loose).toArray(HeaderName[]::new);
    }

    /** The identity headers of the routes with a policy that does not strip its own elsewhere. */
    public static HeaderName[] with(HeaderName[] ofAllRoutes, Policy.Authenticate policy) {
        return Stream.concat(Stream.of(ofAllRoutes), setBy(policy).stream().map(HeaderName::loose))
                .toArray(HeaderName[]::new);
    }

    /** The headers whose only source is this policy. */
    static List<String> writtenBy(Policy.Authenticate policy) {
        return Stream.concat(ALWAYS.stream(), setBy(policy).stream()).toList();
    }

    private static List<String> setBy(Policy.Authenticate policy) {
        List<String> names = new ArrayList<>(policy.forward().keySet());
        policy.requirement().credentials().forEach(credential -> names.addAll(setBy(credential)));
        return names;
    }

    /** The headers that a login or an auth server passes to backends, except credentials, which clients may send themselves. */
    private static List<String> setBy(Credential credential) {
        if (credential instanceof Credential.Oidc oidc) {
            return oidc.accessTokenHeader().filter(name -> !name.equalsIgnoreCase("Authorization")).stream()
                    .toList();
        }
        if (!(credential instanceof Credential.ForwardAuth forward)) {
            return List.of();
        }
        Stream<String> names = forward.responseFields().stream()
                .filter(name -> forward.requestFields().stream().noneMatch(name::equalsIgnoreCase));
        return Stream.concat(names, forward.consumerField().stream())
                .filter(name -> !name.equalsIgnoreCase("Authorization") && !name.equalsIgnoreCase("Cookie"))
                .toList();
    }

    /** The encoded header lines that backends receive for a consumer. */
    static byte[] lines(ConsumerPlan consumer) {
        StringBuilder lines = new StringBuilder();
        append(lines, ALWAYS.get(0), HeaderValueEncoder.value(consumer.name()));
        if (!consumer.groups().isEmpty()) {
            append(lines, ALWAYS.get(1), HeaderValueEncoder.list(consumer.groups()));
        }
        if (!consumer.plan().isEmpty()) {
            append(lines, ALWAYS.get(2), HeaderValueEncoder.value(consumer.plan()));
        }
        return lines.toString().getBytes(StandardCharsets.US_ASCII);
    }

    private static void append(StringBuilder lines, String name, String value) {
        lines.append(name).append(": ").append(value).append("\r\n");
    }

    /** Renders a policy's {@code forward} headers for an identity. Immutable. */
    static final class IdentityHeaderTemplates {
        private static final byte[] NONE = new byte[0];

        private final Map<String, IdentityTemplate> templates;

        IdentityHeaderTemplates(Map<String, IdentityTemplate> templates) {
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
            return switch (part) {
                case Part.Text plain -> plain.text();
                case Part.Claim claim -> claim(Claims.at(identity.claims(), claim.name()));
                case Part.Metadata field -> claim(identity.consumer().metadata().get(field.name()));
                case Part.Known known ->
                    switch (known.source()) {
                        case NAME ->
                            HeaderValueEncoder.value(identity.consumer().name());
                        case GROUPS ->
                            HeaderValueEncoder.list(identity.consumer().groups());
                        case PLAN ->
                            HeaderValueEncoder.value(identity.consumer().plan());
                        case EXTERNAL_ID ->
                            HeaderValueEncoder.value(identity.consumer().externalId());
                        case SCOPE -> HeaderValueEncoder.value(String.join(" ", identity.scopes()));
                    };
            };
        }

        /** Nested objects are not rendered. */
        private static String claim(@Nullable Object value) {
            if (value instanceof Collection<?> values) {
                boolean plain = values.stream().allMatch(IdentityHeaderTemplates::isPlain);
                return plain
                        ? HeaderValueEncoder.list(
                                values.stream().map(Claims::scalar).toList())
                        : "";
            }
            return isPlain(value) ? HeaderValueEncoder.value(Claims.scalar(value)) : "";
        }

        private static boolean isPlain(@Nullable Object value) {
            return value instanceof String || value instanceof Number || value instanceof Boolean;
        }
    }
}
