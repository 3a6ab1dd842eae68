package io.weir.cli;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** What {@code get}, {@code describe} and {@code delete} work on. */
enum Kind {
    NODES(
            "node",
            "cluster",
            "members",
            "NODE=name region? role status reachable revision leader address | zone HEALTH-VIEW=healthView",
            "name"),
    REGIONS(
            "region",
            "cluster",
            "regions",
            "REGION=name state NODES=nodeCount reachable voters ROUND-TRIP=roundTrips CREDIT-LEFT=creditLeft?",
            "name"),
    ROUTES(
            "route",
            "routes",
            "routes",
            "name hosts path methods policies to | listeners conditions priority rank deprecated sunset",
            "name"),
    UPSTREAMS("upstream", "upstreams", "upstreams", "name usable total balance tls", "name"),
    ENDPOINTS(
            "endpoint",
            "upstreams",
            "upstreams",
            "upstream endpoint region? usable draining weight IN-FLIGHT=inFlight reasons problem | probers",
            "upstream",
            "endpoint"),
    CONSUMERS(
            "consumer",
            "config/consumers",
            "objects",
            "name PLAN=value/plan GROUPS=value/groups API-KEYS=apiKeys part CONTACT=contact/name EMAIL=contact/email",
            "name"),
    POLICIES("policy", "config/policies", "objects", "name kind part | value", "name"),
    LIMITS(
            "limit",
            "config/policies",
            "objects",
            "name KEY=value/rate-limit/key RATE=value/rate-limit/rate BURST=value/rate-limit/burst QUOTA=value/rate-limit/quota plans | part",
            "name"),
    BUDGETS(
            "budget",
            "budgets",
            "budgets",
            "policy key amount spent reserved left currency RESETS=resetsAt state | added",
            "policy",
            "key"),
    QUEUES(
            "queue",
            "concurrency",
            "limits",
            "name max adaptive active queued held rejected HELD-UNTIL=heldUntil | scope",
            "name"),
    LISTENERS(
            "listener",
            "config/listeners",
            "objects",
            "name ADDRESS=value/address CERTIFICATES=value/tls/certificates part",
            "name"),
    APIS("api", "config/apis", "objects", "name PATH=value/path VERSIONING=value/versioning part", "name"),
    VERSIONS(
            "version",
            "apis/{api}/versions",
            "versions",
            "api name DEFAULT=byDefault HOUR=requests/hour DAY=requests/day LAST-SEEN=lastSeen deprecated sunset | adapts",
            "api",
            "name"),
    CERTIFICATES(
            "certificate",
            "certificates",
            "certificates",
            "name source DAYS-LEFT=daysLeft names ORDER=order/state problem ORDER-PROBLEM=order/problem | issuer serial listeners USED-BY=usedBy",
            "name"),
    SESSIONS(
            "session",
            "sessions?limit=1000&upstream={upstream}",
            "sessions",
            "upstream key endpoint",
            "upstream",
            "key"),
    REGISTRATIONS(
            "registration",
            "registrations",
            "registrations",
            "upstream address weight region? zone expires",
            "upstream",
            "address"),
    ROLLOUTS(
            "rollout",
            "rollouts",
            "rollouts",
            "route from to state share REQUESTS=canary/requests ERRORS=canary/errors detail | steps each since by",
            "route"),
    REVOCATIONS("revocation", "revocations?limit=1000", "revocations", "id kind matches at expires by | value", "id"),
    TOKENS("token", "tokens", "tokens", "id name role part expires LAST-USED=lastUsed | created by", "id"),
    INVITATIONS("invitation", "invitations", "invitations", "id state role USED=uses expires | created by", "id"),
    MAINTENANCE("maintenance", "maintenance", "policies", "policy enabled source", "policy"),
    CACHES(
            "cache",
            "cache",
            "caches",
            "policy entries bytes hits misses stale | revalidated coalesced PEER-HITS=peerHits",
            "policy"),
    ERRORS(
            "error",
            "errors?limit=1000",
            "groups",
            "id state count status type route last cause | upstream endpoint first",
            "id"),
    ALERTS("alert", "alerts", "alerts", "name state since value when", "name"),
    BILLS("bill", "bills", "closed", "month LINES=lineCount total currency CLOSED=closedAt missing | crashes", "month"),
    PLANS(
            "plan",
            "config/plans",
            "objects",
            "name ROUTES=value/routes APIS=value/apis RATE=value/rate QUOTA=value/quota BUDGET=value/budget PRICE=value/price APPROVAL=value/approval | part",
            "name"),
    WEBHOOKS("webhook", "webhooks", "webhooks", "name pending problem since state until", "name"),
    SIGNING_KEYS(
            "signing-key",
            "signing-keys",
            "keys",
            "id issuer state SIGNS-FROM=signsFrom SIGNS-UNTIL=signsUntil | KEY-SET=keySet",
            "id"),
    BACKUPS("backup", "backups", "backups", "name last due overdue file problem | node bytes", "name"),
    PARTS("part", "config/parts", "parts", "name source? format bytes objects", "name"),
    FILES("file", "config/files", "files", "path bytes parts | sha256", "path"),
    SECRETS("secret", "secrets", "secrets", "name state SET-AT=at by USED-BY=usedBy", "name"),
    REVISIONS("revision", "config/revisions", "revisions", "REVISION=id state at by changes message", "id"),
    AUDIT(
            "audit",
            "audit?limit=1000",
            "entries",
            "at who method resource outcome changes | id node address role",
            "id");

