package io.weir.node.faults;

import static io.weir.node.testkit.JsonText.json;

import io.weir.node.faults.Event.Change;
import io.weir.node.faults.Event.Operation;
import io.weir.node.faults.Event.Request;
import io.weir.node.faults.Event.Route;
import io.weir.node.faults.Event.Status;
import io.weir.node.faults.Event.Usage;
import io.weir.node.testkit.Answer;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.KeepAliveClient;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Sends one request on a connection of its own, never repeats it, and records the result. Any thread may use it. */
final class Clients {
    /** The detail of a request that has not reached its node. */
    static final String REFUSED = "(no connection)";

    /** Consumers whose names start with this are stored, and the others are configured. */
    static final String STORED = "stored-";

    /** Longer than any wait that the docs name. */
    static final int TIMEOUT_MILLIS = 25_000;

    /** After any fault, these list its failed requests for 15 minutes, so that a status could never be "No problems." The workload also uses up its budget. */
    private static final Set<String> ABOUT_EARLIER_REQUESTS = Set.of("error", "revision", "budget", "model");

    private final Machines machines;
    private final History history;
    private final AtomicLong ids = new AtomicLong();
    private final Map<String, String> cookies = new ConcurrentHashMap<>();
    private final Map<String, String> tokens = new ConcurrentHashMap<>();
    /** The ids of the acknowledged revocations, by their keys. */
    private final Map<String, String> revocations = new ConcurrentHashMap<>();

    Clients(Machines machines, History history) {
        this.machines = machines;
        this.history = history;
    }

    Request request(Host host, Route route, String key) {
        long id = ids.incrementAndGet();
        String cookie = route == Route.COOKIE ? cookies.get(key) : null;
        String headers = "X-Key: " + secret(key) + "\r\n" + Backends.ID + ": " + id + "\r\n"
                + (cookie == null ? "" : "Cookie: " + cookie + "\r\n")
                + (route == Route.JWT
                        ? "Authorization: Bearer " + tokens.computeIfAbsent(key, Backends::token) + "\r\n"
                        : "");
        String path = "/" + route + "/"
                + switch (route) {
                    case ONCE, CACHED -> key; // the same on all nodes
                    case BUDGET -> "chat/completions";
                    default -> host.toString();
                };
        String body =
                route == Route.BUDGET ? "{\"model\":\"m\",\"max_tokens\":" + BudgetChecks.maxTokens(id) + "}" : "";
        long at = history.now();
        Answer response = send(
                machines.listener(host),
                route == Route.ONCE || route == Route.BUDGET ? "POST" : "GET",
                path,
                headers,
                body);
        if (route == Route.COOKIE) {
            response.header("set-cookie").ifPresent(value -> cookies.put(key, value.split(";")[0]));
        }
        String detail = response.header(Backends.NAME).orElseGet(() -> problem(response));
        return history.add(new Request(at, history.end(), id, host, route, key, response.status(), detail));
    }

    /** Sends the first requests of so many sessions on one connection, until one fails. Not recorded. */
    void beginSessions(Host host, String prefix, int count) {
        try (KeepAliveClient client = new KeepAliveClient(machines.listener(host), TIMEOUT_MILLIS)) {
            for (int i = 0; i < count; i++) {
                client.get("/" + Route.SESSION + "/" + host, "X-Key: " + prefix + "-" + i + "\r\n");
            }
        } catch (IOException _) {
            // The recorded requests show whether the node had to serve.
        }
    }

    Change change(Host host, Operation operation, String key) {
        String hash = Hashes.sha256(secret(key));
        String path = (key.startsWith(STORED) ? "/v1/consumers/" : "/v1/config/consumers/") + key;
        long at = history.now();
        Answer response = switch (operation) {
            case ADD -> admin(host, "PUT", path, "{\"api-keys\": [{\"sha256\": \"" + hash + "\"}]}");
            case DELETE -> admin(host, "DELETE", path, "");
            case REVOKE ->
                admin(host, "POST", "/v1/revocations", "{\"kind\": \"api-key\", \"value\": \"" + hash + "\"}");
            case LIFT -> admin(host, "DELETE", "/v1/revocations/" + revocations.get(key), "");
        };
        JsonNode body = body(response);
        if (operation == Operation.REVOKE && body.has("id")) {
            revocations.put(key, body.path("id").asString());
        }
        String revisionHash = body.path("hash").asString();
        return history.add(new Change(
                at,
                history.end(),
                host,
                operation,
                key,
                response.status(),
                body.path("revision").asLong(),
                response.status() / 100 == 2
                        ? revisionHash.substring(0, Math.min(12, revisionHash.length()))
                        : problem(response),
                response.header("weir-missing")
                        .map(names -> List.of(names.split(", ")))
                        .orElseGet(() -> texts(body.path("missing"))),
                texts(body.path("applied"))));
    }

    Event.Purge purge(Host host) {
        long at = history.now();
        Answer response = admin(host, "DELETE", "/v1/cache?all=true", "");
        return history.add(new Event.Purge(
                at, history.end(), host, response.status(), texts(body(response).path("applied"))));
    }

