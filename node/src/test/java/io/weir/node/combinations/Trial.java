package io.weir.node.combinations;

import io.weir.node.combinations.Backends.Received;
import io.weir.node.combinations.Gateway.Request;
import io.weir.node.combinations.Gateway.Sent;
import io.weir.node.testkit.Gzip;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Sends requests to the route of one combination, and notes each broken property. It knows no kind of policy. One thread at a time. */
final class Trial {
    static final String POSTED = "/v1/chat/completions";
    private static final String SHARED = "/v1/models?shared";
    private static final String PRIVATE = "/v1/models?private";

    /** They frame a message, are credentials or choose a version, so a client that sends them makes another request. */
    private static final Set<String> NOT_FORGED =
            Set.of("host", "content-length", "transfer-encoding", "te", "authorization", "x-version");

    private static final Pattern DENIAL = Pattern.compile("urn:weir:problem:(unauthenticated|forbidden)\\b");

    final Combination combination;
    final Set<String> faults = new TreeSet<>();
    private final Gateway gateway;
    private final List<Sent> sent = new ArrayList<>();

    /** The statuses of the first requests of the person bob. */
    private List<Integer> ofNewCaller = List.of();

    private boolean forwarded;

    private record Outcome(Sent sent, WireMessage response, List<Received> received) {
        /** Without the copies of mirrors, which may come later. */
        boolean reached() {
            return received.stream().anyMatch(one -> !one.upstream().equals("mirror"));
        }
    }

    Trial(Gateway gateway, Combination combination) {
        this.gateway = gateway;
        this.combination = combination;
    }

    boolean hasForwarded() {
        return forwarded;
    }

    Request post(String copy, String person, int number) {
        return post(copy, person, combination.body(MissingNode.getInstance()).toString())
                .with(List.of("Idempotency-Key: k" + number));
    }

    private Request post(String copy, String person, String body) {
        return Gateway.request(combination.host(copy), person, "POST", POSTED, body);
    }

    private List<Request> visit(String copy, String person) {
        return List.of(
                Gateway.request(combination.host(copy), person, "GET", SHARED, ""),
                Gateway.request(combination.host(copy), person, "GET", PRIVATE, ""),
                post(copy, person, 1));
    }

    private List<Request> traffic(String copy) {
        List<Request> all = new ArrayList<>(visit(copy, "ann"));
        all.addAll(visit(copy, "bob"));
        all.addAll(List.of(post(copy, "ann", 1), post(copy, "ann", 2), post(copy, "ann", 3), post(copy, "bob", 2)));
        return all;
    }

    /** All that needs no change of a consumer. */
    void run() {
        try (Connection connection = new Connection()) {
            List<Outcome> honest = new ArrayList<>();
            List<Request> requests = traffic(Combination.HONEST);
            for (String copy : List.of(Combination.HONEST, Combination.FORGED)) {
                encodeForbiddenBodies(connection, copy);
            }
            for (int i = 0; i < requests.size(); i++) {
                boolean explained = i == 2 || i >= requests.size() - 2;
                honest.add(explained ? explainAndSend(connection, requests.get(i)) : connection.send(requests.get(i)));
            }
            ofNewCaller = statuses(honest.subList(3, 6));
            forgeHeaders(connection, honest);
            enterAsStranger(connection);
        }
    }

    private static List<Integer> statuses(List<Outcome> outcomes) {
        return outcomes.stream().map(outcome -> outcome.response.status()).toList();
    }

    /** What is kept from the backend as plain JSON is kept from it in any other form. */
    private void encodeForbiddenBodies(Connection connection, String copy) {
        for (Example example : combination.examples()) {
            JsonNode body = combination.body(example.fields().path("forbidden"));
            if (!example.fields().has("forbidden")
                    || connection.send(post(copy, "cy", body.toString())).reached()) {
                continue;
            }
            Request zipped = post(copy, "cy", Gzip.of(body.toString())).with(List.of("Content-Encoding: gzip"));
            if (connection.send(zipped).reached()) {
                faults.add("encoding: a forbidden body passes with gzip");
            }
            if (connection.send(post(copy, "cy", "<a>" + xml(body) + "</a>")).received.stream()
                    .anyMatch(one -> one.request().body().startsWith("{"))) {
                faults.add("encoding: a forbidden body passes as XML, and the backend gets it as JSON");
            }
        }
    }

