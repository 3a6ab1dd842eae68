package io.weir.node.admin;

import io.weir.config.parse.Units;
import io.weir.node.admin.AdminRequest.AdminCaller;
import io.weir.protocol.admin.ProblemReport;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.Problem;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The query parameters and headers that every change of the configuration takes.
 *
 * @param noNewAccess the change fails if anyone gains access to a route
 * @param revision of {@code If-Match}
 * @param ifMatch {@code *} or the tag of a part or object; otherwise empty
 * @param mustBeNew {@code If-None-Match: *}
 */
public record ChangeOptions(
        AdminCaller caller,
        boolean dryRun,
        boolean noNewAccess,
        AcceptedNames accepted,
        Optional<Duration> confirm,
        String message,
        OptionalLong revision,
        String ifMatch,
        boolean mustBeNew) {
    private static final Pattern TAG = Pattern.compile("\"r([0-9]{1,18})\"|\"[0-9a-f]{32}\"|\\*");
    private static final Pattern ESCAPES = Pattern.compile("(?:%\\p{XDigit}{2})++");
    private static final int MAX_MESSAGE = 500;

    public static ChangeOptions of(AdminRequest call) {
        return of(call, "");
    }

    public static ChangeOptions of(AdminRequest call, String defaultMessage) {
        Optional<Matcher> tag = call.header("If-Match").map(value -> TAG.matcher(value.strip()));
        if (tag.isPresent() && !tag.get().matches()) {
            throw AdminException.badRequest(
                    "If-Match",
                    "The value is not the ETag of a revision, part or object.",
                    "the ETag that GET returned, e.g. \"r12\"");
        }
        OptionalLong revision = tag.map(match -> match.group(1)).stream()
                .mapToLong(Long::parseLong)
                .findFirst();
        Optional<String> noneMatch = call.header("If-None-Match");
        if (noneMatch.isPresent() && !noneMatch.get().strip().equals("*")) {
            throw AdminException.badRequest("If-None-Match", "A change takes no ETag here.", "*");
        }
        return new ChangeOptions(
                call.caller(),
                call.flag("dry-run"),
                call.flag("no-new-access"),
                AcceptedNames.of(call),
                call.query("confirm").map(ChangeOptions::readConfirm),
                call.header("X-Weir-Message").map(ChangeOptions::readMessage).orElse(defaultMessage),
                revision,
                revision.isPresent() ? "" : tag.map(Matcher::group).orElse(""),
                noneMatch.isPresent());
    }

    private static Duration readConfirm(String text) {
        return Units.duration(text)
                .filter(time -> time.toSeconds() >= 1 && time.compareTo(Duration.ofHours(1)) <= 0)
                .orElseThrow(
                        () -> AdminException.invalidValue("confirm", text, "a duration from 1s to 1h, such as 5m"));
    }

    private static String readMessage(String header) {
        String message = ESCAPES.matcher(header)
                .replaceAll(run -> Matcher.quoteReplacement(URLDecoder.decode(run.group(), StandardCharsets.UTF_8)));
        if (message.length() > MAX_MESSAGE || message.chars().anyMatch(Character::isISOControl)) {
            throw AdminException.badRequest(
                    "X-Weir-Message",
                    "The message is too long or has control characters.",
                    "one line of up to " + MAX_MESSAGE + " characters");
        }
        return message;
    }

    /** Revisions as entity tags (RFC 9110 §8.8.3): revision 12 is {@code "r12"}. */
    public static String entityTag(long revision) {
        return "\"r" + revision + "\"";
    }

    /** Of a part or object. */
    public static String entityTag(String content) {
        return '"' + Sha256.hex(content).substring(0, 32) + '"';
    }

    /** @param content of the part or object; empty if it does not exist */
    public void checkPreconditions(String content) {
        if (mustBeNew && !content.isEmpty()) {
            throw failed("If-None-Match", "It exists already.");
        }
        if (!ifMatch.isEmpty() && (content.isEmpty() || !ifMatch.equals("*") && !ifMatch.equals(entityTag(content)))) {
            throw failed(
                    "If-Match",
                    content.isEmpty()
                            ? "It does not exist."
                            : "Somebody else has changed it since it was read: see the history, and repeat the edit on the new text.");
        }
    }

    public ChangeOptions acceptingAll() {
        return new ChangeOptions(
                caller, dryRun, noNewAccess, AcceptedNames.ALL, confirm, message, revision, ifMatch, mustBeNew);
    }

    /** For changes that are not about one part or object. */
    public ChangeOptions ofRevision() {
        if (mustBeNew || ifMatch.length() > 1) {
            throw AdminException.badRequest(
                    mustBeNew ? "If-None-Match" : "If-Match",
                    "The request is not about one part or object.",
                    "If-Match with a revision, e.g. \"r12\"");
        }
        return this;
    }

    private static AdminException failed(String header, String reason) {
        return new AdminException(ProblemReport.of(new Problem(
                        412,
                        "precondition-failed",
                        "The part or object is not as expected",
                        reason + " Nothing was changed."))
                .at(header, ""));
    }
}
