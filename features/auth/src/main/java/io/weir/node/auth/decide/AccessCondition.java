package io.weir.node.auth.decide;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.weir.config.expression.Expression;
import io.weir.config.model.AccessRule;
import io.weir.config.model.Glob;
import io.weir.node.x509.decide.ClientCertificateNames;
import io.weir.policy.api.support.Claims;
import io.weir.protocol.http.value.Unicode;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/** A compiled condition of an {@link AccessRule}. Immutable. */
public interface AccessCondition {
    /** Only {@link Ternary#YES} allows the request. {@link Ternary#UNKNOWN}: more information about the caller might. */
    Ternary evaluate(AccessSubject subject);

    /**
     * Whether it holds because of who the caller is: by a name, group, plan or scope, or by {@code anyone}. A condition that a stranger
     * meets as well, such as one on the method, only restricts.
     */
    default boolean names(AccessSubject subject) {
        return false;
    }

    /** The scopes that would admit a denied caller; empty if none would help. */
    default Set<String> neededScopes(AccessSubject subject) {
        return scopes(subject).orElse(Set.of());
    }

    /**
     * For a denied caller, the scopes that would satisfy the condition, all else unchanged (RFC 6750 §3.1). An empty
     * set means that scopes do not matter; an empty optional, that none would help.
     */
    default Optional<Set<String>> scopes(AccessSubject subject) {
        return evaluate(subject) == Ternary.YES ? Optional.of(Set.of()) : Optional.empty();
    }

    static AccessCondition of(AccessRule rule) {
        return switch (rule) {
            case AccessRule.AllOf all -> new AllAccess(each(all.items()));
            case AccessRule.AnyOf any -> new AnyAccess(each(any.items()));
            case AccessRule.Not not -> {
                AccessCondition item = of(not.item());
                yield subject -> item.evaluate(subject).negated();
            }
            case AccessRule.Certificate certificate -> new CertificateAccess(certificate);
            case AccessRule.Method method -> new MethodAccess(method);
            case AccessRule.Anyone _ -> naming(_ -> Ternary.YES);
            case AccessRule.Cel cel -> new ExpressionAccess(Expression.of(Unicode.normalize(cel.text())));
            case AccessRule.Authenticated _,
                    AccessRule.Group _,
                    AccessRule.Scope _,
                    AccessRule.Claim _,
                    AccessRule.ConsumerNamed _,
                    AccessRule.Plan _ -> ofCaller(rule);
        };
    }

    /** Conditions on an unidentified caller evaluate to unknown. */
    private static AccessCondition ofCaller(AccessRule rule) {
        return switch (rule) {
            case AccessRule.Authenticated _ -> subject -> subject.isAuthenticated() ? Ternary.YES : Ternary.UNKNOWN;
            case AccessRule.Group group -> {
                String name = Unicode.normalize(group.name());
                yield naming(subject -> subject.isKnown() ? subject.inGroup(name) : Ternary.UNKNOWN);
            }
            case AccessRule.Scope scope -> new ScopeAccess(scope.name());
            case AccessRule.Claim claim -> new ClaimAccess(claim);
            case AccessRule.ConsumerNamed consumer -> {
                String name = Unicode.normalize(consumer.name());
                yield naming(
                        subject -> subject.isKnown() ? Ternary.of(name.equals(subject.consumer())) : Ternary.UNKNOWN);
            }
            case AccessRule.Plan plan ->
                naming(subject -> subject.isKnown() ? Ternary.of(plan.name().equals(subject.plan())) : Ternary.UNKNOWN);
            case AccessRule.AllOf _,
                    AccessRule.AnyOf _,
                    AccessRule.Not _,
                    AccessRule.Anyone _,
                    AccessRule.Method _,
                    AccessRule.Certificate _,
                    AccessRule.Cel _ -> throw new IllegalStateException("unsupported condition " + rule);
        };
    }

    private static AccessCondition naming(AccessCondition condition) {
        return new AccessCondition() {
            @Override
            public Ternary evaluate(AccessSubject subject) {
                return condition.evaluate(subject);
            }

            @Override
            public boolean names(AccessSubject subject) {
                return evaluate(subject) == Ternary.YES;
            }
        };
    }

