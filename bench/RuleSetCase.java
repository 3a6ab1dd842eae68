import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.yaml.snakeyaml.Yaml;

/** A regression test of the Core Rule Set 3, in the format of its test runner FTW. The address and the port in a test are not used. */
record RuleSetCase(String title, byte[] request, JsonNode expected) {
    private static final String FORM = "application/x-www-form-urlencoded";
    private static final Pattern ESCAPE = Pattern.compile("%\\p{XDigit}{2}");

    /** @param status 0 without an HTTP response */
    record Outcome(int status, Set<String> rules) {}

    /** Those that are enabled. */
    static List<RuleSetCase> readAll(Path folder) throws IOException {
        ObjectMapper json = new ObjectMapper();
        List<RuleSetCase> cases = new ArrayList<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(one -> one.toString().endsWith(".yaml")).sorted().toList()) {
                JsonNode suite = json.valueToTree(new Yaml().load(Files.readString(file)));
                if (!suite.at("/meta/enabled").asBoolean(true)) {
                    continue;
                }
                for (JsonNode test : suite.path("tests")) {
                    JsonNode stage = test.at("/stages/0/stage");
                    if (test.path("stages").size() != 1 || stage.path("output").isEmpty()) {
                        throw new IOException(file + ": expected tests with one stage each, as in the Core Rule Set 3.3");
                    }
                    cases.add(new RuleSetCase(test.path("test_title").asString(), request(stage.path("input")), stage.path("output")));
                }
            }
        }
        return cases;
    }

    private static byte[] request(JsonNode input) {
        if (input.has("encoded_request")) {
            return Base64.getMimeDecoder().decode(input.get("encoded_request").asString());
        }
        if (input.has("raw_request")) {
            return input.get("raw_request").asString().getBytes(StandardCharsets.UTF_8);
        }
        Map<String, String> headers = new LinkedHashMap<>();
        input.path("headers").forEachEntry((name, value) -> headers.put(name, value.asString("")));
        String body = values(input.path("data")).collect(Collectors.joining("\r\n"));
        if (!body.isEmpty() && !input.path("stop_magic").asBoolean()) {
            headers.putIfAbsent("Content-Type", FORM);
            if (headers.get("Content-Type").equals(FORM) && !ESCAPE.matcher(body).find()) {
                body = encodeForm(body);
            }
            headers.putIfAbsent("Content-Length", String.valueOf(body.getBytes(StandardCharsets.UTF_8).length));
        }
        StringBuilder text = new StringBuilder(
                "%s %s %s\r\n".formatted(input.path("method").asString("GET"), input.path("uri").asString("/"), input.path("version").asString("HTTP/1.1")));
        headers.forEach((name, value) -> text.append(name + ": " + value + "\r\n"));
        return (text + "\r\n" + body).getBytes(StandardCharsets.UTF_8);
    }

    /** As in FTW, fields without a value are dropped, and a body without fields stays as it is. */
    private static String encodeForm(String body) {
        String encoded = Stream.of(body.split("&"))
                .map(field -> field.replace('+', ' ').split("=", 2))
                .filter(pair -> pair.length == 2 && !pair[1].isEmpty())
                .map(pair -> URLEncoder.encode(pair[0], StandardCharsets.UTF_8) + "=" + URLEncoder.encode(pair[1], StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
        return encoded.isEmpty() ? body : encoded;
    }

    private static Stream<String> values(JsonNode oneOrMany) {
        return (oneOrMany.isArray() ? oneOrMany.valueStream() : Stream.of(oneOrMany)).map(JsonNode::asString);
    }

    boolean passes(Outcome outcome) {
        String log = outcome.rules().stream().map(id -> "[id \"" + id + "\"]").collect(Collectors.joining());
        return (outcome.status() == 0) == expected.path("expect_error").asBoolean()
                && expected.propertyStream().allMatch(check -> switch (check.getKey()) {
                    case "expect_error" -> true;
                    case "status" -> values(check.getValue()).anyMatch(String.valueOf(outcome.status())::equals);
                    case "log_contains" -> Pattern.compile(check.getValue().asString()).matcher(log).find();
                    case "no_log_contains" -> !Pattern.compile(check.getValue().asString()).matcher(log).find();
                    default -> throw new IllegalArgumentException(title + ": " + check.getKey() + " is not supported");
                });
    }
}
