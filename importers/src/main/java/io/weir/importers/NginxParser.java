package io.weir.importers;

import io.weir.protocol.bundle.MaskedText;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads nginx's syntax, with the files that it includes. */
final class NginxParser {
    /** An include that could not be read; it may have held access rules. */
    static final String MISSING = "include";

    private static final Pattern TOKEN = Pattern.compile(
            "\\s+|#[^\n]*|([{};])|\"((?:[^\"\\\\]++|\\\\.)*+)\"|'((?:[^'\\\\]++|\\\\.)*+)'|((?![\"'])(?:\\$\\{\\w+}|\\\\.|[^\\s{;])++)",
            Pattern.DOTALL);

    /** The file proxy_params, which comes with nginx on Debian. */
    private static final List<String> DEBIAN_HEADERS = List.of(
            "Host $http_host",
            "X-Real-IP $remote_addr",
            "X-Forwarded-For $proxy_add_x_forwarded_for",
            "X-Forwarded-Proto $scheme");

    private final Path file;
    private final Path main;
    private final Statement root;
    private final ImportOptions options;
    private final MaskedText text;
    private final Matcher token;
    private int line = 1;

    private NginxParser(Path file, Path main, Statement root, ImportOptions options) throws IOException {
        this.root = root;
        this.options = options;
        this.file = file;
        this.main = main;
        text = options.masked(Conversion.read(file), file);
        token = TOKEN.matcher(text.text());
    }

    static Statement parse(Path file, ImportOptions options) throws IOException {
        Statement root = new Statement(file + ":1", List.of(""));
        new NginxParser(file, file, root, options).block(root, false, 0);
        return root;
    }

    private void block(Statement parent, boolean braced, int depth) throws IOException {
        if (depth > Statement.MAX_DEPTH) {
            throw mistake("is nested too deeply, or includes itself");
        }
        List<String> words = new ArrayList<>();
        int start = line;
        while (token.regionStart() < token.regionEnd()) {
            if (!token.lookingAt()) {
                throw mistake("has a quote that is not closed");
            }
            String sign = token.group(1);
            start = words.isEmpty() ? line : start;
            Stream.of(token.group(2), token.group(3), token.group(4))
                    .filter(Objects::nonNull)
                    .map(word -> text.unmask(unescaped(word)))
                    .filter(word ->
                            !word.isEmpty() || token.group(4) == null) // an empty value is a word only in quotes
                    .forEach(words::add);
            line += (int)
                    token.group().chars().filter(character -> character == '\n').count();
            token.region(token.end(), token.regionEnd());
            if (sign == null) {
                continue;
            }
            if (sign.equals("}") && braced && words.isEmpty()) {
                return;
            }
            if (sign.equals("}") || words.isEmpty()) {
                throw mistake("has an unexpected " + sign + " (expected a directive that ends with ;)");
            }
            add(parent, new Statement(file + ":" + start, words), sign.equals("{"), depth);
            words.clear();
        }
        if (braced || !words.isEmpty()) {
            throw mistake("ends too early (expected " + (words.isEmpty() ? "}" : ";") + ")");
        }
        text.end();
    }

    private void add(Statement parent, Statement statement, boolean opens, int depth) throws IOException {
        if (statement.name.equals(MISSING)) {
            include(parent, statement, depth);
            return;
        }
        parent.children.add(statement);
        if (opens && statement.name.endsWith("_lua_block")) {
            skipCode();
        } else if (opens) {
            block(statement, true, depth + 1);
        }
    }

    private void skipCode() {
        token.usePattern(Pattern.compile("[{}\n]"));
        int end = token.regionStart();
        for (int open = 1; open > 0 && token.find(); end = token.end()) {
            switch (token.group()) {
                case "{" -> open++;
                case "}" -> open--;
                default -> line++;
            }
        }
        token.usePattern(TOKEN).region(end, token.regionEnd());
    }

    private static String unescaped(String word) {
        return Pattern.compile("\\\\([\"'\\\\nrt])")
                .matcher(word)
                .replaceAll(found -> Matcher.quoteReplacement(found.group().translateEscapes()));
    }

    /** A copy of /etc/nginx is read in place of the original. */
    static Path locate(Path main, String file) {
        String relative = file.replaceFirst("^/etc/nginx/", "");
        Path pattern = main.resolveSibling(relative);
        Path own = main.toAbsolutePath().resolveSibling("");
        if (!Files.exists(pattern) && own.toString().matches(".*/(sites-\\w+|conf\\.d|http\\.d)")) {
            pattern = own.resolveSibling(relative); // the file of one site, below nginx's folder
        }
        return pattern;
    }

    /** In the order of their names. */
    static List<Path> matching(Path pattern) throws IOException {
        String name = String.valueOf(pattern.getFileName());
        List<Path> found = new ArrayList<>();
        Path folder = Objects.requireNonNullElse(pattern.getParent(), Path.of(""));
        if (Files.isDirectory(folder)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, name)) {
                files.forEach(found::add);
            }
            // As in glob(3), wildcards do not match a leading dot.
            found.removeIf(one ->
                    !name.startsWith(".") && String.valueOf(one.getFileName()).startsWith("."));
        }
        Collections.sort(found);
        return found;
    }

    private void include(Statement parent, Statement include, int depth) throws IOException {
        Path pattern = locate(main, include.value());
        String name = String.valueOf(pattern.getFileName());
        List<Path> found = matching(pattern);
        for (Path one : found) {
            new NginxParser(one, main, root, options).block(parent, false, depth + 1);
        }
        if (found.isEmpty() && name.equals("proxy_params")) {
            DEBIAN_HEADERS.forEach(header -> parent.children.add(
                    new Statement(include.place, List.of(("proxy_set_header " + header).split(" ", -1)))));
            return;
        }
        boolean harmless =
                name.matches("mime\\.types|options-ssl-nginx\\.conf|(fastcgi|uwsgi|scgi)_params|fastcgi\\.conf")
                        || name.contains("*") && Files.isDirectory(pattern.resolveSibling(""));
        if (found.isEmpty() && !harmless && name.contains("*")) {
            // nginx accepts that. The line stays out of its block, where it would count as a lost rule.
            root.children.add(new Statement(include.place, List.of("include pattern"))
                    .differs(pattern.resolveSibling("")
                            + " does not exist here; if nginx has files there, their rules are missing"));
        } else if (found.isEmpty() && !harmless) {
            parent.children.add(include);
            include.impossible(pattern + " does not exist");
        }
    }

    private IOException mistake(String text) {
        return new IOException(file + ":" + line + ": " + text);
    }
}