    private static boolean anyNames(AccessCondition[] items, AccessSubject subject) {
        for (AccessCondition item : items) {
            if (item.names(subject)) {
                return true;
            }
        }
        return false;
    }

    private static AccessCondition[] each(List<AccessRule> rules) {
        return rules.stream().map(AccessCondition::of).toArray(AccessCondition[]::new);
    }

    /** All conditions must hold. An empty list denies. */
    final class AllAccess implements AccessCondition {
        private final AccessCondition[] items;

        AllAccess(AccessCondition[] items) {
            this.items = items;
        }

        @Override
        public boolean names(AccessSubject subject) {
            return anyNames(items, subject) && evaluate(subject) == Ternary.YES;
        }

        @Override
        public Ternary evaluate(AccessSubject subject) {
            Ternary truth = Ternary.of(items.length > 0);
            for (AccessCondition item : items) {
                truth = truth.and(item.evaluate(subject));
                if (truth == Ternary.NO) {
                    break;
                }
            }
            return truth;
        }

        @Override
        public Optional<Set<String>> scopes(AccessSubject subject) {
            Set<String> all = new LinkedHashSet<>();
            for (AccessCondition item : items) {
                Optional<Set<String>> scopes = item.scopes(subject);
                if (scopes.isEmpty()) {
                    return scopes;
                }
                all.addAll(scopes.get());
            }
            return items.length > 0 ? Optional.of(all) : Optional.empty();
        }
    }

    /** At least one condition must hold. */
    final class AnyAccess implements AccessCondition {
        private final AccessCondition[] items;

        AnyAccess(AccessCondition[] items) {
            this.items = items;
        }

        @Override
        public boolean names(AccessSubject subject) {
            return anyNames(items, subject);
        }

        @Override
        public Ternary evaluate(AccessSubject subject) {
            Ternary truth = Ternary.NO;
            for (AccessCondition item : items) {
                truth = truth.or(item.evaluate(subject));
                if (truth == Ternary.YES) {
                    break;
                }
            }
            return truth;
        }

        /** Picks the alternative that needs the fewest additional scopes. */
        @Override
        public Optional<Set<String>> scopes(AccessSubject subject) {
            Optional<Set<String>> best = Optional.empty();
            long fewest = Long.MAX_VALUE;
            for (AccessCondition item : items) {
                Optional<Set<String>> scopes = item.scopes(subject);
                if (scopes.isPresent()) {
                    long missing = scopes.get().stream()
                            .filter(scope -> !subject.hasScope(scope))
                            .count();
                    if (missing < fewest) {
                        fewest = missing;
                        best = scopes;
                    }
                }
            }
            return best;
        }
    }

    /**
     * Requires a client certificate that matches all configured patterns. Unknown if it is missing or its names are
     * unreadable. The result is cached per certificate.
     */
    final class CertificateAccess implements AccessCondition {
        private static final int MAX_REMEMBERED = 10_000;

        private final @Nullable String san;
        private final @Nullable String subject;
        private final @Nullable String issuer;
        private final Cache<X509Certificate, Ternary> read =
                Caffeine.newBuilder().weakKeys().maximumSize(MAX_REMEMBERED).build();

        CertificateAccess(AccessRule.Certificate rule) {
            san = rule.san().orElse(null);
            subject = rule.subject().map(Unicode::normalize).orElse(null);
            issuer = rule.issuer().map(Unicode::normalize).orElse(null);
        }

        @Override
        public Ternary evaluate(AccessSubject caller) {
            X509Certificate certificate = caller.certificate();
            return certificate == null ? Ternary.UNKNOWN : read.get(certificate, this::compare);
        }

        private Ternary compare(X509Certificate certificate) {
            return name(subject, certificate.getSubjectX500Principal())
                    .and(name(issuer, certificate.getIssuerX500Principal()))
                    .and(alternative(certificate));
        }

