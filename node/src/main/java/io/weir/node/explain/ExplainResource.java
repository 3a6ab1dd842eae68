package io.weir.node.explain;

import static io.weir.node.support.Waits.await;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Listener;
import io.weir.config.parse.ConfigText;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.ConfigProblems;
import io.weir.node.admin.JsonBody;
import io.weir.node.configuration.ConfigResource;
import io.weir.node.state.ExplainService;
import io.weir.policy.api.StagingException;
import io.weir.protocol.admin.ExplainReport;
import io.weir.protocol.http.value.IpAddress;
import io.weir.protocol.http.value.Unicode;
import java.net.URL;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/explain} and {@code /v1/what-if}: what the gateway would do with requests. */
public final class ExplainResource implements AdminExtension {
    /** Not {@code java.net.URI}, which rejects much that clients send. */
    private static final Pattern URL =
            Pattern.compile("(?i)(?:(https?)://([^/?#@\\s]+?(?::(\\d{1,5}))?))?([/?][^#\\s]*)?(?:#.*)?");

    private static final Pattern HEADER = Pattern.compile("(\\r\\n[^:]+: )[^\\r]*");
    private static final Pattern PARAMETER = Pattern.compile("([?&][^=?&\\s]+=)[^&\\s]*");
    private static final String A_URL = "a URL such as https://api.example.com/orders?id=7, or a path";
    private static final int MAX_TEXT = 32 * 1024;

    private final ExplainService explainer;
    private final ConfigResource config;

    public ExplainResource(ExplainService explainer, ConfigResource config) {
        this.config = config;
        this.explainer = explainer;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.addQuery("/v1/explain", AdminRole.VIEWER, "what would happen to a request, without sending it", call -> {
            call.allowQuery();
            JsonBody body =
                    JsonBody.read(call, system, "method", "url", "headers", "body", "client", "listener", "consumer");
            ExplainReport report = await(explainer.explain(
                    request(body, ConfigProblems.requireLive(ports.config()).document())));
            return AdminResponses.ok(
                    call.caller().role().includes(AdminRole.ADMIN)
                            ? report
                            : report.withBackendRequest(withoutCredentials(report.backendRequest())));
        });

        routes.addQuery(
                        "/v1/what-if",
                        AdminRole.ADMIN,
                        "which recent requests a configuration would change",
                        this::whatIf)
                .alsoForParts()
                .alsoForPreviews();
    }

    /** The gateway may have added credentials for the backend. */
    private static String withoutCredentials(String request) {
        int end = Math.max(0, request.indexOf("\r\n\r\n"));
        String head = request.substring(0, end);
        for (Pattern pair : List.of(HEADER, PARAMETER)) {
            head = pair.matcher(head)
                    .replaceAll(
                            found -> ConfigText.suggestsCredential(found.group(1)) ? "$1" + ConfigText.HIDDEN : "$0");
        }
        return head + request.substring(end);
    }

    private HttpResponse whatIf(AdminRequest call) {
        try {
            return AdminResponses.json(200, await(explainer.whatIf(config.candidate(call))));
        } catch (StagingException e) {
            throw new AdminException(ConfigProblems.unusable(String.valueOf(e.getMessage())));
        }
    }

    private ExplainService.Request request(JsonBody body, GatewayConfig document) {
        Matcher url = URL.matcher(body.text("url", MAX_TEXT, A_URL));
        if (!url.matches()) {
            throw AdminException.badRequest("url", "The value is not a URL.", A_URL);
        }
        String method = body.optional("method", 32, "a method such as GET").orElse("GET");
        if (!method.matches("[\\w-]+")) {
            throw AdminException.badRequest("method", "The value is not a method.", "a method such as GET");
        }
        String client = body.optional("client", 64, "an IP address").orElse("127.0.0.1");
        if (IpAddress.parse(client) == null) {
            throw AdminException.badRequest("client", "The value is not an address.", "an IPv4 or IPv6 address");
        }
        String authority = Objects.requireNonNullElse(url.group(2), "localhost");
        List<String> headers = new ArrayList<>();
        for (Map.Entry<String, String> header : body.texts("headers", "an object such as {\"Accept\": \"text/html\"}")
                .entrySet()) {
            if (!header.getKey().matches("[!-9;-~]+")) {
                throw AdminException.badRequest(
                        "headers", "A header has an invalid name.", "names without spaces and colons");
            }
            switch (header.getKey().toLowerCase(Locale.ROOT)) {
                case "host" -> authority = header.getValue();
                case "content-length", "transfer-encoding" -> {} // they follow from the body
                default -> headers.add(header.getKey() + ": " + header.getValue());
            }
        }
        String target = Objects.requireNonNullElse(url.group(4), "");
        return new ExplainService.Request(
                listener(body, url, authority, document),
                method,
                authority,
                target.startsWith("/") ? target : "/" + target,
                headers,
                body.has("body") ? body.lines("body", MAX_TEXT, "the body as text") : "",
                client,
                body.optional("consumer", 200, "the name of a consumer")
                        .map(Unicode::normalize)
                        .orElse(""));
    }

    private String listener(JsonBody body, Matcher url, String authority, GatewayConfig document) {
        List<Listener> all = document.listeners().stream()
                .filter(listener -> listener.tcp().isEmpty())
                .toList();
        String names = all.isEmpty()
                ? "a configuration with an HTTP listener"
                : all.stream().map(Listener::name).collect(Collectors.joining(", "));
        Optional<String> named = body.optional("listener", 200, names);
        boolean secure = "https".equalsIgnoreCase(url.group(1));
        int port = url.group(3) != null ? Integer.parseInt(url.group(3)) : secure ? 443 : 80;
        List<Listener> allowed = all.stream()
                .filter(listener -> named.map(listener.name()::equals).orElse(true))
                .toList();
        if (allowed.isEmpty()) {
            throw AdminException.notFound("listener", "There is no such HTTP listener.", names);
        }
        String host = Objects.requireNonNullElse(url.group(2), "localhost").replaceFirst(":\\d+$", "");
        List<Listener> fitting =
                new ListenerChoice(secure, host, port, authority).among(allowed, explainer.ports(), document);
        if (fitting.size() > 1) {
            throw AdminException.badRequest(
                    "listener",
                    "Several listeners fit the URL: "
                            + fitting.stream()
                                    .map(listener -> listener.name() + " (" + listener.address() + ")")
                                    .collect(Collectors.joining(", "))
                            + ".",
                    "one of these names (--listener in weir explain), or its address in the URL and the host in a Host header");
        }
        return fitting.getFirst().name();
    }
}
