package io.weir.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/** Reads a pasted curl command as a request for {@code POST /v1/explain}. Nothing is run or expanded. */
final class CurlLine {
    private static final Map<Character, String> SHORT = Map.ofEntries(
            Map.entry('X', "--request"),
            Map.entry('H', "--header"),
            Map.entry('d', "--data"),
            Map.entry('F', "--form"),
            Map.entry('u', "--user"),
            Map.entry('A', "--user-agent"),
            Map.entry('b', "--cookie"),
            Map.entry('e', "--referer"),
            Map.entry('o', "--output"),
            Map.entry('w', "--write-out"),
            Map.entry('m', "--max-time"),
            Map.entry('D', "--dump-header"));
    /** Options that do not change the request. */
    private static final String IGNORED =
            "-[sSivkLfgNO46#]|--(silent|show-error|include|verbose|insecure|location|fail|fail-with-body|globoff"
                    + "|no-buffer|path-as-is|http1\\.[01]|http2|http2-prior-knowledge)";

    private static final String BOUNDARY = "------------------------5c1e0d7a9b3f4862";

    private final Terminal terminal;
    private final Deque<String> rest;
    private final Map<String, String> implied = new HashMap<>();
    private final List<String> headers = new ArrayList<>();
    private final List<String> data = new ArrayList<>();
    private final List<String> form = new ArrayList<>();
    private final List<String> urls = new ArrayList<>();
    private String method = "";
    private boolean dataInQuery;

    private CurlLine(List<String> arguments, Terminal terminal) {
        this.rest = new ArrayDeque<>(arguments);
        this.terminal = terminal;
    }

    /** @param arguments those after {@code curl} */
    static ObjectNode request(List<String> arguments, Terminal terminal) {
        CurlLine line = new CurlLine(arguments, terminal);
        while (!line.rest.isEmpty()) {
            line.read(line.rest.remove());
        }
        return line.toJson();
    }

    private void read(String word) {
        if (word.startsWith("--")) {
            option(word);
        } else if (word.startsWith("-") && word.length() > 1) {
            String withValue = SHORT.get(word.charAt(1));
            if (word.length() > 2) {
                rest.push((withValue == null ? "-" : "") + word.substring(2));
            }
            option(withValue == null ? word.substring(0, 2) : withValue);
        } else {
            urls.add(word);
        }
    }

    private void option(String name) {
        switch (name) {
            case "--request" -> method = value(name);
            case "-I", "--head" -> method = "HEAD";
            case "-G", "--get" -> dataInQuery = true;
            case "--url" -> urls.add(value(name));
            case "--header" -> headers.addAll(content(value(name)).lines().toList());
            case "--user-agent", "--cookie", "--referer" -> implied.put(name.substring(2), value(name));
            case "--user" ->
                implied.put(
                        "authorization",
                        "Basic "
                                + Base64.getEncoder().encodeToString(value(name).getBytes(UTF_8)));
            case "--oauth2-bearer" -> implied.put("authorization", "Bearer " + value(name));
            case "--compressed" -> implied.put("accept-encoding", "deflate, gzip, br, zstd");
            case "--data-raw" -> data.add(value(name));
            case "--data-binary" -> data.add(content(value(name)));
            case "--data" -> {
                String value = value(name);
                data.add(value.startsWith("@") ? content(value).replaceAll("[\r\n]", "") : value);
            }
            case "--data-urlencode" -> data.add(encoded(value(name)));
            case "--form" -> form.add(part(value(name), true));
            case "--form-string" -> form.add(part(value(name), false));
            case "--json" -> {
                data.add(content(value(name)));
                implied.put("content-type", Api.JSON);
                implied.put("accept", Api.JSON);
            }
            case "--output",
                    "--write-out",
                    "--max-time",
                    "--dump-header",
                    "--connect-timeout",
                    "--cacert",
                    "--resolve",
                    "--connect-to",
                    "--retry" -> value(name);
            default -> {
                if (!name.matches(IGNORED)) {
                    throw new CliException(
                            "curl's option " + name + " is not supported; options of weir go before the word curl");
                }
            }
        }
    }

    private String value(String option) {
        if (rest.isEmpty()) {
            throw new CliException("curl's option " + option + " needs a value");
        }
        return rest.remove();
    }

    private String content(String value) {
        return value.startsWith("@") ? terminal.read(value.substring(1)) : value;
    }

    /** {@code [name]=text}, {@code [name]@file} or {@code text}. */
    private String encoded(String value) {
        int end = value.indexOf(value.contains("=") ? '=' : '@');
        String text = value.substring(end + 1);
        return (end > 0 ? value.substring(0, end) + "=" : "")
                + Api.encode(end >= 0 && value.charAt(end) == '@' ? terminal.read(text) : text);
    }

