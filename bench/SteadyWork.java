import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The work of {@code weir-steady.yaml} and {@code haproxy-steady.cfg}: routes behind TLS, each with a token and a rate limit for its user. */
final class SteadyWork {
    final UserTokens tokens;

    private final Lab lab;
    private final int users;
    private int routes;

    /** Starts the backend. */
    SteadyWork(Lab lab, int routes, int users, int idleConnections) throws IOException, InterruptedException {
        this.lab = lab;
        this.users = users;
        tokens = new UserTokens(lab, users);
        TestIdentity.write(lab.work);
        lab.word("MAXCONN", "" + (idleConnections + 4 * SteadyLoad.CONNECTIONS));
        setRoutes(routes);
        lab.nginx("backend", "backend.conf");
    }

    /** For the proxies that start from now on. */
    void setRoutes(int count) throws IOException {
        routes = count;
        lab.word("ROUTES", eachRoute(name -> "  - { name: " + name + ", " + fields(name) + " }"));
        Files.writeString(lab.work.resolve("routes.map"), eachRoute(name -> "/" + name + "/ backend"));
    }

    private String eachRoute(UnaryOperator<String> line) {
        return IntStream.range(0, routes).mapToObj(route -> line.apply("r" + route) + "\n").collect(Collectors.joining());
    }

    private static String fields(String route) {
        return "match: { path: /" + route + "/** }, policies: [token, limit], to: backend";
    }

    Subject subject(String name, Process process, String port) {
        return new Subject(name, process, "https://127.0.0.1:" + lab.port(port) + "/r0/a", List.of("Authorization: Bearer " + tokens.text(0)));
    }

    /** Each request is of a random user, to a random route. */
    SteadyLoad load(Subject subject) throws IOException {
        return new SteadyLoad(URI.create(subject.url()).getPort(), request -> {
            ThreadLocalRandom random = ThreadLocalRandom.current();
            request.writeCharSequence(
                    "GET /r" + random.nextInt(routes) + "/a HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer ", StandardCharsets.US_ASCII);
            tokens.write(random.nextInt(users), request);
            request.writeCharSequence("\r\n\r\n", StandardCharsets.US_ASCII);
        });
    }

    /** The request that adds a route to the node that has this port. */
    HttpRequest newRoute(String port, String name) throws IOException {
        String token = Files.readString(lab.work.resolve("weir-" + port.toLowerCase(Locale.ROOT) + "/admin-token")).strip();
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + lab.port(port + "-ADMIN") + "/v1/config/routes/" + name))
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", "application/yaml")
                .PUT(BodyPublishers.ofString("{ " + fields(name) + " }"))
                .build();
    }
}
