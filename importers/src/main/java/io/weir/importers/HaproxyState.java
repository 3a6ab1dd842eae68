package io.weir.importers;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What is known about some requests at a point of HAProxy's rules. Each branch works on its own copy. */
final class HaproxyState {
    /** Stands for the group {@code rest} of the route's regex for the host. No sample of HAProxy has this name. */
    static final String REST_OF_HOST = "%[match.rest]";

    /** Stands for the path before any rule has changed it, which a variable has kept. HAProxy has no such sample. */
    static final String FIRST_PATH = "firstpath";

    private static final Pattern FORMAT =
            Pattern.compile("%\\[((?:\\[[^]]*]|[^]])*+)]|%(?:\\{[^}]*})?([A-Za-z]+|%)|[{}]");

    /** The client's host without its port. */
    private static final Pattern BARE_HOST = Pattern.compile(
            "(?:req\\.)?f?hdr\\((?i:host)\\)(?:,lower)?,(?:host_only|(?:field|word)\\(1,:\\)|regsub\\(:(?:\\\\d|\\[0-9])[+*]\\$?,(?:\"\")?,?\\))(?:,lower)?");

    private static final Pattern ENVIRONMENT = Pattern.compile("env\\((\\w+)\\)");
    private static final Pattern RESPONSE_HEADER = Pattern.compile("res\\.fhdr\\(([\\w-]+)\\)");

    /** The samples of a request that HAProxy keeps until the response. */
    static final Pattern LASTING = Pattern.compile(
            "%%|always_\\w+|src|%ci|dst_port|%fp|ssl_fc.*|capture\\.req\\.uri|%HU|method|%HM|unique-id|%ID|env\\(.*|var\\((txn|sess)\\..*");

    final List<Port> ports;
    final HaproxyEnvironment environment;

    /** Templates by the header's name; empty for one that is removed. */
    final Map<String, String> set = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    final Map<String, String> added = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    /** The expressions of {@code set-var}. */
    final Map<String, String> variables = new HashMap<>();

    final List<String> policies = new ArrayList<>();
    Requests requests;
    PathTemplate path = PathTemplate.UNCHANGED;

    /** Into how many branches the rules so far have divided the requests, at most. */
    int branches = 1;

    record Port(String listener, String number, boolean tls) {}

    HaproxyState(Requests requests, List<Port> ports, HaproxyEnvironment environment) {
        this.environment = environment;
        this.requests = requests;
        this.ports = ports;
    }

    HaproxyState copy(Requests some) {
        HaproxyState copy = new HaproxyState(some, ports, environment);
        copy.set.putAll(set);
        copy.added.putAll(added);
        copy.variables.putAll(variables);
        copy.policies.addAll(policies);
        copy.path = path;
        copy.branches = branches;
        return copy;
    }

    Condition listeners(Predicate<Port> holds) {
        return Condition.of(RequestTest.oneOf(
                RequestTest.LISTENERS,
                ports.stream().filter(holds).map(Port::listener).toList()));
    }

    /** The template for a log-format string; empty if a part has no equivalent. */
    Optional<String> template(String format) {
        return template(format, this::value);
    }

    /** @param edited whether an earlier rule can have changed a header of the response */
    Optional<String> responseTemplate(String format, Predicate<String> edited) {
        return template(format, expression -> {
            Matcher header = RESPONSE_HEADER.matcher(expression);
            if (header.matches() && !edited.test(header.group(1))) {
                return "{response.header." + header.group(1) + "}";
            }
            if (expression.matches("status|%ST")) {
                return "{response.status}";
            }
            return LASTING.matcher(expression).matches() ? value(expression) : "{?}";
        });
    }

    private static Optional<String> template(String format, UnaryOperator<String> value) {
        String template = FORMAT.matcher(format)
                .replaceAll(found -> Matcher.quoteReplacement(
                        found.group().length() == 1
                                ? found.group().repeat(2)
                                : value.apply(Objects.requireNonNullElse(found.group(1), found.group()))));
        return Optional.of(template).filter(text -> !text.contains("{?}"));
    }

    private String value(String expression) {
        Matcher header = Pattern.compile("(?:req\\.)?f?hdr\\(([\\w-]+)\\)").matcher(expression);
        if (header.matches()) {
            String name = header.group(1);
            return set.getOrDefault(
                    name, name.equalsIgnoreCase("Host") ? "{request.authority}" : "{request.header." + name + "}");
        }
        Matcher variable = ENVIRONMENT.matcher(expression);
        if (variable.matches()) {
            return environment
                    .value(variable.group(1))
                    .map(text -> text.replace("{", "{{").replace("}", "}}"))
                    .orElse("{?}");
        }
        boolean ownHost = !set.containsKey("Host");
        if (ownHost && BARE_HOST.matcher(expression).matches()) {
            return "{request.host}";
        }
        // Later rules cannot have changed these since set-var.
        String stored = variables.getOrDefault(expression, "");
        if (stored.matches("src|method|pathq?|url|" + FIRST_PATH)
                || ownHost && stored.matches("(?i)(req\\.)?f?hdr\\(host\\).*")) {
            return value(stored);
        }
        return switch (expression) {
            case "base" -> value("hdr(Host)") + path.text();
            case "match.rest" -> "{match.rest}";
            case "%%" -> "%";
            case "src", "%ci" -> "{client.address}";
            case "dst_port", "%fp" -> ofPorts(Port::number, "{request.port}");
            case "ssl_fc" -> ofPorts(port -> port.tls ? "1" : "0", "{?}");
            case "ssl_fc,iif(https,http)" -> ofPorts(port -> port.tls ? "https" : "http", "{request.scheme}");
            case "path", "%HPO" -> path.text();
            case FIRST_PATH -> PathTemplate.UNCHANGED.text();
            case "query" -> "{request.query}";
            case "capture.req.uri", "%HU" -> "{request.uri}";
            case "url", "pathq" -> path.isUnchanged() ? "{request.uri}" : "{?}";
            case "method", "%HM" -> "{request.method}";
            case "unique-id", "uuid()", "uuid", "%ID" -> "{request.id}";
            default -> "{?}";
        };
    }

    private String ofPorts(Function<Port, String> value, String otherwise) {
        List<String> values = ports.stream()
                .filter(port -> requests.values(RequestTest.LISTENERS).contains(port.listener))
                .map(value)
                .distinct()
                .toList();
        return values.size() == 1 ? values.getFirst() : otherwise;
    }
}
