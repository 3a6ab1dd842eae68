package io.weir.config.access;

import io.weir.config.access.Condition.Kind;
import io.weir.config.access.Condition.Value;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** One way into a route: all of its conditions admit a request. The first credential among them identifies the caller. */
public final class Grant {
    static final Grant ANYONE = new Grant(Set.of(), Set.of());

    private final Set<Condition> conditions;
    private final Set<String> rules;

    private Grant(Set<Condition> conditions, Set<String> rules) {
        this.conditions = conditions;
        this.rules = rules;
    }

    static Grant of(Condition... conditions) {
        return new Grant(new LinkedHashSet<>(List.of(conditions)), Set.of());
    }

    Set<Condition> conditions() {
        return conditions;
    }

    /** The names of the policies that its conditions come from. */
    public List<String> rules() {
        return List.copyOf(rules);
    }

    Grant by(String rule) {
        return new Grant(conditions, union(rules, List.of(rule)));
    }

    private static <T> Set<T> union(Set<T> some, Collection<T> more) {
        Set<T> all = new LinkedHashSet<>(some);
        all.addAll(more);
        return all;
    }

    /** With the same rules. */
    Grant with(Collection<Condition> others) {
        return new Grant(new LinkedHashSet<>(others), rules);
    }

    boolean requires(Kind kind) {
        return conditions.stream().anyMatch(condition -> condition.requires(kind));
    }

    public boolean needsCredential() {
        return requires(Kind.CREDENTIAL);
    }

    /** The one that identifies the caller first. */
    List<Login> logins() {
        return conditions.stream()
                .filter(condition -> condition.requires(Kind.CREDENTIAL))
                .map(condition -> (Login) condition.values().iterator().next().terms())
                .toList();
    }

    /** Empty if no request meets both. */
    Optional<Grant> and(Grant other) {
        Optional<Grant> both = Optional.of(new Grant(conditions, union(rules, other.rules)));
        for (Condition condition : other.conditions) {
            both = both.flatMap(grant -> grant.and(condition));
        }
        return both;
    }

    Optional<Grant> and(Condition added) {
        List<Condition> all = new ArrayList<>(conditions);
        Condition next = added;
        for (int i = 0; i < all.size(); i++) {
            Condition known = all.get(i);
            if (known.kind() != next.kind()) {
                continue;
            }
            if (known.negated() && next.negated()) {
                next = new Condition(next.kind(), union(known.values(), next.values()), true);
                all.remove(i--);
            } else if (next.negated() || !known.negated() && known.kind().isSingle()) {
                all.set(i, narrowed(known, next));
            } else if (known.negated()) {
                next = narrowed(next, known);
            }
        }
        if (next.values().isEmpty()
                || all.stream().anyMatch(condition -> condition.values().isEmpty())) {
            return Optional.empty();
        }
        if (!with(all).implies(next)) {
            all.add(next);
        }
        return Optional.of(with(all));
    }

    /** The values of {@code wanted} that {@code other} leaves. */
    private static Condition narrowed(Condition wanted, Condition other) {
        List<Value> left = wanted.values().stream()
                .filter(value -> other.covers(value) != other.negated())
                .toList();
        return Condition.ofValues(wanted.kind(), left);
    }

    private boolean implies(Condition other) {
        return conditions.stream().anyMatch(condition -> condition.implies(other));
    }

    /** What it admits and none of {@code others} does; empty if that is nothing. In doubt, the result is wider than that. */
    @SuppressWarnings("DistinctVarargsChecker")
    Optional<Grant> without(List<Grant> others) {
        if (others.stream().anyMatch(other -> other.conditions.stream().allMatch(this::implies))) {
            return Optional.empty();
        }
        Optional<Grant> rest = Optional.of(this);
        // What one removes can make an earlier one apply.
        for (Grant other : Stream.concat(others.stream(), others.stream()).toList()) {
            rest = rest.flatMap(grant -> grant.without(other));
        }
        return rest;
    }

    private Optional<Grant> without(Grant other) {
        List<Condition> open = other.conditions.stream()
                .filter(condition -> !implies(condition))
                .toList();
        if (open.isEmpty()) {
            return Optional.empty();
        }
        Condition missing = open.getFirst();
        boolean disjoint = open.size() == 1 && and(missing).isEmpty();
        // Two provisos may differ only in terms that are never shown.
        boolean readsAlike = missing.kind() == Kind.PROVISO
                && conditions.stream().anyMatch(own -> own.texts().equals(missing.texts()));
        return open.size() > 1
                        || disjoint
                        || readsAlike
                        || missing.kind().canBeUnknown()
                        || missing.kind() == Kind.CREDENTIAL
                ? Optional.of(this)
                : and(missing.not());
    }

    /** As it is where nobody has signed up, or can. */
    Optional<Grant> withoutCustomers() {
        return requires(Kind.CUSTOMER)
                ? Optional.empty()
                : Optional.of(with(conditions.stream()
                        .filter(condition -> condition.kind() != Kind.CUSTOMER)
                        .toList()));
    }

    /** Whether it depends on an address, an expression or another server. */
    public boolean isConditional() {
        return !Collections.disjoint(kinds(), Set.of(Kind.ADDRESS, Kind.EXPRESSION, Kind.PROVISO));
    }

    /** Of what is left for a {@link Caller}: whether it asks for nothing but a credential, a method and a listener. */
    public boolean isCertain() {
        return Set.of(Kind.CREDENTIAL, Kind.AUDIENCE, Kind.METHOD, Kind.LISTENER)
                        .containsAll(kinds())
                && logins().size() <= 1;
    }

    private List<Kind> kinds() {
        return conditions.stream().map(Condition::kind).toList();
    }

    /** Such as {@code callers in the group gold, with an API key, for GET}. */
    public String who() {
        return GrantText.who(this);
    }

    /** Of what is left for a {@link Caller}, such as {@code with an API key, for GET}. */
    public String how() {
        return GrantText.how(this);
    }
}
