package io.weir.protocol.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.weir.protocol.http.Problem;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An admin API error (RFC 9457, {@code application/problem+json}). Empty members are omitted.
 *
 * @param type {@code urn:weir:problem:NAME}
 * @param field the invalid header, query parameter or path segment
 * @param expected describes valid values
 * @param node the member that rejected the request
 * @param errors all configuration errors
 */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record ProblemReport(
        String type,
        String title,
        int status,
        String detail,
        String field,
        String expected,
        String node,
        List<DocumentMistake> errors) {
    public ProblemReport {
        errors = List.copyOf(errors);
    }

    public static ProblemReport of(Problem problem) {
        return new ProblemReport(
                "urn:weir:problem:" + problem.type(),
                problem.title(),
                problem.status(),
                problem.detail(),
                "",
                "",
                "",
                List.of());
    }

    /** A copy that names the invalid part of the request. */
    public ProblemReport at(String newField, String newExpected) {
        return new ProblemReport(type, title, status, detail, newField, newExpected, node, errors);
    }

    public ProblemReport by(String newNode) {
        return new ProblemReport(type, title, status, detail, field, expected, newNode, errors);
    }

    public ProblemReport with(List<DocumentMistake> newErrors) {
        return new ProblemReport(type, title, status, detail, field, expected, node, newErrors);
    }

    /** @param fileOfPart gives the file that a part was read from */
    public ProblemReport inFiles(UnaryOperator<String> fileOfPart) {
        return with(errors.stream()
                .map(one -> new DocumentMistake(
                        one.line,
                        one.column,
                        one.path,
                        one.message,
                        one.expected,
                        one.part,
                        fileOfPart.apply(one.part)))
                .toList());
    }

    /**
     * A configuration error.
     *
     * @param line 1-based
     * @param column 1-based
     * @param path the field, e.g. {@code upstreams[2].timeouts.connect}; empty for the root
     * @param expected describes valid values; may be empty
     * @param part the part of the configuration; empty for the syntax of a single object in the request
     * @param file the node's file that has the part; only after a reload
     */
    public record DocumentMistake(
            int line,
            int column,
            String path,
            String message,
            String expected,
            String part,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String file) {}
}
