package io.weir.config.parse;

import io.weir.config.model.Api;
import io.weir.config.model.Credential;
import io.weir.config.model.Glob;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.config.model.RouteDescription;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Resolves the names, patterns and tags of plans, either among the routes or among the APIs of one configuration. */
final class PlanSelection {
    static final ValueType<String> NAME_OR_PATTERN = ValueType.matching(
            "name or pattern",
            Pattern.compile("[A-Za-z0-9*][A-Za-z0-9._*-]{0,999}"),
            "a name, in which * stands for any text");

    private static final String SELLABLE = "an authenticate policy that requires a key or a token there";

    private final String field;
    private final Map<String, Candidate> candidates = new LinkedHashMap<>();
    private final Set<String> exceptions = new HashSet<>();

    /**
     * @param identifies whether a plan may name it
     * @param sellable whether patterns and tags select it too
     * @param priced whether it has a budget
     * @param ruled whether an authorize policy decides on all its requests
     */
    private record Candidate(
            String name, List<String> tags, boolean identifies, boolean sellable, boolean priced, boolean ruled) {}

    private PlanSelection(String field) {
        this.field = field;
    }

    static PlanSelection ofRoutes(ConfigLists lists) {
        PlanSelection selection = new PlanSelection("routes");
        RouteDescription.Describer describer = new RouteDescription.Describer(lists.policies.items);
        for (Route route : lists.routes.items) {
            selection.add(
                    route.name(),
                    route.tags(),
                    route.target().isPresent(),
                    List.of(describer.policies(route.policies())));
        }
        return selection;
    }

    static PlanSelection ofApis(ConfigLists lists) {
        PlanSelection selection = new PlanSelection("apis");
        RouteDescription.Describer describer = new RouteDescription.Describer(lists.policies.items);
        for (Api api : lists.apis.items) {
            List<List<Policy>> versions = api.versions().stream()
                    .map(version -> Stream.concat(api.policies().stream(), version.policies().stream())
                            .toList())
                    .map(describer::policies)
                    .toList();
            selection.add(api.name(), List.of(), false, versions);
        }
        return selection;
    }

    /**
     * @param isTarget whether it is a portal or a token endpoint, which callers need before they have a plan
     * @param policies of the route, or of each version of the API
     */
    private void add(String name, List<String> tags, boolean isTarget, List<List<Policy>> policies) {
        boolean identifies =
                policies.stream().allMatch(own -> own.stream().anyMatch(Policy.Authenticate.class::isInstance));
        boolean sellable =
                !isTarget && policies.stream().allMatch(own -> own.stream().anyMatch(PlanSelection::isForCustomers));
        boolean priced = policies.stream()
                .flatMap(List::stream)
                .anyMatch(policy -> PolicyKind.of(policy).has(PolicyKind.Rule.CHARGES));
        boolean ruled = policies.stream()
                .allMatch(own -> own.stream()
                        .anyMatch(policy -> policy instanceof Policy.Authorize && !PlanReader.isOwn(policy.name())));
        candidates.put(name, new Candidate(name, tags, identifies, sellable, priced, ruled));
    }

    /** A plan would lock out anonymous callers, and the people who log in to a web application. */
    private static boolean isForCustomers(Policy policy) {
        return policy instanceof Policy.Authenticate login
                && login.requirement().credentials().stream().noneMatch(Credential.Anonymous.class::isInstance)
                && !login.requirement().credentials().stream().allMatch(Credential.Oidc.class::isInstance);
    }

    /** Each name once. Reports the entries that select nothing as mistakes of the plan. */
    List<String> select(MappingReader plan, List<String> entries, List<String> tags, List<String> except) {
        Set<String> selected = new LinkedHashSet<>();
        for (String entry : entries) {
            selected.addAll(entry.contains("*") ? matching(plan, entry) : named(plan, entry));
        }
        tags.forEach(tag -> selected.addAll(tagged(plan, tag)));
        exceptions.addAll(except);
        except.forEach(pattern -> selected.removeIf(name -> Glob.matches(pattern, name)));
        return List.copyOf(selected);
    }

    private List<String> named(MappingReader plan, String name) {
        Candidate candidate = candidates.get(name);
        if (candidate == null) {
            plan.mistake(
                    field,
                    "there is no \"" + name + "\" in " + field + Suggestion.didYouMean(name, candidates.keySet()),
                    "a declared name");
            return List.of();
        }
        if (!candidate.identifies) {
            plan.mistake(field, "no policy of \"" + name + "\" identifies a consumer", "an authenticate policy there");
        }
        return List.of(name);
    }

    private List<String> matching(MappingReader plan, String pattern) {
        List<Candidate> found = where(one -> Glob.matches(pattern, one.name));
        if (found.isEmpty()) {
            plan.mistake(field, "\"" + pattern + "\" matches no name in " + field, "a pattern for declared names");
        }
        return sellable(plan, field, pattern, found);
    }

    private List<String> tagged(MappingReader plan, String tag) {
        List<Candidate> found = where(one -> one.tags.contains(tag));
        if (found.isEmpty()) {
            Set<String> known = candidates.values().stream()
                    .flatMap(one -> one.tags.stream())
                    .collect(Collectors.toSet());
            plan.mistake(
                    "tags",
                    "no route has the tag \"" + tag + "\"" + Suggestion.didYouMean(tag, known),
                    "one of the tags of a route");
        }
        return sellable(plan, "tags", tag, found);
    }

    private List<Candidate> where(Predicate<Candidate> wanted) {
        return candidates.values().stream().filter(wanted).toList();
    }

    private static List<String> sellable(MappingReader plan, String place, String entry, List<Candidate> found) {
        List<String> names =
                found.stream().filter(Candidate::sellable).map(Candidate::name).toList();
        if (names.isEmpty() && !found.isEmpty()) {
            plan.mistake(
                    place,
                    "\"" + entry + "\" matches only what needs no key, such as \"" + found.getFirst().name + "\"",
                    SELLABLE);
        }
        return names;
    }

    /** Whether it needs a key or a token, and one of the plans so far has it in {@code except}. */
    boolean isExcepted(String name) {
        return Objects.requireNonNull(candidates.get(name)).sellable
                && exceptions.stream().anyMatch(pattern -> Glob.matches(pattern, name));
    }

    boolean hasRule(String name) {
        return Objects.requireNonNull(candidates.get(name)).ruled;
    }

    boolean has(String pattern) {
        return candidates.keySet().stream().anyMatch(name -> Glob.matches(pattern, name));
    }

    boolean hasPrices(List<String> selected) {
        return selected.stream().anyMatch(name -> Objects.requireNonNull(candidates.get(name)).priced);
    }
}
