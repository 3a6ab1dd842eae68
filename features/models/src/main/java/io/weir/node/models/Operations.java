package io.weir.node.models;

import io.weir.config.model.RouteDescription;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.ValueType;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.RequestHead;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The operations of a provider that a route passes besides those of {@link ModelApi}. The provider's key opens all of the account, such as its
 * files and tuned models, so the others do not get it.
 *
 * @param patterns such as {@code GET /v1/files/**}
 */
public record Operations(List<String> patterns) {
    public static final String FIELD = "other-operations";

    private static final String EXPECTED =
            "a method or *, and a path that may end with /**, such as \"GET /v1/files/**\"";
    private static final Pattern FORM = Pattern.compile("(\\*|[A-Z]{1,32}) (/\\*\\*|(/[\\w:@-][\\w.:@-]*)+(/\\*\\*)?)");

    /** A policy with this field. */
    public interface Source {
        Operations otherOperations();
    }

    public static Operations read(MappingReader fields) {
        return new Operations(fields.about("Further [operations](reference/policies/budget.md#other-operations) of the"
                        + " provider that pass without a model or a price, such as `\"GET /v1/files/**\"`.")
                .oneOrMore(FIELD, ValueType.matching("method and path", FORM, EXPECTED)));
    }

    /** What any policy of the route names. */
    public static Operations of(RouteDescription route) {
        return new Operations(route.allPolicies().stream()
                .flatMap(policy ->
                        policy instanceof Source source ? source.otherOperations().patterns.stream() : Stream.empty())
                .toList());
    }

    /** The list of models and OPTIONS are always passed. Patterns name the path that the client sends. */
    public boolean has(FilterContext exchange) {
        RequestHead head = exchange.head();
        String path = head.text(head.pathStart(), head.pathEnd());
        if (!ModelApi.isPlain(path) || !ModelApi.isPlain(exchange.request().path())) {
            return false;
        }
        String method = head.method() == Method.HEAD ? "GET" : head.methodText();
        return isHarmless(exchange)
                || !ModelApi.resembles(exchange.request())
                        && patterns.stream().anyMatch(pattern -> matches(pattern, method, path));
    }

    /** Whether it asks for the list of models, or has the method OPTIONS. */
    static boolean isHarmless(FilterContext exchange) {
        return exchange.body().length() == 0 && isHarmlessWithoutBody(exchange);
    }

    /** Whether it is harmless if its body of unknown length turns out to be empty; see {@link FilterContext#ifBody}. */
    public static boolean dependsOnBody(FilterContext exchange) {
        return exchange.body().length() < 0 && isHarmlessWithoutBody(exchange);
    }

    private static boolean isHarmlessWithoutBody(FilterContext exchange) {
        String method = exchange.request().method();
        boolean lists = (method.equals("GET") || method.equals("HEAD"))
                && ModelApi.withoutTrailingSlash(exchange.request().path()).endsWith("/models");
        return (lists || method.equals("OPTIONS")) && !exchange.isUpgrade();
    }

    private static boolean matches(String pattern, String method, String path) {
        int space = pattern.indexOf(' ');
        String own = pattern.substring(space + 1);
        String prefix = own.endsWith("/**") ? own.substring(0, own.length() - 2) : null;
        return (pattern.startsWith("* ") || pattern.startsWith(method + " "))
                && (prefix == null ? path.equals(own) : (path + "/").startsWith(prefix));
    }
}
