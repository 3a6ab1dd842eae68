package io.weir.config.model;

import io.weir.config.model.Template.Variable;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A named rule that routes and APIs refer to. Each kind is registered as a {@link io.weir.config.parse.PolicyKind}. */
public interface Policy {
    String name();

    /** The variables in its templates. They are checked against the route, and a cache keys responses by them. */
    default List<Variable> variables() {
        return List.of();
    }

    /** Headers that it removes from every response of its routes. */
    default List<String> removedResponseHeaders() {
        return List.of();
    }

    /**
     * A token bucket per key, exact across the cluster ({@code docs/limits.md}).
     *
     * @param ratePerSecond tokens per second, above 0
     * @param burst capacity in tokens, at least 1
     * @param plans overrides by consumer plan
     */
    record RateLimit(
            String name,
            RequestKey key,
            double ratePerSecond,
            long burst,
            WhenOwnerLost whenOwnerLost,
            Map<String, Quota> plans)
            implements Policy {
        public RateLimit {
            plans = Collections.unmodifiableMap(new LinkedHashMap<>(plans));
        }

        /** Without per-plan limits. */
        public RateLimit(String name, RequestKey key, double ratePerSecond, long burst, WhenOwnerLost whenOwnerLost) {
            this(name, key, ratePerSecond, burst, whenOwnerLost, Map.of());
        }

        /** The limit for one of {@link #plans}. It is named {@code name/plan}, which cannot clash with a configured policy. */
        public RateLimit ofPlan(String plan) {
            Quota quota = plans.get(plan);
            if (quota == null) {
                throw new IllegalArgumentException(name + " has no limit for the plan " + plan);
            }
            return new RateLimit(name + '/' + plan, key, quota.ratePerSecond(), quota.burst(), whenOwnerLost);
        }
    }

    /** @see RateLimit */
    record Quota(double ratePerSecond, long burst) {}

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
     */
    record Authenticate(
            String name,
            Requirement requirement,
            boolean forwardCredentials,
            Map<String, IdentityTemplate> forward,
            Optional<FailedLoginLimit> guessing)
            implements Policy {
        public Authenticate {
            forward = Collections.unmodifiableMap(new LinkedHashMap<>(forward));
        }

        /** With the defaults. */
        public static Authenticate of(String name, Requirement requirement) {
            return new Authenticate(name, requirement, false, Map.of(), Optional.of(FailedLoginLimit.DEFAULT));
        }
    }

    /** Returns 403 unless the rule allows the request. */
    record Authorize(String name, AccessRule rule) implements Policy {}

    /** Edits request and response headers. */
    record Headers(String name, FieldEdits request, FieldEdits response) implements Policy {}

    /**
     * The number of failed logins allowed before throttling.
     *
     * @param failures per name and address, 1 to 10,000; the limits per name and per address are ten times that
     * @param per the period in which that many failures expire, from one second to one day
     */
    record FailedLoginLimit(int failures, Duration per) {
        public static final FailedLoginLimit DEFAULT = new FailedLoginLimit(10, Duration.ofMinutes(1));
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
}
