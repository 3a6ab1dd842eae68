package io.weir.importers;

import static io.weir.importers.Draft.map;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Converts the configuration of Kong's plugin cors. */
final class KongCors {
    private static final int MAX_AGE = 86_400;
    private static final Pattern ORIGIN = Pattern.compile(
            "(?:([a-z][a-z0-9+-]*)(\\?)?://)?((?:\\*{1,2}\\.)?[a-z0-9_-]+(?:\\.[a-z0-9_-]+)*|\\[[0-9a-f:]+])(:\\d+)?/?");

    private KongCors() {}

    /** The fields of the policy; empty if no origin is allowed. */
    static Map<String, Object> convert(Statement config) {
        Statement list = config.child("origins");
        List<String> written = config.texts("origins");
        boolean any = written.isEmpty()
                || written.stream().anyMatch(origin -> origin.matches("\\^?(https\\?://)?\\.?\\*\\$?"));
        boolean credentials = config.text("credentials", "").equals("true");
        List<String> origins = any
                ? List.of()
                : written.stream()
                        .flatMap(origin -> origins(origin, list))
                        .distinct()
                        .toList();
        if (any && credentials) {
            config.child("credentials").differs("as in Kong, every site can act as its visitor");
        }
        String age = config.text("max_age", "600");
        Map<String, Object> fields = map(
                "origins",
                any ? "*" : origins,
                "methods",
                orAny(words(config, "methods")),
                "headers",
                orAny(words(config, "headers")),
                "expose",
                words(config, "exposed_headers").stream()
                        .filter(name -> !credentials || !name.equals("*"))
                        .toList(),
                "max-age",
                (age.matches("\\d{1,15}") ? Math.min(Long.parseLong(age), MAX_AGE) : 0) + "s",
                "credentials",
                credentials,
                "unsafe-any-origin",
                any && credentials ? (Object) true : "",
                "private-network",
                config.text("private_network", "").equals("true") ? (Object) true : "");
        return fields.containsKey("origins") ? fields : map();
    }

    /** Kong takes an origin that is no URL as a regex for the whole value. */
    private static Stream<String> origins(String written, Statement list) {
        if (written.startsWith("/")) {
            list.differs("an origin that starts with a slash matches nothing in Kong, and is left out");
            return Stream.empty();
        }
        Matcher origin = ORIGIN.matcher(written.toLowerCase(Locale.ROOT)
                .replaceAll("^\\^|\\$$", "")
                .replaceFirst("(^|//)(\\.[*+]|\\(\\.[*+]\\))\\\\?\\.", "$1**.")
                .replaceFirst("(^|//)\\[(a-z0-9-|\\^\\.)]\\+\\\\\\.", "$1*.")
                .replaceAll("\\\\([./-])", "$1"));
        if (!origin.matches()) {
            list.impossible("an origin with a variable, or a regex for more than subdomains, is left out");
            return Stream.empty();
        }
        if (written.contains("//*.")) {
            list.differs("*. stands for a subdomain; Kong reads it as a regex");
        }
        String port = origin.group(4) == null ? "" : origin.group(4);
        return (origin.group(1) == null || origin.group(2) != null
                        ? Stream.of("http", "https")
                        : Stream.of(origin.group(1)))
                .map(scheme ->
                        scheme + "://" + origin.group(3) + ((scheme + port).matches("http:80|https:443") ? "" : port));
    }

    private static List<String> words(Statement config, String field) {
        return config.texts(field).stream()
                .flatMap(text -> Stream.of(text.split(" *, *")))
                .distinct()
                .toList();
    }

    private static Object orAny(List<String> values) {
        return values.isEmpty() || values.contains("*") ? "*" : values;
    }
}