    /** Empty if the cluster does not reply, which breaks other promises. Not recorded. */
    Optional<Event.Count> count(Host host, String key) {
        long at = history.now();
        JsonNode used = body(admin(host, "GET", "/v1/limits?policy=credit&key=" + secret(key), ""))
                .at("/quota/used");
        return used.isNumber() ? Optional.of(new Event.Count(at, key, used.asLong())) : Optional.empty();
    }

    /** Not recorded. */
    List<Host> voters(Host host) {
        return hosts(body(admin(host, "GET", "/v1/cluster", "")).path("voters"));
    }

    /** The members that are core nodes, voters or not. Not recorded. */
    List<Host> cores(Host host) {
        List<String> names = body(admin(host, "GET", "/v1/cluster", ""))
                .path("members")
                .valueStream()
                .filter(member -> member.path("role").asString().equals("core"))
                .map(member -> member.path("name").asString())
                .toList();
        return Host.ALL.stream().filter(one -> names.contains(one.toString())).toList();
    }

    /** Empty unless this node leads. Not recorded. */
    List<Host> votersIfLeader(Host host) {
        JsonNode voters = body(admin(host, "GET", "/v1/cluster", "")).path("voters");
        return voters.valueStream()
                        .anyMatch(voter -> voter.path("leader").asBoolean()
                                && voter.path("name").asString().equals(host.toString()))
                ? hosts(voters)
                : List.of();
    }

    private static List<Host> hosts(JsonNode voters) {
        List<String> names = voters.findValuesAsString("name");
        return Host.ALL.stream().filter(one -> names.contains(one.toString())).toList();
    }

    Status status(Host host) {
        long at = history.now();
        Answer readiness = admin(host, "GET", "/health/ready", "");
        Answer response = admin(host, "GET", "/v1/status", "");
        JsonNode body = body(response);
        List<String> problems = body.path("problems")
                .valueStream()
                .filter(problem ->
                        !ABOUT_EARLIER_REQUESTS.contains(problem.path("kind").asString()))
                // Its standbys always fail their probes.
                .filter(problem -> !problem.path("name").asString().equals(Route.PRIMARY.toString()))
                .map(problem -> problem.path("name").asString() + " "
                        + problem.path("text").asString().split(":")[0])
                .toList();
        List<String> members = body.path("members")
                .valueStream()
                .filter(member -> member.path("status").asString().equals("up")
                        && member.path("reachable").asBoolean())
                .filter(member -> !isRemovedVoter(member, problems))
                .map(member -> member.path("name").asString())
                .sorted()
                .toList();
        return history.add(new Status(
                at,
                history.end(),
                host,
                response.status(),
                readiness.status() == 200,
                waitingFor(readiness),
                body.path("revision").asLong(),
                members,
                problems));
    }

    /** It serves as an edge node until it has joined the core nodes again. */
    private static boolean isRemovedVoter(JsonNode member, List<String> problems) {
        String name = member.path("name").asString();
        return member.path("role").asString().equals("edge")
                && problems.stream()
                        .anyMatch(
                                problem -> problem.startsWith(name + " has no link") || problem.equals(name + " away"));
    }

    private static List<String> waitingFor(Answer readiness) {
        return body(readiness)
                .path("waitingFor")
                .valueStream()
                .map(JsonNode::asString)
                .toList();
    }

    Usage usage(Host host) {
        long at = history.now();
        // Wrong clocks have counted in the past and in the future.
        Duration around = Duration.ofHours(6);
        Instant now = Instant.now();
        Answer response = admin(
                host,
                "GET",
                "/v1/usage?by=route&outcome=forwarded&from=" + now.minus(around) + "&to=" + now.plus(around),
                "");
        JsonNode body = body(response);
        Map<Host, Long> counts = new TreeMap<>();
        for (JsonNode row : body.path("rows")) {
            Host.ALL.stream()
                    .filter(counted -> row.at("/key/route").asString().equals("calm-" + counted))
                    .forEach(counted ->
                            counts.put(counted, row.at("/figures/requests").asLong()));
        }
        return history.add(new Usage(at, history.end(), host, response.status(), counts, texts(body.path("missing"))));
    }

    /** This is not recorded. */
    Answer admin(Host host, String method, String path, String json) {
        String headers = "Authorization: Bearer " + machines.token() + "\r\n"
                + (json.isEmpty()
                        ? ""
                        : "Content-Type: application/" + (method.equals("PATCH") ? "merge-patch+json" : "json")
                                + "\r\n");
        return send(machines.admin(host), method, path, headers, json);
    }

    private static Answer send(InetSocketAddress address, String method, String path, String headers, String body) {
        try (KeepAliveClient client = new KeepAliveClient(address, TIMEOUT_MILLIS)) {
            return client.send(method, path, headers, body);
        } catch (IOException e) {
            return new Answer(0, 0, 0, Map.of(), e instanceof ConnectException ? REFUSED : "(" + e.getMessage() + ")");
        }
    }

    private static String secret(String key) {
        return key + "-long-enough-for-a-key";
    }

    private static JsonNode body(Answer response) {
        return response.body().startsWith("{") ? json(response.body()) : MissingNode.getInstance();
    }

    private static String problem(Answer response) {
        return response.status() == 0
                ? response.body()
                : body(response).path("type").asString().replace("urn:weir:problem:", "");
    }

    private static List<String> texts(JsonNode list) {
        return list.valueStream().map(JsonNode::asString).toList();
    }
}
