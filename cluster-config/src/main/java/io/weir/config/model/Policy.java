package io.weir.config.model;

import io.weir.config.model.Template.Variable;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalAdjusters;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A named rule that routes and APIs refer to. Each kind is registered as a {@link io.weir.config.parse.PolicyKind}. */
public interface Policy {
    String name();

    /** The variables in its templates. They are checked against the route, and a cache keys responses by them. */
    default List<Variable> variables() {
        return List.of();
    }

    /** For a kind that changes bodies: whether this policy leaves all responses as they are, and so their entity tags too. */
    default boolean changesOnlyRequests() {
        return false;
    }

    /** For a kind that changes bodies: the media types from which clients choose with {@code Accept}. Each has its own entity tags. */
    default List<String> responseTypes() {
        return List.of();
    }

    /** For a kind that changes bodies: the templates with variables that go into successful responses, and so into their entity tags. */
    default List<Template> responseTemplates() {
        return List.of();
    }

    /** The OpenAPI description of its routes, if it has one. */
    default Optional<ApiDescription> apiDescription() {
        return Optional.empty();
    }

    /** @param basePath the prefix of its paths; empty takes it from {@code servers} */
    record ApiDescription(JsonSource source, Optional<String> basePath) {}

    /** Whether it is {@code authorize: { anyone: true }}, which rejects nobody. */
    default boolean declaresOpen() {
        return this instanceof Authorize authorize && authorize.rule() instanceof AccessRule.Anyone;
    }

    /** Whether the reader has made this policy, from plans or from the target of a route. No written name begins so. */
    static boolean isImplied(String name) {
        return name.startsWith("@");
    }

    /** The upstreams that it sends requests to. */
    default List<String> upstreams() {
        return List.of();
    }

    /** The upstreams that it calls itself, such as an authorization server. */
    default List<String> calledUpstreams() {
        return List.of();
    }

    /** When a guard admits a request; one of them is enough. If it is empty, any change of the guard's fields may give access. */
    default List<Admission> admissions() {
        return List.of();
    }

    /**
     * @param text follows "if", and has no secrets
     * @param terms all else that the decision depends on, compared with {@code equals}
     */
    record Admission(String text, Object terms) {}

    /** The plans that people can sign up for through it. */
    default List<String> offeredPlans() {
        return List.of();
    }

    /** What it lets the callers of its routes do that they could not do without it. A new element is reported as new access. */
    default List<?> powers() {
        return List.of();
    }

    /**
     * Present if its routes pass only the operations that it knows, with the names that it allows for them. A new name is reported as new
     * access, and so is a route that loses all such policies of a kind.
     */
    default Optional<Set<String>> confinement() {
        return Optional.empty();
    }

    /** Comes before the name of a consumer in {@link #allowedByCaller}. */
    String OF_CONSUMER = "consumer ";

    /** The same for a plan. */
    String OF_PLAN = "plan ";

    /** As {@link #confinement}, for the callers that have a list of their own, by a text that names them. */
    default Map<String, Set<String>> allowedByCaller() {
        return Map.of();
    }

    /** What it makes requests cost in all budgets of their route, as a value to compare. */
    default Optional<?> pricing() {
        return Optional.empty();
    }

    /** How it changes the method or path that backends get. Another text may reach what other routes guard. */
    default Optional<String> retargeting() {
        return Optional.empty();
    }

    /** The part of each of its shared sums that all nodes together hold as credit; 0 if it is not set. */
    default double sumCredit() {
        return 0;
    }

    /** This policy with {@code defaults.scope} applied to its limit of failed logins, if it has one. */
    default Policy withFailureScope(Reach usual) {
        return this;
    }

    /** What it counts for longer than a moment. */
    default List<Counts> counts() {
        return List.of();
    }

    /**
     * Equal ones share their state.
     *
     * @param kind such as {@code quota}
     * @param period empty if they never reset
     */
    record Counts(String kind, String name, List<RequestKey> keys, String period) {
        /** The period of records that each end by themselves. */
        public static final String UNTIL_EXPIRY = "until expiry";

        public Counts(String kind, String name, List<RequestKey> keys, Optional<Quota> period) {
            this(
                    kind,
                    name,
                    keys,
                    period.map(one -> one.per() + " " + one.zone()).orElse(""));
        }
    }

    /** The entries of its fields with networks, some of which may name lists. */
    default List<String> networks() {
        return List.of();
    }

