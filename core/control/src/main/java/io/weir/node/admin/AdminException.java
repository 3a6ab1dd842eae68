package io.weir.node.admin;

import io.weir.config.parse.Suggestion;
import io.weir.protocol.admin.ProblemReport;
import io.weir.protocol.http.Problem;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpHeader;

/** Aborts an admin request with a problem response. */
public final class AdminException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final transient ProblemReport report;
    private final transient List<HttpHeader> headers;

    public AdminException(ProblemReport report, HttpHeader... headers) {
        super(report.title(), null, false, false);
        this.report = report;
        this.headers = List.of(headers);
    }

    /** A 400 error naming the invalid part and the expected value. */
    public static AdminException badRequest(String field, String detail, String expected) {
        Problem problem = new Problem(400, "bad-request", "Malformed request", detail);
        return new AdminException(ProblemReport.of(problem).at(field, expected));
    }

    public static AdminException notFound(String field, String detail, String expected) {
        Problem problem = new Problem(404, "not-found", "Not found", detail);
        return new AdminException(ProblemReport.of(problem).at(field, expected));
    }

    /**
     * A 404 error for a name, with the nearest known one if it looks like a typo.
     *
     * @param kind such as {@code upstream}
     */
    public static AdminException unknown(
            String field, String kind, String name, Stream<String> known, String expected) {
        return notFound(field, "There is no " + kind + " \"" + name + "\"" + suggestion(name, known), expected);
    }

    /** The end of a sentence about an unknown name. */
    public static String suggestion(String name, Stream<String> known) {
        String question = Suggestion.didYouMean(name, known.toList());
        return question.isEmpty() ? "." : question;
    }

    public static AdminException of(int status, String type, String title, String detail) {
        return new AdminException(ProblemReport.of(new Problem(status, type, title, detail)));
    }

    public ProblemReport report() {
        return report;
    }

    List<HttpHeader> headers() {
        return headers;
    }

    /** For a change that no majority of the voters has confirmed. */
    public static AdminException notStored() {
        return notStored("It may still take effect; repeat it.");
    }

    /** @param effect what has become of the change */
    public static AdminException notStored(String effect) {
        Problem problem = new Problem(
                503,
                "not-stored",
                "The change could not be stored",
                "No majority of the voters has stored the change; weir status names those that are away or have a full disk. "
                        + effect);
        return new AdminException(ProblemReport.of(problem), AdminResponses.header("Retry-After", "2"));
    }

    public static AdminException invalidValue(String field, String value, String expected) {
        return badRequest(field, "\"" + value + "\" is not a valid value.", expected);
    }
}