    /** {@code name=text}, {@code name=<file}, or an upload: {@code name=@file;type=TYPE;filename=NAME}. Rules do not read the content of uploads. */
    private String part(String value, boolean hasSyntax) {
        String[] field = value.split("=", 2);
        if (field.length < 2) {
            throw new CliException("curl's option --form expects NAME=VALUE");
        }
        String[] words = hasSyntax ? field[1].split(";(?=type=|filename=)", -1) : new String[] {field[1]};
        Map<String, String> options = new HashMap<>();
        Stream.of(words).skip(1).map(word -> word.split("=", 2)).forEach(pair -> options.put(pair[0], pair[1]));
        String text = words[0];
        if (hasSyntax && text.startsWith("@")) {
            options.putIfAbsent("filename", text.substring(Math.max(1, text.lastIndexOf('/') + 1)));
            options.putIfAbsent("type", "application/octet-stream");
            text = terminal.readAsAscii(text.substring(1));
        } else if (hasSyntax && text.startsWith("<")) {
            text = terminal.read(text.substring(1));
        }
        return "--" + BOUNDARY + "\r\nContent-Disposition: form-data; name=\"" + field[0].replace("\"", "%22") + "\""
                + (options.containsKey("filename")
                        ? "; filename=\"" + options.get("filename").replace("\"", "%22") + "\""
                        : "")
                + (options.containsKey("type") ? "\r\nContent-Type: " + options.get("type") : "")
                + "\r\n\r\n" + text + "\r\n";
    }

    private ObjectNode toJson() {
        if (urls.size() != 1) {
            throw new CliException("expected one URL, found " + urls.size());
        }
        String url = urls.getFirst().matches("(?s)(/|[a-zA-Z]+://).*") ? urls.getFirst() : "http://" + urls.getFirst();
        ObjectNode request = Json.object();
        if (!form.isEmpty() && !data.isEmpty()) {
            throw new CliException("curl takes either --form or --data");
        } else if (!form.isEmpty()) {
            request.put("body", String.join("", form) + "--" + BOUNDARY + "--\r\n");
            implied.put("content-type", "multipart/form-data; boundary=" + BOUNDARY);
        } else if (!data.isEmpty() && dataInQuery) {
            url += (url.contains("?") ? "&" : "?") + String.join("&", data);
        } else if (!data.isEmpty()) {
            request.put("body", String.join("&", data));
            implied.putIfAbsent("content-type", "application/x-www-form-urlencoded");
        }
        request.put("url", url).put("method", !method.isEmpty() ? method : request.has("body") ? "POST" : "GET");
        Map<String, String> all = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (String header : headers) {
            String[] parts = header.split(":", 2);
            if (parts.length < 2) {
                throw new CliException("a header has no colon; expected 'Name: value'");
            }
            all.merge(
                    parts[0],
                    parts[1].strip(),
                    (first, next) -> first + (parts[0].equalsIgnoreCase("cookie") ? "; " : ", ") + next);
        }
        implied.forEach(all::putIfAbsent);
        all.values().removeIf(String::isEmpty);
        all.forEach(request.putObject("headers")::put);
        return request;
    }

    /** Splits a line by the quoting rules of a POSIX shell. */
    static List<String> split(String line) {
        List<String> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        boolean quoted = false;
        char quote = 0;
        String text = line.replace("\r\n", "\n") + " ";
        int at = 0;
        while (at < text.length()) {
            char c = text.charAt(at++);
            if (c == '\\' && (quote == 0 || quote == '"' && "\"\\$`\n".indexOf(text.charAt(at)) >= 0)) {
                char escaped = text.charAt(at++);
                if (escaped != '\n') {
                    word.append(escaped);
                }
            } else if (quote == 0 && text.startsWith("$'", at - 1)) {
                throw new CliException(
                        "$'...' needs a shell: paste the line after weir explain, without quotes around it");
            } else if (quote == 0 ? c == '"' || c == '\'' : c == quote) {
                quote = quote == 0 ? c : 0;
                quoted = true;
            } else if (quote != 0 || !Character.isWhitespace(c)) {
                word.append(c);
            } else if (quoted || !word.isEmpty()) {
                words.add(word.toString());
                word.setLength(0);
                quoted = false;
            }
        }
        if (!word.isEmpty()) {
            throw new CliException("the curl line ends within quotes or after a backslash");
        }
        return words;
    }
}