    /** The parts of the key that it counts requests by. They are checked against the route. */
    default List<RequestKey> requestKeys() {
        return List.of();
    }

    /** Whether the requests of one route can make it deny other callers on its other routes and listeners. */
    default boolean countsForOthers() {
        return !requestKeys().isEmpty() && requestKeys().stream().noneMatch(RequestKey::isConfined);
    }

    /** Whether listeners can have it, besides routes. Only the node's own modules can serve listeners. */
    default boolean fitsListeners() {
        return this instanceof Errors || this instanceof Maintenance;
    }

    /** Headers that it removes from every response of its routes. */
    default List<String> removedResponseHeaders() {
        return List.of();
    }

    /**
     * A token bucket, a quota or both for each key, exact across the cluster ({@code docs/reference/limits.md}).
     *
     * @param keys the parts of the key, at least one
     * @param plans overrides by consumer plan
     * @param shadow whether requests above the limit are only counted
     */
    record RateLimit(
            String name,
            List<RequestKey> keys,
            Allowance allowance,
            WhenOwnerLost whenOwnerLost,
            Map<String, Allowance> plans,
            Cost cost,
            boolean shadow)
            implements Policy {
        public RateLimit {
            keys = List.copyOf(keys);
            plans = Collections.unmodifiableMap(new LinkedHashMap<>(plans));
        }

        /** A plain token bucket. */
        public RateLimit(String name, RequestKey key, double ratePerSecond, long burst, WhenOwnerLost whenOwnerLost) {
            this(name, List.of(key), Allowance.of(ratePerSecond, burst), whenOwnerLost, Map.of(), Cost.ONE, false);
        }

        @Override
        public List<RequestKey> requestKeys() {
            return keys;
        }

        @Override
        public List<Counts> counts() {
            return withPlanLimits()
                    .filter(limit -> limit.allowance.quota().isPresent())
                    .map(limit -> new Counts("quota", limit.counter(), keys, limit.allowance.quota()))
                    .distinct()
                    .toList();
        }

        /** Whether its cost is the units on a bill. A limit that protects a backend, or is only being tried, must not change those. */
        public boolean setsUnits() {
            return !shadow && keys.contains(RequestKey.CONSUMER);
        }

        public double ratePerSecond() {
            return allowance.ratePerSecond();
        }

        public long burst() {
            return allowance.burst();
        }

        /** The limit for one of {@link #plans}. It is named {@code name/plan}, which cannot clash with a configured policy. */
        public RateLimit ofPlan(String plan) {
            Allowance own = plans.get(plan);
            if (own == null) {
                throw new IllegalArgumentException(name + " has no limit for the plan " + plan);
            }
            return new RateLimit(name + '/' + plan, keys, own, whenOwnerLost, Map.of(), cost, shadow);
        }

        /** Names the counts of its quota. The top-level plans share theirs, so that a change of plan keeps them. */
        public String counter() {
            return name.startsWith(Plan.POLICY + '/') ? Plan.POLICY : name;
        }

        /** This limit, followed by the limit of each plan. */
        public Stream<RateLimit> withPlanLimits() {
            return Stream.concat(Stream.of(this), plans.keySet().stream().map(this::ofPlan));
        }

        /** The limit of a consumer with this plan: that of the plan, or else this one. */
        public RateLimit forPlan(String plan) {
            return plans.containsKey(plan) ? ofPlan(plan) : this;
        }
    }

    /**
     * What one key may use.
     *
     * @param ratePerSecond tokens per second; 0 if there is no bucket
     * @param burst capacity in tokens
     * @param scope of the bucket; a quota always counts over the whole gateway
     */
    record Allowance(double ratePerSecond, long burst, Optional<Quota> quota, Reach scope) {
        public static Allowance of(double ratePerSecond, long burst) {
            return new Allowance(ratePerSecond, burst, Optional.empty(), Reach.GATEWAY_BY_DEFAULT);
        }

        public boolean hasRate() {
            return ratePerSecond > 0;
        }

        public boolean isUnlimited() {
            return !hasRate() && quota.isEmpty();
        }
    }

    /**
     * @param tokens taken when a request is admitted
     * @param responseHeader has the whole cost, of which the rest is charged afterwards
     * @param responseJson JSON pointers to numbers in the body. The highest of each inner list counts, and their sum is the whole cost
     * @param totals pointers to the whole cost, which count if they are higher
     */
    record Cost(int tokens, Optional<String> responseHeader, List<List<String>> responseJson, List<String> totals) {
        public static final Cost ONE = new Cost(1, Optional.empty(), List.of(), List.of());

