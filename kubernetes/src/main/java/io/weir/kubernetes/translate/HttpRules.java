package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.items;
import static io.weir.kubernetes.translate.Json.mapping;

import io.weir.config.model.Scope;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Translates the rules of an HTTPRoute or GRPCRoute. Each match becomes one route, which the listeners share where
 * nothing differs between them. A rule that cannot be translated responds with an error, because its requests must not
 * reach a less specific rule with fewer policies.
 */
final class HttpRules {
    /** A route of the configuration, without its name and sites. */
    private record Variant(int rule, List<String> names, ObjectNode fields) {}

    private final Route.Draft draft;
    private final ObjectKey key;
    private final Map<Variant, List<String>> sites = new LinkedHashMap<>();
    private final Map<Variant, String> names = new HashMap<>();

    HttpRules(Route.Draft draft) {
        this.draft = draft;
        key = draft.route.key();
    }

    Route.Findings attach(Route.Attachment attachment) {
        return attach(attachment, _ -> true, false);
    }

    /** For a route that is left out. Its requests must not reach a less specific rule without its policies. */
    void closeRulesWithPolicies(Route.Attachment attachment) {
        attach(
                attachment,
                rule -> items(rule.path("filters")).stream().anyMatch(filter -> filter.has("extensionRef"))
                        || !WeirPolicy.attachedTo(
                                        draft.inputs, key, rule.path("name").asString(""))
                                .isEmpty(),
                true);
    }

    private Route.Findings attach(Route.Attachment attachment, Predicate<JsonNode> wanted, boolean closed) {
        Route.Findings findings = new Route.Findings();
        List<JsonNode> rules = draft.rules();
        for (int rule = 0; rule < rules.size(); rule++) {
            int matches = wanted.test(rules.get(rule))
                    ? Math.max(1, items(rules.get(rule).path("matches")).size())
                    : 0;
            for (int match = 0; match < matches; match++) {
                try {
                    attach(attachment, rule, match, findings, closed);
                } catch (Problem.Failure e) {
                    findings.invalidRules.putIfAbsent(rule, e.problem());
                }
            }
        }
        return findings;
    }

    private void attach(
            Route.Attachment attachment, int index, int matchIndex, Route.Findings findings, boolean closed) {
        JsonNode rule = draft.rules().get(index);
        HttpMatch match = HttpMatch.read(key.kind(), rule.path("matches").path(matchIndex));
        Scope scope = Scopes.of(draft.inputs, key.namespace());
        JsonNode path = match.conditions().path("path");
        String regex = path.path("regex").asString("").replaceFirst("^\\^", "");
        if (!(path.isString() ? scope.hasPath(path.asString("")) : Scopes.hasRegex(scope, regex))) {
            throw Problem.failure(
                    Scopes.REASON, Scopes.pathMessage(scope, path.isString() ? path.asString("") : regex));
        }
        List<String> hosts = attachment.hosts().contains(Hosts.ANY) ? List.of() : attachment.hosts();
        ObjectNode head = mapping("match", mapping("hosts", hosts).setAll(match.conditions()), "rank", match.rank());
        List<String> possible =
                draft.inputs.routeNames.ofMatch(key, rule.path("name").asString(""), matchIndex, match);
        HttpAction action = new HttpAction(draft, attachment, match, findings.unresolved);
        try {
            ObjectNode fields = closed ? action.closed() : action.read(rule, index);
            add(new Variant(index, possible, head.deepCopy().setAll(fields)), action.fragment(), attachment.listener());
        } catch (Problem.Failure e) {
            findings.invalidRules.putIfAbsent(index, e.problem());
            add(new Variant(index, possible, head.setAll(action.closed())), new Fragment(), attachment.listener());
        }
    }

    private void add(Variant variant, Fragment needs, Listener listener) {
        if (!names.containsKey(variant)) {
            int last = variant.names.size() - 1;
            String name = variant.names.getFirst();
            for (int i = 1; names.containsValue(name) || names.containsValue(name + "_closed"); i++) {
                name = i <= last ? variant.names.get(i) : variant.names.get(last) + "_" + (i - last + 1);
            }
            Fragment trial = new Fragment();
            trial.addAll(needs);
            // A rejected route is closed under another name, which tells the two apart if the node rejects it again.
            name = variant.fields.has("respond")
                            && draft.inputs
                                    .rejected(new Item(Item.ROUTES, name))
                                    .isPresent()
                    ? name + "_closed"
                    : name;
            trial.add(Item.ROUTES, name, key, variant.fields);
            listener.tls().clientTrust().ifPresent(_ -> trial.requestClientCertificates(listener.owner()));
            trial.check(draft.inputs);
            names.put(variant, name);
        }
        if (listener.serves()) {
            draft.fragment.addAll(needs);
            sites.computeIfAbsent(variant, _ -> new ArrayList<>()).add(listener.site());
        }
    }

    /** In the order of the rules, which decides ties. */
    void write() {
        List<Variant> variants = new ArrayList<>(sites.keySet());
        variants.sort(Comparator.comparingInt(Variant::rule));
        for (Variant variant : variants) {
            ObjectNode fields = variant.fields.deepCopy();
            Json.with(fields.withObjectProperty("match"), "sites", Objects.requireNonNull(sites.get(variant)));
            draft.fragment.add(Item.ROUTES, Objects.requireNonNull(names.get(variant)), key, fields);
        }
    }
}