        private static Ternary name(@Nullable String pattern, X500Principal name) {
            return Ternary.of(pattern == null || Glob.matches(pattern, Unicode.normalize(name.getName())));
        }

        private Ternary alternative(X509Certificate certificate) {
            if (san == null) {
                return Ternary.YES;
            }
            Optional<List<String>> names = ClientCertificateNames.alternatives(certificate);
            if (names.isEmpty()) {
                return Ternary.UNKNOWN;
            }
            for (String name : names.get()) {
                if (Glob.matches(san, name)) {
                    return Ternary.YES;
                }
            }
            return Ternary.NO;
        }
    }

    /**
     * Requires a claim, by name or nested path, to equal or contain the value. Numbers and booleans compare as text.
     * Unknown if the claim is missing or not a simple value.
     */
    final class ClaimAccess implements AccessCondition {
        private final String name;
        private final String[] path;
        private final String value;

        ClaimAccess(AccessRule.Claim rule) {
            name = rule.name();
            path = rule.name().split("\\.", -1);
            value = Unicode.normalize(rule.value());
        }

        @Override
        public Ternary evaluate(AccessSubject subject) {
            Object claim = subject.claim(name);
            return compare(claim == null && path.length > 1 ? resolvePath(subject) : claim);
        }

        private @Nullable Object resolvePath(AccessSubject subject) {
            Object found = subject.claim(path[0]);
            for (int i = 1; i < path.length; i++) {
                found = found instanceof Map<?, ?> map ? map.get(path[i]) : null;
            }
            return found;
        }

        private Ternary compare(@Nullable Object claim) {
            if (claim instanceof Collection<?> list) {
                Ternary truth = Ternary.NO;
                for (Object item : list) {
                    truth = truth.or(compareItem(item));
                }
                return truth;
            }
            return compareItem(claim);
        }

        private Ternary compareItem(@Nullable Object item) {
            return isValue(item) ? Ternary.of(value.equals(Unicode.normalize(Claims.scalar(item)))) : Ternary.UNKNOWN;
        }

        private static boolean isValue(@Nullable Object claim) {
            return claim instanceof String || claim instanceof Number || claim instanceof Boolean;
        }
    }

    /** Requires an expression to be true. */
    final class ExpressionAccess implements AccessCondition {
        private final Expression expression;

        ExpressionAccess(Expression expression) {
            this.expression = expression;
        }

        @Override
        public boolean names(AccessSubject subject) {
            return evaluate(subject) == Ternary.YES && evaluate(subject.asStranger()) != Ternary.YES;
        }

        @Override
        public Ternary evaluate(AccessSubject subject) {
            Optional<Boolean> holds = expression.evaluate(subject);
            return holds.isPresent() ? Ternary.of(holds.get()) : Ternary.UNKNOWN;
        }
    }

    /** Requires one of the methods. GET also permits HEAD, as in routes (RFC 9110 §9.3.2). */
    final class MethodAccess implements AccessCondition {
        private final String[] methods;

        MethodAccess(AccessRule.Method rule) {
            List<String> names = new ArrayList<>(rule.names());
            if (names.contains("GET")) {
                names.add("HEAD");
            }
            methods = names.toArray(String[]::new);
        }

        @Override
        public Ternary evaluate(AccessSubject subject) {
            String method = subject.method();
            for (String one : methods) {
                if (one.equals(method)) {
                    return Ternary.YES;
                }
            }
            return Ternary.NO;
        }
    }

    /** Requires a scope. */
    final class ScopeAccess implements AccessCondition {
        private final String scope;
        private final Optional<Set<String>> itself;

        ScopeAccess(String scope) {
            this.scope = scope;
            this.itself = Optional.of(Set.of(scope));
        }

        @Override
        public boolean names(AccessSubject subject) {
            return evaluate(subject) == Ternary.YES;
        }

        @Override
        public Ternary evaluate(AccessSubject subject) {
            return subject.isKnown() ? Ternary.of(subject.hasScope(scope)) : Ternary.UNKNOWN;
        }

        @Override
        public Optional<Set<String>> scopes(AccessSubject subject) {
            return itself;
        }
    }
}