    private static final int PAGE = 1000;

    private final String singular;
    private final String target;
    private final String field;
    private final Table table;
    private final List<String> nameFields;

    /** @param field where the response to {@code target} has the items */
    Kind(String singular, String target, String field, String columns, String... nameFields) {
        this.singular = singular;
        this.target = "/v1/" + target;
        this.field = field;
        this.table = new Table(columns);
        this.nameFields = List.of(nameFields);
    }

    static Kind of(String word) {
        return Arrays.stream(values())
                .filter(kind -> word.equals(kind.singular) || word.equals(kind.plural()))
                .findFirst()
                .orElseThrow(() ->
                        new CliException("there is no kind '" + word + "'; expected " + String.join(", ", names())));
    }

    static List<String> names() {
        return Arrays.stream(values()).map(Kind::plural).toList();
    }

    String singular() {
        return singular;
    }

    String plural() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    Table table() {
        return table;
    }

    String nameOf(JsonNode item) {
        return nameFields.stream().map(name -> Json.text(item, name)).collect(Collectors.joining("/"));
    }

    /** The name of an upstream or API selects all that belongs to it. */
    boolean selects(String name, JsonNode item) {
        return nameOf(item).equals(name)
                || Json.text(item, nameFields.getFirst()).equals(name)
                || this == TOKENS && Json.text(item, "name").equals(name);
    }

    /** An endpoint that is usable may still hang, fail or be slow. */
    private static void addProblems(List<JsonNode> endpoints, JsonNode problems) {
        for (JsonNode problem : problems) {
            endpoints.stream()
                    .filter(endpoint -> Json.text(problem, "kind").equals("endpoint")
                            && Json.text(problem, "name").equals(ENDPOINTS.nameOf(endpoint)))
                    .forEach(endpoint -> ((ObjectNode) endpoint).set("problem", problem.get("text")));
        }
    }

