package io.weir.importers;

import io.weir.config.parse.RegexReader;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A test of one part of a request.
 *
 * @param subject a field of {@code match}; for headers, query and cookies with {@code :NAME}
 */
record RequestTest(String subject, Kind kind, List<String> values) {
    static final String PATH = "path";
    static final String HOSTS = "hosts";
    static final String LISTENERS = "listeners";
    static final String METHODS = "methods";
    /** Of the response. No route tests it: see {@link Condition#given}. */
    static final String STATUS = "status";
    /** With the port, and in any case. */
    static final String AUTHORITY = "headers:host";

    /** A literal beginning, after which anything matches. */
    private static final Pattern OPEN_END =
            Pattern.compile("\\^?((?:[\\w/~-]|\\\\[./-])*?)(?:/\\?)?(?:\\(\\.\\*\\)\\$?|\\.\\*\\$?|)");

    enum Kind {
        ONE_OF,
        /** The path begins with the value. */
        PREFIX,
        /** The path is the value, or goes on with a slash. */
        SEGMENTS,
        /** The path goes on after the value, but not with a slash. */
        LONGER,
        REGEX,
        /** A regex for each repetition of a header, parameter or cookie. */
        ANY,
        /** Hosts that begin with {@code *.}. */
        WILDCARDS,
        NETWORKS
    }

    static RequestTest of(String subject, Kind kind, String value) {
        return new RequestTest(subject, kind, List.of(value));
    }

    static RequestTest oneOf(String subject, List<String> values) {
        return new RequestTest(subject, Kind.ONE_OF, values.stream().distinct().toList());
    }

    String value() {
        return values.getFirst();
    }

    String regex() {
        if (kind == Kind.REGEX) {
            return value();
        }
        String any = values.stream().map(Draft::quoted).collect(Collectors.joining("|"));
        return switch (kind) {
            case ONE_OF ->
                (subject.equals(AUTHORITY) ? "(?i)" : "")
                        + (values.size() == 1 ? "^" + any + "$" : "^(?:" + any + ")$");
            case PREFIX -> "^" + any;
            case SEGMENTS -> "^" + any + "(?:/|$)";
            case LONGER -> "^" + any + "[^/]";
            case WILDCARDS -> "^(?:" + any.replace("\\*", ".+") + ")$";
            case REGEX, ANY, NETWORKS -> value();
        };
    }

    boolean matches(String text) {
        return kind == Kind.ONE_OF
                ? values.contains(text)
                : Regexes.compile(regex()).matcher(text).find();
    }

    /** What every matching path begins with. */
    private String start() {
        return kind == Kind.REGEX ? Regexes.literalPrefix(value()) : value();
    }

    /** Whether this and the other test can be decided together by their values. */
    boolean isComparable(RequestTest other) {
        return subject.equals(other.subject) && kind != Kind.ANY && other.kind != Kind.ANY && kind != Kind.NETWORKS;
    }

    /** False if that is not known. */
    boolean implies(RequestTest other) {
        if (equals(other) || !isComparable(other)) {
            return equals(other);
        }
        if (kind == Kind.ONE_OF) {
            return values.stream().allMatch(other::matches);
        }
        if (!subject.equals(PATH)) {
            return false;
        }
        String start = start().isEmpty() ? "/" : start();
        Matcher open = OPEN_END.matcher(other.value());
        return switch (other.kind) {
            case PREFIX -> start.startsWith(other.value());
            case SEGMENTS -> start.startsWith(other.value() + "/");
            case LONGER -> start.startsWith(other.value()) && other.matches(start);
            case REGEX -> open.matches() && start.startsWith(open.group(1).replace("\\", ""));
            default -> false;
        };
    }

    /** False if that is not known. */
    boolean excludes(RequestTest other) {
        if (!isComparable(other)) {
            return false;
        }
        if (kind == Kind.ONE_OF || other.kind == Kind.ONE_OF) {
            return kind == Kind.ONE_OF ? values.stream().noneMatch(other::matches) : other.excludes(this);
        }
        if (!subject.equals(PATH)) {
            return false;
        }
        String own = start();
        String others = other.start();
        if (own.equals(others)) {
            return kind == Kind.SEGMENTS && other.kind == Kind.LONGER
                    || kind == Kind.LONGER && other.kind == Kind.SEGMENTS;
        }
        return others.startsWith(own)
                ? !goesOnWith(others.charAt(own.length()))
                : !own.startsWith(others) || !other.goesOnWith(own.charAt(others.length()));
    }

    private boolean goesOnWith(char next) {
        return kind != (next == '/' ? Kind.LONGER : Kind.SEGMENTS);
    }

    /** The values for which the other test has that result. */
    RequestTest filtered(RequestTest other, boolean result) {
        return oneOf(
                subject,
                values.stream().filter(value -> other.matches(value) == result).toList());
    }

    /** The pattern under which a route with this test of the path is looked up. */
    String pattern() {
        if (kind == Kind.ONE_OF && values.size() == 1) {
            return value();
        }
        return kind == Kind.SEGMENTS || kind == Kind.PREFIX && value().endsWith("/")
                ? value().replaceFirst("/$", "") + "/**"
                : RegexReader.enclosingPath(Regexes.compile(regex()));
    }
}
