package io.weir.config.model;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

/**
 * A comparison of {@code request.path} in an {@link AccessRule}.
 *
 * @param operator what stands between the path and the text, such as {@code .endsWith(} or {@code ==}
 */
public record PathTest(String operator, String text) {
    /** It is found in the paths for which the comparison holds, and for {@code !=} in those for which it does not. */
    public Pattern regex() {
        if (operator.contains("matches")) {
            try {
                return Pattern.compile(operator.endsWith("r") ? text : text.replace("\\\\", "\\"));
            } catch (PatternSyntaxException cutAtEscapedQuote) {
                return Pattern.compile(Pattern.quote(text));
            }
        }
        boolean anyStart = operator.contains("endsWith") || operator.contains("contains");
        boolean ends = operator.contains("endsWith") || operator.contains("=");
        return Pattern.compile((anyStart ? "" : "^") + Pattern.quote(text) + (ends ? "$" : ""));
    }
}
