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
        String root = fields.about("The folder. The request's path is appended to it, after `path-rewrite` and"
                        + " [rewrite](reference/policies/rewrite.md). A relative path starts at the"
                        + " configuration file. While the folder is missing, so are all its files.")
                .required("root", ValueType.matching("path", ROOT, "a folder, e.g. /var/www"), "");
        List<String> index = fields.about(
                        "The file for a path that ends with `/`. A request for such a"
                                + " folder without the slash gets 301. With `[]`, there is none.",
                        "`index.html`")
                .oneOrMore("index", ValueType.matching("file name", FILE_NAME, "a file's name, e.g. index.html"));
        List<String> suffixes = fields.about("Extensions that are tried if the path names no file. With"
                        + " `.html`, the path `/about` gets `about.html`.")
                .oneOrMore(
                        "suffixes", ValueType.matching("extension", SUFFIX, "an extension with its dot, e.g. .html"));
        String fallback = fields.about("What a path without a file gets: another file, a status, or the response of an"
                        + " upstream. A file is sent with `Cache-Control: no-cache`. An upstream also gets"
                        + " WebSockets and all methods except `GET` and `HEAD`, which otherwise get 405.")
                .valueOr(
                        "fallback",
                        ValueType.text(
                                "`/FILE`, 400 to 599, name of an upstream",
                                StaticFilesReader::fallback,
                                "a file such as /index.html, a status from 400 to 599, or an upstream's name"),
                        String.valueOf(NOT_FOUND));
        StaticFiles files = new StaticFiles(
                root,
                fields.has("index") ? index : List.of("index.html"),
                suffixes,
                Optional.of(fallback).filter(text -> text.startsWith("/")),
                fields.about("Clients that accept the encoding get `NAME.br`,"
                                + " `NAME.zst` or `NAME.gz`. `NAME` itself must exist too.")
                        .flag("precompressed", false),
                fields.about("The `Cache-Control` header of the files.")
                        .valueOr("cache-control", ValueTypes.ASCII.expecting("a value such as max-age=3600"), ""),
                types(fields),
                fields.about("A folder without an index gets 403 instead of the fallback, as in nginx.")
                        .flag("forbid-folders", false));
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
        fields.about(
                        "Further media types by the extensions of files. The key `\"*\"` stands for"
                                + " unknown extensions, which are otherwise `application/octet-stream`.",
                        "the usual types of the web")
                .typedPairs(
                        "types",
                        expected,
                        ValueType.matching("media type", MEDIA_TYPE, expected),
                        (extension, type, place) -> {
                            if (!EXTENSION.matcher(extension).matches()
                                    || !MEDIA_TYPE.matcher(type).matches()) {
                                fields.mistakes().add(place, "is \"" + extension + ": " + type + "\"", expected);
                            }
                            types.put(extension.toLowerCase(Locale.ROOT), type);
                        });
        return types;
    }
}