        /** The tokens in the responses of OpenAI, Anthropic and Gemini. Anthropic's input is without what its cache has. */
        public static final Cost MODEL_TOKENS = new Cost(
                1,
                Optional.empty(),
                List.of(
                        List.of(
                                "/usage/prompt_tokens",
                                "/usage/input_tokens",
                                "/message/usage/input_tokens",
                                "/response/usage/input_tokens",
                                "/usageMetadata/promptTokenCount"),
                        List.of("/usage/cache_creation_input_tokens", "/message/usage/cache_creation_input_tokens"),
                        List.of("/usage/cache_read_input_tokens", "/message/usage/cache_read_input_tokens"),
                        List.of(
                                "/usage/completion_tokens",
                                "/usage/output_tokens",
                                "/message/usage/output_tokens",
                                "/response/usage/output_tokens",
                                "/usageMetadata/candidatesTokenCount")),
                List.of(
                        "/usage/total_tokens",
                        "/response/usage/total_tokens",
                        "/interaction/usage/total_tokens",
                        "/usageMetadata/totalTokenCount"));

        public static final int MAX = 1_000_000_000;

        public boolean isFixed() {
            return responseHeader.isEmpty() && responseJson.isEmpty();
        }
    }

    /**
     * A number of requests in each calendar period of a time zone.
     *
     * @param credit the part of them that all nodes together hold; 0 if it is not set
     */
    record Quota(long requests, Per per, ZoneId zone, double credit) {
        public enum Per {
            MINUTE,
            HOUR,
            DAY,
            WEEK,
            MONTH,
            YEAR
        }

        /** The start of the next period. Weeks start on Monday. */
        public Instant periodEnd(Instant now) {
            ZonedDateTime time = now.atZone(zone);
            LocalDate date = time.toLocalDate();
            ZonedDateTime end = switch (per) {
                case MINUTE -> time.truncatedTo(ChronoUnit.MINUTES).plusMinutes(1);
                case HOUR -> time.truncatedTo(ChronoUnit.MINUTES).plusMinutes(60L - time.getMinute());
                case DAY -> date.plusDays(1).atStartOfDay(zone);
                case WEEK -> date.with(TemporalAdjusters.next(DayOfWeek.MONDAY)).atStartOfDay(zone);
                case MONTH -> date.with(TemporalAdjusters.firstDayOfNextMonth()).atStartOfDay(zone);
                case YEAR -> date.with(TemporalAdjusters.firstDayOfNextYear()).atStartOfDay(zone);
            };
            return end.toInstant();
        }
    }

    /** The behaviour for a key while its owner node is unavailable. */
    enum WhenOwnerLost {
        SHARE,
        DENY,
        ADMIT
    }

    /**
     * Authenticates the caller; returns 401 without the required credentials.
     *
     * @param forwardCredentials passes the credentials on to backends
     * @param forward additional identity headers for backends, by name
     * @param guessing empty disables throttling of failed logins
     * @param stripsElsewhere removes its credentials and identity headers on routes without it too
     * @param consumerGroups the only groups whose consumers it identifies; empty for all
     */
    record Authenticate(
            String name,
            Requirement requirement,
            boolean forwardCredentials,
            Map<String, IdentityTemplate> forward,
            Optional<FailedLoginLimit> guessing,
            boolean stripsElsewhere,
            List<String> consumerGroups)
            implements Policy {
        /**
         * Whether a policy of this name comes from a Kubernetes object. A namespace controls its issuers and password files, so these identify
         * only the consumers of {@code consumer-groups}, and its password file admits only its own users.
         */
        public static boolean isOfNamespace(String name) {
            return name.startsWith("weirpolicy_") || name.startsWith("ingress_");
        }

        /** Whether only the consumers' own keys and passwords can identify them. */
        public boolean namesNoConsumers() {
            return isOfNamespace(name) && consumerGroups.isEmpty();
        }

        public Authenticate(
                String name,
                Requirement requirement,
                boolean forwardCredentials,
                Map<String, IdentityTemplate> forward,
                Optional<FailedLoginLimit> guessing,
                boolean stripsElsewhere) {
            this(name, requirement, forwardCredentials, forward, guessing, stripsElsewhere, List.of());
        }

        public Authenticate {
            forward = Collections.unmodifiableMap(new LinkedHashMap<>(forward));
        }

        @Override
        public Policy withFailureScope(Reach usual) {
            Optional<FailedLoginLimit> limit = guessing.map(own -> own.withDefaultScope(usual));
            return limit.equals(guessing)
                    ? this
                    : new Authenticate(
                            name, requirement, forwardCredentials, forward, limit, stripsElsewhere, consumerGroups);
        }

        /** With the defaults. */
        public static Authenticate of(String name, Requirement requirement) {
            return new Authenticate(name, requirement, false, Map.of(), Optional.of(FailedLoginLimit.DEFAULT), true);
        }
    }

