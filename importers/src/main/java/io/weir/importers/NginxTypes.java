package io.weir.importers;

import io.weir.config.model.FileTypes;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Converts the media types of files. Weir's own list stands for that of the {@code http} block. */
final class NginxTypes {
    /** Browsers run these, so sites override their types in folders with uploads. */
    private static final List<String> ACTIVE = List.of("htm", "html", "js", "mjs", "svg", "xhtml", "xml");

    private static final List<String> TEXTS = List.of("htm", "html", "js", "rss", "txt", "xml");

    private NginxTypes() {}

    /** The value of {@code files.types}. */
    static Map<String, String> of(NginxScope scope) {

        Map<String, String> types = new TreeMap<>();
        for (Statement level : scope.levels().subList(0, scope.levels().size() - 1)) {
            List<Statement> blocks = level.all("types");
            for (Statement block : blocks) {
                block.takenWhole().differs("other extensions have Weir's types");
                block.children.forEach(type -> type.arguments.stream()
                        .filter(extension -> extension.matches("[A-Za-z0-9]+"))
                        .forEach(extension -> types.put(extension.toLowerCase(Locale.ROOT), type.name)));
            }
            if (!blocks.isEmpty()) {
                // An include that was not found is usually mime.types.
                if (level.all(NginxParser.MISSING).isEmpty()) {
                    String other =
                            scope.first("default_type").map(Statement::value).orElse("text/plain");
                    ACTIVE.forEach(extension -> types.putIfAbsent(extension, other));
                }
                break;
            }
        }
        scope.first("default_type")
                .filter(line -> !line.value().matches("|application/octet-stream"))
                .ifPresent(line -> types.put(
                        "*",
                        line.differs("it also applies to the rare extensions that only nginx knows")
                                .value()));
        if (!scope.value("charset").matches("(?i)|utf-8|off")) {
            scope.all("charset_types").forEach(line -> line.differs("the charset is added to nginx's default types"));
            Stream.concat(TEXTS.stream(), List.copyOf(types.keySet()).stream())
                    .forEach(extension ->
                            types.put(extension, withCharset(FileTypes.of("." + extension, types), scope)));
        }
        return types;
    }

    /** As nginx sends the type, with the default of {@code charset_types}. */
    static String withCharset(String type, NginxScope scope) {
        String plain = type.replaceFirst(" *;.*", "");
        String charset = scope.value("charset");
        return plain.matches("text/(html|xml|plain|javascript)|application/(javascript|rss\\+xml)")
                        && charset.matches("(?!off)[\\w.:-]+")
                ? plain + "; charset=" + charset
                : type;
    }

    /** nginx takes the type from the path of the request, and Weir from the name of the file. */
    static void alias(String path, String file, Map<String, String> types) {
        String type = FileTypes.of(path, types);
        String extension = FileTypes.extension(file);
        if (!type.equals(FileTypes.of(file, types))) {
            types.put(extension.matches("[a-z0-9_+-]+") ? extension : "*", type);
        }
    }
}
