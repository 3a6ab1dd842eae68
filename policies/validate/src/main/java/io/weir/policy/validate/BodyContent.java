package io.weir.policy.validate;

import io.weir.protocol.http.value.MediaType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The request bodies that an operation accepts.
 *
 * @param required whether a body is mandatory
 * @param kinds empty if it takes no body
 */
record BodyContent(boolean required, List<Kind> kinds) {
    /**
     * One accepted media type.
     *
     * @param type {@code type/subtype}, {@code type/*} or {@code *}{@code /*}
     * @param check null if such bodies are not inspected
     */
    record Kind(String type, @Nullable BodyCheck check) {
        /** The specificity of the match; 0 if it does not match. */
        private int fit(String essence) {
            if (type.equals(essence)) {
                return 3;
            }
            if (type.equals("*/*")) {
                return 1;
            }
            boolean within = type.endsWith("/*") && essence.startsWith(type.substring(0, type.length() - 1));
            return within ? 2 : 0;
        }
    }

    /** Null if the type is not accepted. */
    @Nullable
    Kind kind(MediaType type) {
        Kind best = null;
        int fit = 0;
        for (Kind kind : kinds) {
            int one = kind.fit(type.essence());
            if (one > fit) {
                best = kind;
                fit = one;
            }
        }
        return best;
    }

    String accepted() {
        return String.join(", ", kinds.stream().map(Kind::type).toList());
    }
}
