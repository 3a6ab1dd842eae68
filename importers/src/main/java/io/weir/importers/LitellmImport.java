package io.weir.importers;

import static io.weir.importers.Draft.map;

import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Converts the configuration of a LiteLLM proxy: its models with their providers and fallbacks, its master key and its budgets. */
final class LitellmImport {
    private static final int MAX_PROVIDERS = 8;

    private final Draft draft;
    private final Statement root;
    private final Statement settings;
    private final Statement router;
    private final Statement general;
    private final LitellmDeployment.Reader reader;
    private final LitellmBudgets budgets;
    private final boolean hasCatalogue;

    /** By the name that clients ask for. */
    private final Map<String, List<LitellmDeployment>> groups = new LinkedHashMap<>();

    LitellmImport(
            Draft draft,
            Statement root,
            Function<String, Optional<String>> environment,
            Optional<PriceCatalogue> catalogue) {
        this.draft = draft;
        this.root = root;
        settings = root.child("litellm_settings").taken();
        router = root.child("router_settings").taken();
        general = root.child("general_settings").taken();
        reader = new LitellmDeployment.Reader(
                root, environment, router.text("timeout", settings.text("request_timeout", "600")));
        budgets = new LitellmBudgets(root, catalogue);
        hasCatalogue = catalogue.isPresent();
    }

    /** Reads a file with those that it includes. Their lists extend its own, and their other sections replace its own. */
    static Statement read(Path file, ImportOptions options) throws IOException {
        Statement root = options.readYaml(file);
        for (String name : root.texts("include")) {
            Path path = file.resolveSibling(name);
            for (Statement section : options.readYaml(path).children) {
                Statement own = root.child(section.name);
                if (own.isPresent() && section.children.stream().anyMatch(item -> item.name.equals("-"))) {
                    own.children.addAll(section.children);
                } else {
                    own.takenWhole().notNeeded(name + " replaces it");
                    root.children.add(section);
                }
            }
        }
        return root;
    }

    void convert() throws IOException {
        Statement list = root.child("model_list");
        if (list.children.isEmpty()) {
            throw new IOException(root.place + ": has no model_list (expected the configuration of a LiteLLM proxy)");
        }
        draft.add(
                "listeners",
                "public",
                list.differs("port 4000 of this machine is assumed"),
                map("address", "127.0.0.1:4000"));
        for (Statement item : root.items("model_list")) {
            reader.read(item)
                    .filter(budgets::addPrices)
                    .ifPresent(one -> groups.computeIfAbsent(one.group(), _ -> new ArrayList<>())
                            .add(one));
        }
        Stream.of(settings, router, general)
                .flatMap(section -> section.children.stream())
                .forEach(LitellmImport::explainSetting);
        root.all("environment_variables")
                .forEach(
                        field -> field.takenWhole()
                                .differs(
                                        "addresses and the master key are read from here; give the keys of providers to the nodes"));

        root.all("guardrails").forEach(field -> field.takenWhole().impossible("Weir does not filter prompts"));
        List<String> policies = new ArrayList<>(authentication());
        Map<String, Object> route = map("match", map("path", "/**"));
        if (groups.isEmpty()) {
            Draft.block(route);
        } else {
            if (policies.isEmpty()) { // otherwise authenticate removes them
                route.put("request-headers", map("remove", List.of("Authorization", "X-Api-Key", "Api-Key")));
            }
            policies.add(draft.add("policies", "models", list, map("models", map("routes", routes()))));
            policies.addAll(budgets.addTo(draft, list));
            route.putAll(map("policies", policies, "to", upstream(listing())));
        }
        draft.add("routes", "models", list, route);
        draft.advise((hasCatalogue ? "" : "Use --prices FILE to count what the models cost. ")
                + "Keys, teams and models in LiteLLM's database are not in this file.");
    }

    /** The provider whose list of models helps most. One with credentials keeps the route from passing other operations. */
    private LitellmDeployment listing() {
        return groups.values().stream()
                .flatMap(List::stream)
                .min(Comparator.comparing(
                                (LitellmDeployment one) -> !one.upstream().containsKey("credentials"))
                        .thenComparing(one -> !one.group().equals("*")))
                .orElseThrow();
    }

    private String upstream(LitellmDeployment deployment) {
        return draft.share("upstreams", deployment.provider(), deployment.origin(), deployment.upstream());
    }

    private List<Object> routes() {
        Map<String, List<String>> fallbacks = fallbacks();
        Map<String, List<LitellmDeployment>> chains = new LinkedHashMap<>();
        groups.forEach((group, own) -> {
            own.sort(Comparator.comparingInt(LitellmDeployment::order));
            if (own.stream().map(LitellmDeployment::order).distinct().count() < own.size()) {
                own.get(1)
                        .origin()
                        .differs("the providers of " + group + " are tried in their order, and do not share the load");
            }
            List<LitellmDeployment> chain = new ArrayList<>(own);
            fallbacks.getOrDefault(group, fallbacks.getOrDefault("*", List.of())).stream()
                    .filter(other -> !other.equals(group))
                    .forEach(other -> chain.addAll(resolve(other)));
            chains.put(group, chain);
        });
        for (Statement alias : router.items("model_group_alias")) {
            String target = alias.children.isEmpty()
                    ? alias.value()
                    : alias.takenWhole().text("model", "");
            List<LitellmDeployment> chain =
                    target.endsWith("*") ? List.of() : chains.getOrDefault(target, resolve(target));
            if (chain.isEmpty() || !alias.name.matches("[!-)+-~]{1,200}")) {
                alias.impossible("no provider of " + target + " is left");
            } else {
                chains.put(alias.name, chain);
            }
        }
        return chains.entrySet().stream()
                .<Object>map(chain -> map("model", chain.getKey(), "to", providers(chain.getKey(), chain.getValue())))
                .toList();
    }

