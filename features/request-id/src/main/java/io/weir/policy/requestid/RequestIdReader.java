package io.weir.policy.requestid;

import io.weir.config.model.Credential;
import io.weir.config.model.FieldEdits;
import io.weir.config.model.Policy;
import io.weir.config.model.RewritePolicy;
import io.weir.config.parse.HeaderEditTarget;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.ValueTypes;
import java.util.Collection;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the policy {@code request-id}. */
final class RequestIdReader {
    private static final String EXPECTED = "a header that begins with X- or ends with -Id, such as X-Correlation-Id;"
            + " X-Forwarded-* and X-Consumer-* are reserved";
    private static final Pattern FREE = Pattern.compile("(?!x-(?:forwarded|consumer)-)(?:x-.+|.+-id)");

    private RequestIdReader() {}

    static RequestIdPolicy read(String name, MappingReader fields) {
        RequestIdPolicy policy = new RequestIdPolicy(
                name,
                fields.about("The header with the request id. Its name begins with `X-` or ends"
                                + " with `-Id`, and is none of `X-Forwarded-*` and `X-Consumer-*`. No"
                                + " other policy and no edit of the route may write it.")
                        .valueOr(
                                "header",
                                ValueTypes.HEADER.parsedBy(RequestIdReader::header, EXPECTED),
                                RequestIdPolicy.HEADER),
                fields.about("Keeps the id that the client sends, if that has 1 to 128 characters without"
                                + " spaces, quotes and backslashes. With `false`, each request gets a new id.")
                        .flag("trust", true));
        fields.end();
        return policy;
    }

    /** Nothing else may write the header: it would be there twice, and a client could choose an identity header. */
    static void checkRoute(RequestIdPolicy policy, PolicyKind.RouteCheck route) {
        Stream<String> written = Stream.of(
                        route.policies().stream().flatMap(RequestIdReader::edited),
                        route.headerEdits().stream().flatMap(RequestIdReader::edited),
                        route.allPolicies().stream().flatMap(RequestIdReader::identifying))
                .flatMap(names -> names);
        String header = comparable(policy.header());
        if (written.anyMatch(name -> comparable(name).equals(header))) {
            String message =
                    "\"" + policy.name() + "\" writes " + policy.header() + ", which something else writes or removes";
            route.mistake(message, "a header of its own");
        }
    }

    /** Many backends treat {@code _} and {@code -} as equal. */
    private static String comparable(String name) {
        return name.toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static Stream<String> edited(Policy policy) {
        if (policy instanceof Policy.Headers headers) {
            return Stream.of(headers.request(), headers.response()).flatMap(RequestIdReader::edited);
        }
        return policy instanceof RewritePolicy rewrite
                ? Stream.concat(
                                Stream.of(rewrite.request().headers()),
                                rewrite.response().stream().map(RewritePolicy.AnswerEdits::headers))
                        .flatMap(edits -> Stream.of(
                                        edits.set().keySet(),
                                        edits.add().keySet(),
                                        edits.rename().values(),
                                        edits.remove())
                                .flatMap(Collection::stream))
                : Stream.of();
    }

    private static Stream<String> edited(FieldEdits edits) {
        return Stream.of(edits.set().keySet(), edits.add().keySet(), edits.remove())
                .flatMap(Collection::stream);
    }

    private static Stream<String> identifying(Policy policy) {
        if (!(policy instanceof Policy.Authenticate authenticate)) {
            return Stream.of();
        }
        Stream<String> ofServers = authenticate.requirement().credentials().stream()
                .filter(Credential.ForwardAuth.class::isInstance)
                .map(Credential.ForwardAuth.class::cast)
                .flatMap(server -> Stream.concat(server.responseFields().stream(), server.consumerField().stream()));
        return Stream.concat(authenticate.forward().keySet().stream(), ofServers);
    }

    /** Excludes headers with a defined meaning, whose value would be overwritten or chosen by the client. */
    private static Optional<String> header(String text) {
        return text.equalsIgnoreCase(RequestIdPolicy.HEADER)
                ? Optional.of(text)
                : HeaderEditTarget.addableHeader(text)
                        .filter(name ->
                                FREE.matcher(name.toLowerCase(Locale.ROOT)).matches());
    }
}