    /** Returns 403 unless the rule allows the request. */
    record Authorize(String name, AccessRule rule) implements Policy {}

    /** Edits request and response headers. */
    record Headers(String name, FieldEdits request, FieldEdits response) implements Policy {
        @Override
        public List<?> powers() {
            return List.copyOf(request.secrets().keySet());
        }
    }

    /**
     * The number of failed logins allowed before throttling.
     *
     * @param failures per name and address, 1 to 10,000; the limits per name and per address are ten times that
     * @param per the period in which that many failures expire, from one second to one day
     */
    record FailedLoginLimit(int failures, Duration per, Reach scope) {
        public static final FailedLoginLimit DEFAULT = new FailedLoginLimit(10, Duration.ofMinutes(1));

        public FailedLoginLimit(int failures, Duration per) {
            this(failures, per, Reach.GATEWAY_BY_DEFAULT);
        }

        public FailedLoginLimit withDefaultScope(Reach usual) {
            return new FailedLoginLimit(failures, per, scope.withDefault(usual));
        }

        /** Equal for limits that differ only in whether their scope is written or inherited. */
        public FailedLoginLimit effective() {
            return new FailedLoginLimit(failures, per, scope.isRegional() ? Reach.REGION : Reach.GATEWAY);
        }
    }

    /** The credentials that a request must have. */
    sealed interface Requirement {
        /** All credentials in the tree, in order. */
        List<Credential> credentials();

        record One(Credential credential) implements Requirement {
            @Override
            public List<Credential> credentials() {
                return List.of(credential);
            }
        }

        /** The first valid credential wins. */
        record AnyOf(List<Requirement> items) implements Requirement {
            public AnyOf {
                items = List.copyOf(items);
            }

            @Override
            public List<Credential> credentials() {
                return items.stream()
                        .flatMap(item -> item.credentials().stream())
                        .toList();
            }
        }

        /** All must be valid. The first determines the identity; scopes and claims are merged. */
        record AllOf(List<Requirement> items) implements Requirement {
            public AllOf {
                items = List.copyOf(items);
            }

            @Override
            public List<Credential> credentials() {
                return items.stream()
                        .flatMap(item -> item.credentials().stream())
                        .toList();
            }
        }

        static Requirement anyOf(Credential... credentials) {
            return new AnyOf(
                    Arrays.stream(credentials).<Requirement>map(One::new).toList());
        }
    }

    /** Bodies for error responses, in the order of preference. */
    record Errors(String name, List<Page> pages) implements Policy {
        public Errors {
            pages = List.copyOf(pages);
        }

        /**
         * @param problems types of the gateway's problems; empty for all
         * @param type the {@code Content-Type}
         * @param body text with variables, or {@code file:PATH}
         * @param backend whether it replaces the bodies of backends too
         */
        public record Page(
                List<RewritePolicy.Statuses> statuses,
                List<String> problems,
                String type,
                String body,
                boolean backend) {
            public static final int MAX_BYTES = 256 * 1024;
            public static final List<String> VARIABLES =
                    List.of("status", "title", "detail", "problem", "request.id", "request.host", "request.path");

            /** Other braces are text, so that styles, scripts and JSON need no escapes. */
            public static final Pattern VARIABLE = Pattern.compile(
                    VARIABLES.stream().map(Pattern::quote).collect(Collectors.joining("|", "\\{(", ")}")));

            public Page {
                statuses = List.copyOf(statuses);
                problems = List.copyOf(problems);
            }
        }
    }

    /**
     * Responds with 503 while it is switched on.
     *
     * @param enabled applies unless the admin API has switched the policy
     * @param allow networks, or {@code file:PATH}, whose requests pass
     * @param retryAfter zero sends no {@code Retry-After}
     */
    record Maintenance(String name, boolean enabled, List<String> allow, Duration retryAfter, String message)
            implements Policy {
        @Override
        public List<String> networks() {
            return allow;
        }

        public Maintenance {
            allow = List.copyOf(allow);
        }
    }
}