    private List<Object> providers(String group, List<LitellmDeployment> chain) {
        List<Object> providers = chain.stream()
                .<Object>map(one -> map(
                        "upstream", upstream(one),
                        "model", one.model().equals(group) ? "" : one.model(),
                        "base-path", one.basePath().isEmpty() ? "/" : one.basePath()))
                .distinct()
                .toList();
        if (providers.size() > MAX_PROVIDERS) {
            chain.getFirst()
                    .origin()
                    .differs("only the first " + MAX_PROVIDERS + " providers of " + group + " are tried");
        }
        return providers.stream().limit(MAX_PROVIDERS).toList();
    }

    /** The providers of one name, also if only a pattern has it. */
    private List<LitellmDeployment> resolve(String name) {
        return groups.keySet().stream()
                .filter(group -> !name.endsWith("*")
                        && (group.equals(name) || group.endsWith("*") && name.startsWith(group.replace("*", ""))))
                .max(Comparator.comparingInt(group -> group.equals(name) ? Integer.MAX_VALUE : group.length()))
                .stream()
                .flatMap(group -> groups.getOrDefault(group, List.of()).stream())
                .map(one -> one.forName(name))
                .filter(one -> groups.containsKey(name) || budgets.addPrices(one))
                .toList();
    }

    /** By group; {@code *} has those of all other groups. */
    private Map<String, List<String>> fallbacks() {
        Map<String, List<String>> fallbacks = new HashMap<>();
        for (Statement section : List.of(settings, router)) {
            for (Statement item : section.items("fallbacks")) {
                item.children.forEach(group -> fallbacks.put(group.name, fallback(group, item.texts(group.name))));
            }
            section.all("default_fallbacks").forEach(all -> fallbacks.put("*", fallback(all, section.texts(all.name))));
            section.all("context_window_fallbacks", "content_policy_fallbacks")
                    .forEach(field -> field.takenWhole()
                            .impossible(
                                    "Weir tries the next provider only after 402, 429, 5xx and failed connections"));
        }
        return fallbacks;
    }

    private List<String> fallback(Statement origin, List<String> names) {
        if (!origin.name.matches("\\*|default_fallbacks") && !groups.containsKey(origin.name)) {
            origin.impossible("no provider of " + origin.name + " is left, or only a pattern has this name");
        }
        names.stream()
                .filter(name -> resolve(name).isEmpty())
                .forEach(name -> origin.impossible("no provider of " + name + " is left"));
        if (Stream.concat(Stream.of(origin.name), names.stream())
                        .flatMap(name -> resolve(name).stream())
                        .map(one -> one.provider().equals("anthropic"))
                        .distinct()
                        .count()
                > 1) {
            origin.differs("requests are not translated, so this fallback works only for /chat/completions");
        }
        return names;
    }

    /** The names of the policies. Where LiteLLM checks callers in any way, Weir asks for a key. */
    private List<String> authentication() {
        Statement master = general.child("master_key");
        Optional<String> key = master.isPresent() ? reader.value(master) : reader.variable("LITELLM_MASTER_KEY");
        boolean checks = general.children.stream()
                .anyMatch(field ->
                        field.name.matches("master_key|custom_auth|enable_\\w+_auth|allowed_ips|database_url"));
        if (!checks && key.isEmpty() && !budgets.needsConsumers()) {
            root.child("model_list")
                    .differs("the file has no master_key, so every client that reaches the port can use the models");
            return List.of();
        }
        Statement origin = master.isPresent() ? master : root.child("model_list");
        if (key.isPresent()) {
            draft.add("consumers", "master", origin, map("api-keys", List.of(map("sha256", Sha256.hex(key.get())))));
            origin.differs("the master key is the key of the consumer master, and does not open the admin API");
        } else {
            origin.differs(
                    "clients need a key; make one with weir key new, or set the master key's variable and use --env");
        }
        return List.of(draft.add(
                "policies",
                "keys",
                origin,
                map(
                        "authenticate",
                        map(
                                "any-of",
                                List.of(
                                        map("api-key", map("header", "Authorization", "scheme", "Bearer")),
                                        map("api-key", map("header", "X-Api-Key")),
                                        map("api-key", map("header", "Api-Key")))))));
    }

    static void explainSetting(Statement field) {
        if (field.name.matches(
                "redis_\\w+|database_\\w+|store_model_in_db|proxy_b\\w+|disable_\\w+|allow_requests_on_db_unavailable")) {
            field.notNeeded("the nodes keep their state themselves");
        } else if (field.name.matches("set_verbose|json_logs|telemetry|ui_\\w+|suppress_debug_info|log_level")) {
            field.notNeeded("it has no effect on requests");
        } else if (field.name.matches("drop_params|modify_params")) {
            field.differs("the provider gets the parameters that the client sends");
        } else if (field.name.matches(
                "(num|max)_retries|retry_after|allowed_fails|cooldown_time|routing_strategy|enable_pre_call_checks")) {
            field.differs("each provider is tried once, in order, and pauses as long as its Retry-After says");
        } else if (field.name.matches("(success_|failure_|service_)?callbacks?")) {
            field.takenWhole()
                    .impossible("Weir has model, tokens and cost in its access log and in OpenTelemetry traces");
        }
    }
}