    boolean isBad(JsonNode item) {
        return switch (this) {
            case NODES ->
                !item.path("reachable").asBoolean(false)
                        || !Json.text(item, "status").equals("up");
            case REGIONS -> !Json.text(item, "state").equals("up");
            case UPSTREAMS ->
                item.path("usable").asInt(0) == 0
                        || Json.list(item.path("endpoints")).stream().anyMatch(ENDPOINTS::isBad);
            case ENDPOINTS ->
                !item.path("usable").asBoolean(false) && !item.has("outOfReach")
                        || item.path("draining").asBoolean(false)
                        || item.has("problem");
            case CERTIFICATES ->
                !Json.text(item, "problem").isEmpty()
                        || Json.text(item, "order/state").equals("failed")
                        || item.path("daysLeft").asDouble(0)
                                < (item.hasNonNull("order") || item.has("shortLived") ? 0 : 14);
            case ERRORS, ALERTS -> Json.text(item, "state").matches("open|regressed|firing");
            case ROLLOUTS -> Json.text(item, "state").equals("rolled-back");
            case MAINTENANCE -> item.path("enabled").asBoolean(false);
            case BUDGETS -> item.path("usedUp").asBoolean(false);
            case AUDIT -> item.path("outcome").asInt(0) >= 400;
            default -> false;
        };
    }

    boolean hasHealth() {
        return EnumSet.of(
                        NODES,
                        REGIONS,
                        UPSTREAMS,
                        ENDPOINTS,
                        CERTIFICATES,
                        ERRORS,
                        ALERTS,
                        ROLLOUTS,
                        MAINTENANCE,
                        BUDGETS,
                        AUDIT)
                .contains(this);
    }

    /** All items: events in the order of the API, the rest by name. */
    List<JsonNode> list(Invocation call) {
        List<JsonNode> items = new ArrayList<>();
        switch (this) {
            case ENDPOINTS -> {
                UPSTREAMS.list(call).forEach(upstream -> items.addAll(below(upstream, upstream.path("endpoints"))));
                addProblems(items, call.api().get("/v1/status").path("problems"));
            }
            case CONSUMERS -> items.addAll(ConsumerCommands.list(call, call.operand(1), () -> fetch(call, target)));
            case VERSIONS -> APIS.list(call).forEach(api -> items.addAll(fetchBelow(call, api)));
            case SESSIONS -> {
                for (JsonNode upstream : call.api().get("/v1/config/upstreams").path("objects")) {
                    JsonNode sticky = upstream.at("/value/sticky");
                    if (sticky.has("key") || sticky.has("learned")) {
                        items.addAll(fetchBelow(call, upstream));
                    }
                }
            }
            case REVOCATIONS, AUDIT -> {
                JsonNode page;
                do {
                    page = call.api()
                            .get(items.isEmpty() ? target : Api.query(target, "after", nameOf(items.getLast())))
                            .path(field);
                    page.forEach(items::add);
                } while (page.size() == PAGE);
            }
            default -> fetch(call, target).forEach(items::add);
        }
        items.removeIf(item -> this == LIMITS && !item.path("value").has("rate-limit"));
        items.forEach(item -> summarize((ObjectNode) item));
        if (this != ERRORS && this != REVISIONS && this != AUDIT) {
            items.sort(Comparator.comparing(this::nameOf));
        }
        return items;
    }

    private JsonNode fetch(Invocation call, String from) {
        JsonNode report = call.api().get(from);
        call.warn(report);
        JsonNode items = this == BUDGETS ? BudgetCommands.described(report) : report.path(field);
        int total = report.path("total").asInt(report.path("count").asInt(0));
        if (total > items.size()) {
            call.terminal().note("warning: only " + items.size() + " of " + total + " " + plural() + " are listed");
        }
        if (this == REGIONS) {
            return items;
        }
        for (JsonNode name : report.path("cutOff")) {
            ((ArrayNode) items)
                    .addObject()
                    .put("name", name.asString(""))
                    .put("status", "cut-off")
                    .put("reachable", false);
        }
        for (JsonNode node : report.path("lost")) {
            ((ArrayNode) items).add(((ObjectNode) node).put("status", "lost").put("reachable", false));
        }
        for (JsonNode voter : report.path("voters")) {
            String name = Json.text(voter, "name");
            if (Json.list(items).stream()
                    .noneMatch(node -> Json.text(node, "name").equals(name))) {
                ((ArrayNode) items)
                        .addObject()
                        .put("name", name)
                        .put("role", "core")
                        .put("status", "away")
                        .put("reachable", false);
            }
            if (voter.has("region")) {
                Json.list(items).stream()
                        .filter(node -> Json.text(node, "name").equals(name))
                        .forEach(node -> ((ObjectNode) node).putIfAbsent("region", voter.get("region")));
            }
        }
        return items;
    }

