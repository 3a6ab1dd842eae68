package io.weir.config.access;

import io.weir.config.access.Condition.Kind;
import io.weir.config.access.Condition.Value;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Puts grants into words. */
final class GrantText {
    private static final int MAX_VALUES = 10;

    private GrantText() {}

    static String who(Grant grant) {
        Condition subject = sorted(grant)
                .filter(condition -> !condition.negated() && condition.kind().compareTo(Kind.DECLARED) <= 0)
                .findFirst()
                .orElse(null);
        List<Login> logins = grant.logins();
        String name = subject != null
                ? subject(subject)
                : logins.isEmpty() ? "anyone" : logins.getFirst().isOnlyForConsumers() ? "consumers" : "callers";
        List<Condition> rest = sorted(grant)
                .filter(condition -> !condition.equals(subject) && !condition.equals(Condition.DECLARED))
                .sorted(Comparator.comparing(
                        condition -> condition.negated() && condition.kind().compareTo(Kind.DECLARED) <= 0))
                .toList();
        return rest.isEmpty() ? name : name + " " + join(rest.stream());
    }

    static String how(Grant grant) {
        String conditions = join(sorted(grant));
        return grant.needsCredential()
                ? conditions
                : "without a credential" + (conditions.isEmpty() ? "" : ", " + conditions);
    }

    private static Stream<Condition> sorted(Grant grant) {
        return grant.conditions().stream()
                .sorted(Comparator.comparing(Condition::kind).thenComparing(Condition::negated));
    }

    private static String subject(Condition condition) {
        return condition.kind() == Kind.CONSUMER
                ? values(condition)
                : condition.kind() == Kind.CUSTOMER ? "portal customers" : "consumers";
    }

    private static String join(Stream<Condition> conditions) {
        return conditions.map(GrantText::phrase).distinct().collect(Collectors.joining(", "));
    }

    private static String phrase(Condition condition) {
        boolean not = condition.negated();
        String values = values(condition);
        return switch (condition.kind()) {
            case CONSUMER -> (not ? "except " : "named ") + values;
            case CUSTOMER -> not ? "except portal customers" : "as a portal customer";
            case DECLARED -> not ? "except consumers" : "as a consumer";
            case GROUP -> (not ? "outside" : "in") + " the group " + values;
            case PLAN -> (not ? "without" : "with") + " the plan " + values;
            case CREDENTIAL, CERTIFICATE -> (not ? "without " : "with ") + values;
            case AUDIENCE -> (not ? "not for" : "for") + " the audience " + values;
            case SCOPE -> (not ? "without" : "with") + " the scope " + values;
            case CLAIM -> (not ? "without" : "with") + " the claim " + values;
            case METHOD -> (not ? "for other methods than " : "for ") + values;
            case LISTENER -> (not ? "on other listeners than " : "on the listener ") + values;
            case ADDRESS -> (not ? "from outside " : "from ") + values;
            case EXPRESSION, PROVISO -> (not ? "unless " : "if ") + values;
        };
    }

    private static String values(Condition condition) {
        List<String> texts = condition.values().stream()
                .map(Value::text)
                .filter(text -> condition.kind() != Kind.METHOD || !text.equals("HEAD") || !condition.has("GET"))
                .distinct()
                .toList();
        return texts.stream().limit(MAX_VALUES).collect(Collectors.joining(" or "))
                + (texts.size() > MAX_VALUES ? " or " + (texts.size() - MAX_VALUES) + " more" : "");
    }
}