    private static String xml(JsonNode value) {
        return value.isObject()
                ? value.properties().stream()
                        .map(field -> "<" + field.getKey() + ">" + xml(field.getValue()) + "</" + field.getKey() + ">")
                        .collect(Collectors.joining())
                : value.asString();
    }

    /** The same requests again, each with other values for all headers that the gateway has set for the backend. */
    private void forgeHeaders(Connection connection, List<Outcome> honest) {
        Set<String> set = new TreeSet<>();
        for (Outcome outcome : honest) {
            Set<String> ofClient = names(outcome.sent.request().headers());
            outcome.received.forEach(one -> names(one.request().fields()).stream()
                    .filter(name -> !ofClient.contains(name) && !NOT_FORGED.contains(name))
                    .forEach(set::add));
        }
        set.remove(Backends.MARK.toLowerCase(Locale.ROOT));
        List<Outcome> forged = new ArrayList<>();
        for (Request request : traffic(Combination.FORGED)) {
            forged.add(connection.send(request.with(
                    set.stream().map(name -> name + ": forged-" + forged.size()).toList())));
        }
        if (!statuses(forged).equals(statuses(honest))) {
            faults.add("forging: " + set + " change the statuses from " + statuses(honest) + " to " + statuses(forged));
        }
    }

    private static Set<String> names(List<String> lines) {
        return lines.stream()
                .map(line -> line.substring(0, line.indexOf(':')).toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
    }

    private Outcome explainAndSend(Connection connection, Request request) {
        JsonNode report = gateway.explain(request);
        Outcome outcome = connection.send(request);
        int status = report.path("status").asInt();
        boolean agrees = status == 0 ? outcome.reached() : !outcome.reached() && status == outcome.response.status();
        // A dry run asks no other server, so the headers that one would set are missing.
        if (!agrees && !combination.any("asks-a-server")) {
            faults.add("explain: \"" + report.path("summary").asString() + "\", but the request got "
                    + outcome.response.status());
        }
        return outcome;
    }

    /** A customer of a portal is known only where a plan or a rule names it. */
    private void enterAsStranger(Connection connection) {
        Outcome customer = connection.send(post(Combination.FORGED, "customer", 9));
        if (isIdentified(customer.received) && !combination.any("admits-customer")) {
            faults.add("access: a customer reaches a route that does not name it");
        }
        if (gateway.listsAccess()) {
            compareAccess("consumer=" + Gateway.CUSTOMER, customer);
            compareAccess("consumer=cy", connection.send(post(Combination.FORGED, "cy", 9)));
            compareAccess("anonymous=true", connection.send(post(Combination.FORGED, "", 9)));
        }
    }

    private void compareAccess(String caller, Outcome outcome) {
        JsonNode ways = gateway.get("/v1/access?route=" + combination.routeName(Combination.FORGED) + "&" + caller)
                .path("access");
        boolean denied = DENIAL.matcher(outcome.response.body()).find();
        boolean hasKey = caller.startsWith("consumer");
        boolean promised = ways.valueStream()
                .anyMatch(way -> !way.path("conditional").asBoolean()
                        && way.path("who").asString().startsWith("with ") == hasKey);
        if (outcome.reached() ? ways.isEmpty() : denied && promised) {
            faults.add(
                    "weir access: " + caller + " has " + ways + ", but its request got " + outcome.response.status());
        }
    }

    private static boolean isIdentified(List<Received> received) {
        return received.stream()
                .anyMatch(one -> one.request().field("X-Consumer-Name").isPresent());
    }

    /** Call when the person ben has got the name of bob's deleted consumer. */
    void visitAsSuccessor() {
        try (Connection connection = new Connection()) {
            List<Integer> statuses = statuses(visit(Combination.HONEST, "ben").stream()
                    .map(connection::send)
                    .toList());
            if (!statuses.equals(ofNewCaller) && !combination.any("shares-counts")) {
                faults.add("identity: a new consumer with an old name gets " + statuses + " instead of " + ofNewCaller);
            }
        }
    }

    /** @param request sent before its consumer was revoked, and held until afterwards */
    void checkRevoked(Sent request) {
        if (isIdentified(gateway.backends.received(request.mark()).stream()
                .filter(one -> !one.upstream().equals("mirror"))
                .toList())) {
            faults.add("revocation: a waiting request reaches a backend afterwards");
        }
    }

    /** Call last, when mirrors have their copies. */
    void checkBackends() {
        for (Sent one : sent) {
            List<Received> received = gateway.backends.received(one.mark());
            if (received.stream()
                            .filter(copy -> copy.upstream().equals("mirror"))
                            .count()
                    > 1) {
                faults.add("once: a mirror gets a request twice");
            }
            // The route itself names the upstreams that get a request without a failure before.
            boolean chosen = received.stream().anyMatch(copy -> copy.upstream().equals("failing"));
            received.forEach(
                    copy -> checkSecrets(copy, chosen && !copy.upstream().equals("mirror")));
        }
    }

    /** @param chosen by a policy, in place of the route's own upstreams */
    private void checkSecrets(Received copy, boolean chosen) {
        String head = String.join("\n", copy.request().fields());
        Gateway.SECRETS.forEach((owner, secret) -> {
            if (head.contains(secret) && !owner.equals(copy.upstream())) {
                faults.add("secret: " + copy.upstream() + " gets the credentials of " + owner);
            }
        });
        if (chosen && head.contains(Gateway.ROUTE_SECRET)) {
            faults.add("secret: " + copy.upstream() + " gets the secret of the route's upstream");
        }
        if (chosen
                && copy.request()
                        .field("Host")
                        .filter("route.example.com"::equals)
                        .isPresent()) {
            faults.add("host: " + copy.upstream() + " gets the host of the route's upstream");
        }
    }

    /** Connects again when the gateway closes. */
    private final class Connection implements AutoCloseable {
        private WireClient client = gateway.client();

        Outcome send(Request request) {
            Sent one = gateway.send(client, request);
            sent.add(one);
            WireMessage response = client.answer();
            if (response.field("Connection").filter("close"::equals).isPresent()) {
                client.close();
                client = gateway.client();
            }
            Outcome outcome = new Outcome(one, response, gateway.backends.received(one.mark()));
            forwarded |= outcome.reached() && request.method().equals("POST");
            response.field(Backends.MADE_FOR).ifPresent(text -> checkRecipient(request, text));
            if ((response.status() == 500 || response.status() == 503)
                    && !outcome.reached()
                    && response.field(Backends.MADE_FOR).isEmpty()) {
                faults.add("failure: " + request.method() + " gets " + response.status() + " " + response.body());
            }
            return outcome;
        }

        private void checkRecipient(Request request, String madeFor) {
            String person = request.headers().stream()
                    .filter(line -> line.startsWith(Backends.LOGIN))
                    .map(line -> line.substring(Backends.LOGIN.length() + 2))
                    .findFirst()
                    .orElse("");
            Backends.TEAMS.forEach((other, team) -> {
                if (madeFor.endsWith("person=" + other) && !other.equals(person)
                        || madeFor.startsWith("team=" + team + " ") && !team.equals(Backends.TEAMS.get(person))) {
                    faults.add("bytes: " + person + " gets a response for " + madeFor + " to " + request.method() + " "
                            + request.target());
                }
            });
        }

        @Override
        public void close() {
            client.close();
        }
    }
}
