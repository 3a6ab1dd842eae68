package io.weir.config.convert;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Converts the media types of files. Weir's own list stands for that of the {@code http} block. */
final class NginxTypes {
    /** Browsers run these, so sites override their types in folders with uploads. */
    private static final List<String> ACTIVE = List.of("htm", "html", "js", "mjs", "svg", "xhtml", "xml");

    private NginxTypes() {}

    /** The value of {@code files.types}. */
    static Map<String, String> of(NginxScope scope) {
        scope.first("charset")
                .filter(line -> !line.value().matches("(?i)utf-8|off"))
                .ifPresent(line -> line.differs("text is sent as UTF-8; set files.types for other encodings"));
        scope.first("default_type")
                .filter(line -> !line.value().equals("application/octet-stream"))
                .ifPresent(
                        line -> line.differs("files with an unknown extension or none are application/octet-stream"));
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
        return types;
    }
}
