package io.weir.config.parse;

import io.weir.config.model.Route.Action;
import io.weir.config.model.StaticFiles;
import io.weir.config.parse.ReadContext.NameRegistry;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads {@code files} of a route. */
record StaticFilesReader(StaticFiles files, Action fallback) {
    static final String EXPECTED = "a mapping such as { root: /var/www }";

    private static final String SEGMENT = "[^./\\\\\\p{Cntrl}][^/\\\\\\p{Cntrl}]*";
    private static final Pattern ROOT = Pattern.compile("(?!file:$)[^\\p{Cntrl}]+");
    private static final Pattern FILE_NAME = Pattern.compile(SEGMENT);
    private static final Pattern FILE_PATH = Pattern.compile("(/" + SEGMENT + ")+");
    private static final Pattern SUFFIX = Pattern.compile("(\\.[A-Za-z0-9]+)+");
    private static final Pattern EXTENSION = Pattern.compile("[A-Za-z0-9_+-]+|\\*");
    private static final Pattern MEDIA_TYPE = Pattern.compile("[\\w.+-]+/[\\w.+-]+( ?;[\\x20-\\x7e]*[\\x21-\\x7e])?");
    private static final int NOT_FOUND = 404;

    static StaticFilesReader read(MappingReader fields) {
        String root = fields.required("root", text -> ValueParsers.matching(ROOT, text), "a folder, e.g. /var/www", "");
        List<String> index = fields.has("index") && fields.isEmptyList("index")
                ? List.of()
                : fields.oneOrMore(
                        "index", "a file's name, e.g. index.html", text -> ValueParsers.matching(FILE_NAME, text));
        List<String> suffixes = fields.oneOrMore(
                "suffixes", "an extension with its dot, e.g. .html", text -> ValueParsers.matching(SUFFIX, text));
        String fallback = fields.value(
                        "fallback",
                        StaticFilesReader::fallback,
                        "a file such as /index.html, a status from 400 to 599, or an upstream's name")
                .orElse(String.valueOf(NOT_FOUND));
        StaticFiles files = new StaticFiles(
                root,
                fields.has("index") ? index : List.of("index.html"),
                suffixes,
                Optional.of(fallback).filter(text -> text.startsWith("/")),
                fields.flag("precompressed", false),
                fields.value("cache-control", ValueParsers::nonEmptyHeaderValue, "a value such as max-age=3600")
                        .orElse(""),
                types(fields),
                fields.flag("forbid-folders", false));
        fields.end();
        if (isStatus(fallback) || files.fallbackFile().isPresent()) {
            int status = isStatus(fallback) ? Integer.parseInt(fallback) : NOT_FOUND;
            return new StaticFilesReader(files, new Action.Respond(status, "", ""));
        }
        fields.reading().names().use(NameRegistry.Kind.UPSTREAM, fallback, fields.place("fallback"));
        return new StaticFilesReader(files, new Action.Forward(List.of(new Action.Target(fallback, 1))));
    }

    private static Optional<String> fallback(String text) {
        if (isStatus(text)) {
            return ValueParsers.integer(text, 400, 599).map(String::valueOf);
        }
        return ValueParsers.matching(FILE_PATH, text).or(() -> ValueParsers.name(text));
    }

    private static boolean isStatus(String text) {
        return text.chars().allMatch(Character::isDigit);
    }

    private static Map<String, String> types(MappingReader fields) {
        String expected = "an extension without its dot and a media type, e.g. { mjs: text/javascript }";
        Map<String, String> types = new HashMap<>();
        fields.pairs("types", expected, (extension, type, place) -> {
            if (!EXTENSION.matcher(extension).matches()
                    || !MEDIA_TYPE.matcher(type).matches()) {
                fields.mistakes().add(place, "is \"" + extension + ": " + type + "\"", expected);
            }
            types.put(extension.toLowerCase(Locale.ROOT), type);
        });
        return types;
    }
}