    private List<JsonNode> fetchBelow(Invocation call, JsonNode parent) {
        return below(
                parent,
                fetch(call, target.replace("{" + nameFields.getFirst() + "}", Api.encode(Json.text(parent, "name")))));
    }

    private List<JsonNode> below(JsonNode parent, JsonNode items) {
        return Json.list(items).stream()
                .<JsonNode>map(item -> Json.object()
                        .put(nameFields.getFirst(), Json.text(parent, "name"))
                        .setAll((ObjectNode) item))
                .toList();
    }

    /** Adds the fields of the table that the API does not have. */
    void summarize(ObjectNode item) {
        switch (this) {
            case REGIONS ->
                item.put(
                                "roundTrips",
                                item.path("roundTripMillis").properties().stream()
                                        .map(trip -> trip.getKey() + " " + trip.getValue() + " ms")
                                        .collect(Collectors.joining(", ")))
                        // The edge nodes of a lost region are no members any more.
                        .put(
                                "nodeCount",
                                (Json.text(item, "state").equals("unreachable") ? "at least " : "")
                                        + Json.text(item, "nodes"))
                        .put(
                                "creditLeft",
                                Json.list(item.path("credit")).stream()
                                        .map(credit -> Json.text(credit, "kind") + " " + Json.text(credit, "policy")
                                                + " " + percent(credit.path("remaining")) + " ("
                                                + percent(credit.path("held")) + " held)")
                                        .collect(Collectors.joining(", ")));
            case INVITATIONS ->
                item.put(
                        "uses",
                        item.path("reusable").asBoolean(false)
                                ? "any number"
                                : Json.text(item, "used") + " of " + Json.text(item, "nodes"));
            case UPSTREAMS ->
                item.put("total", item.path("endpoints").size())
                        .put(
                                "usable",
                                Json.list(item.path("endpoints")).stream()
                                        .filter(endpoint -> !ENDPOINTS.isBad(endpoint) && !endpoint.has("outOfReach"))
                                        .count());
            case CONSUMERS ->
                item.put("apiKeys", item.at("/value/api-keys").size())
                        .set("contact", ConsumerCommands.contact(item.path("value")));
            case LIMITS ->
                item.put(
                        "plans",
                        Json.list(item.at("/value/rate-limit/plans")).stream()
                                .map(plan -> Stream.of("name", "rate", "quota/requests", "quota/per")
                                        .map(field -> Json.text(plan, field))
                                        .filter(text -> !text.isEmpty())
                                        .collect(Collectors.joining(" "))
                                        .replaceFirst("(\\d) ([a-z]+)$", "$1/$2"))
                                .collect(Collectors.joining(", ")));
            case POLICIES ->
                item.put(
                        "kind",
                        item.path("value").properties().stream()
                                .map(Map.Entry::getKey)
                                .filter(key -> !key.equals("name") && !key.equals("when"))
                                .collect(Collectors.joining(", ")));
            case REVISIONS -> {
                ArrayNode changes = item.putArray("changes");
                Json.list(item.path("objects")).stream()
                        .limit(2)
                        .forEach(object -> changes.add(Change.nameOf(object) + " " + Json.text(object, "change")));
                int more = item.path("changed").asInt(0) - changes.size();
                if (more > 0) {
                    changes.add(more + " more");
                }
                if (item.path("filesLost").asBoolean(false)) {
                    changes.add("its bundled files are no longer kept");
                }
            }
            default -> {}
        }
    }

    private static String percent(JsonNode fraction) {
        return BigDecimal.valueOf(100 * fraction.asDouble(0))
                        .round(new MathContext(3))
                        .stripTrailingZeros()
                        .toPlainString()
                + "%";
    }
}
