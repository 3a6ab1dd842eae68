package io.weir.cli;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Which admin API to call, and with what credentials. Those of a context or a local node go to its own server only.
 *
 * @param token empty with a client certificate alone
 * @param tls empty for Java's defaults
 */
record Connection(String server, String token, Optional<SSLContext> tls) {
    private static final List<String> FILES = List.of("token-file", "ca-file", "cert-file");

    static Connection of(Invocation call) {
        Terminal terminal = call.terminal();
        if (call.has("server") && call.has("context")) {
            throw call.usage("give --server or --context, not both");
        }
        Map<String, String> settings = new HashMap<>();
        Optional<String> named = call.has("context")
                ? Optional.empty()
                : call.option("server").or(() -> terminal.variable("WEIR_SERVER"));
        if (named.isPresent()) {
            settings.put("server", named.get());
        } else {
            settings.putAll(context(terminal, call.option("context").or(() -> terminal.variable("WEIR_CONTEXT"))));
        }
        for (String file : FILES) {
            call.option(file)
                    .or(() -> call.has("context")
                            ? Optional.empty()
                            : terminal.variable(
                                    "WEIR_" + file.toUpperCase(Locale.ROOT).replace('-', '_')))
                    .ifPresent(value -> settings.put(file, value));
        }
        String wanted = settings.get("server");
        Optional<String> tokenFile = Optional.ofNullable(settings.get("token-file"));
        Optional<String> authorities =
                Optional.ofNullable(settings.get("ca-file")).map(terminal::read);
        Optional<String> identity =
                Optional.ofNullable(settings.get("cert-file")).map(terminal::read);
        Optional<LocalNode> local = wanted == null
                ? Optional.of(LocalNode.choose(call))
                : tokenFile.isPresent() ? Optional.empty() : LocalNode.at(call, checked(wanted));
        String server = checked(wanted == null ? local.orElseThrow().url() : wanted);
        String token = tokenFile.isEmpty() && identity.isPresent()
                ? ""
                : checkedToken(tokenFile
                        .map(file -> readToken(terminal, file))
                        .or(() -> local.map(LocalNode::token))
                        .orElseGet(() -> prompt(terminal, server)));
        if (server.startsWith("http:")) {
            return new Connection(server, token, Optional.empty());
        }
        return new Connection(
                server,
                token,
                Optional.of(ClientTls.of(
                        authorities,
                        local.filter(_ -> authorities.isEmpty()).map(node -> node.fingerprints(terminal)),
                        identity)));
    }

    private static String checked(String server) {
        CliException invalid = new CliException(
                "the server must be a URL such as https://gateway.example.com:8180, without user or query");
        try {
            URI uri = new URI(server);
            if (!server.startsWith("http://") && !server.startsWith("https://")
                    || uri.getRawAuthority() == null
                    || server.contains("@")
                    || uri.getQuery() != null
                    || uri.getFragment() != null
                    || uri.getPort() > 65535) {
                throw invalid;
            }
            if (server.startsWith("https://") && uri.getRawAuthority().contains("_")) {
                throw new CliException("Java cannot verify the certificate of " + uri.getRawAuthority()
                        + ", because the name has an underscore; use another name of the server, or its address");
            }
        } catch (URISyntaxException _) {
            throw invalid;
        }
        return server.endsWith("/") ? server.substring(0, server.length() - 1) : server;
    }

    private static String readToken(Terminal terminal, String file) {
        try {
            return terminal.readValue(file);
        } catch (CliException e) {
            boolean mayBeToken = file.matches("[\\w=-]{20,}|eyJ[\\w.-]+");
            throw mayBeToken
                    ? new CliException("--token-file needs the name of a readable file, and not the token itself")
                    : e;
        }
    }

    private static String checkedToken(String text) {
        String token = text.strip();
        if (token.isEmpty() || !token.chars().allMatch(c -> c > ' ' && c < 127)) {
            throw new CliException("the token must be one line of visible ASCII characters");
        }
        return token;
    }

    private static String prompt(Terminal terminal, String server) {
        return terminal.readSecret("Token for " + server + ": ")
                .orElseThrow(
                        () -> new CliException("no token for " + server + ": use --token-file or WEIR_TOKEN_FILE"));
    }

    /** The settings of the named or the current context; empty if there is neither. */
    private static Map<String, String> context(Terminal terminal, Optional<String> named) {
        String home = terminal.variable("HOME").orElse(System.getProperty("user.home"));
        Path file = Path.of(terminal.variable("XDG_CONFIG_HOME").orElse(home + "/.config"), "weir", "config.yaml");
        if (named.isEmpty() && !Files.exists(file)) {
            return Map.of();
        }
        Map<String, Object> root;
        try {
            root = mapping(yaml(terminal.read(file.toString())), file.toString(), "current", "contexts");
        } catch (MarkedYAMLException e) {
            throw new CliException(file + ":" + (e.getProblemMark().getLine() + 1) + ": " + e.getProblem());
        } catch (YAMLException e) {
            throw new CliException(file + ": "
                    + String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
        }
        String name = named.orElse(Objects.toString(root.get("current"), ""));
        if (name.isEmpty()) {
            return Map.of();
        }
        Map<String, Object> contexts = mapping(root.get("contexts"), file + ": contexts");
        if (!contexts.containsKey(name)) {
            throw new CliException(file + " has no context '" + name + "'; it has " + contexts.keySet());
        }
        Map<String, String> settings = new HashMap<>();
        mapping(contexts.get(name), file + ": " + name, "server", "token-file", "ca-file", "cert-file")
                .forEach((key, value) -> {
                    if (value == null) {
                        throw new CliException(file + ": " + name + ": " + key + " has no value");
                    }
                    String text = String.valueOf(value);
                    settings.put(
                            key,
                            key.equals("server")
                                    ? text
                                    : text.startsWith("~/")
                                            ? home + text.substring(1)
                                            : file.resolveSibling(text).toString());
                });
        if (!settings.containsKey("server")) {
            throw new CliException(file + ": " + name + ": server is missing");
        }
        return settings;
    }

    /** All values are texts, and stay as they are written, as in the gateway's configuration: a context may be named {@code no}. */
    static @Nullable Object yaml(String text) {
        Resolver texts = new Resolver() {
            @Override
            protected void addImplicitResolvers() {
                addImplicitResolver(Tag.MERGE, MERGE, "<");
                addImplicitResolver(Tag.NULL, NULL, "~nN\0");
                addImplicitResolver(Tag.NULL, EMPTY, null);
            }
        };
        LoaderOptions options = new LoaderOptions();
        DumperOptions unused = new DumperOptions();
        return new Yaml(new SafeConstructor(options), new Representer(unused), unused, options, texts).load(text);
    }

    /** @param keys those allowed; none allows all */
    private static Map<String, Object> mapping(@Nullable Object value, String place, String... keys) {
        Map<String, Object> fields = new TreeMap<>();
        if (value instanceof Map<?, ?> map) {
            map.forEach((key, item) -> fields.put(String.valueOf(key), item));
        } else if (value != null) {
            throw new CliException(place + ": expected a mapping");
        }
        for (String key : fields.keySet()) {
            if (keys.length > 0 && !List.of(keys).contains(key)) {
                throw new CliException(place + ": unknown field '" + key + "'; expected " + String.join(", ", keys));
            }
        }
        return fields;
    }

    @Override
    public String toString() {
        return server;
    }
}
