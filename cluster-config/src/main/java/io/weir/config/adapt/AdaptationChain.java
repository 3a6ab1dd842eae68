package io.weir.config.adapt;

import io.weir.config.adapt.AdaptedMessage.VersionOperation;
import io.weir.config.adapt.RuleCompiler.GuardedRule;
import io.weir.config.model.AdaptationRule;
import io.weir.config.model.AdaptationRule.ValuePlace;
import io.weir.config.model.Api.Adaptation;
import java.io.Serial;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A compiled chain of adaptations, each based on the next one's version. Requests pass from first to last and responses
 * in reverse, on a single JSON tree. Immutable, thread-safe.
 */
public final class AdaptationChain {
    private static final int ERROR = 400;

    /** @param patches whether the request rules address the operations of a JSON Patch */
    private record Step(
            List<AdaptedPath.Choice> paths,
            List<GuardedRule> request,
            boolean patches,
            List<GuardedRule> response,
            List<GuardedRule> errors) {
        List<GuardedRule> responseRules(int status) {
            return status < ERROR ? response : errors;
        }
    }

    private final List<Step> steps;
    private final Set<String> fieldsRead;

    private AdaptationChain(List<Adaptation> adaptations) {
        steps = adaptations.stream().map(AdaptationChain::step).toList();
        fieldsRead = adaptations.stream()
                .flatMap(one -> one.request().stream())
                .flatMap(rule -> RulePlaces.of(rule).stream())
                .filter(place -> place.kind() == ValuePlace.Kind.HEADER)
                .map(place -> place.name().toLowerCase(Locale.ROOT))
                .collect(Collectors.toUnmodifiableSet());
    }

    private static Step step(Adaptation adaptation) {
        return new Step(
                RuleCompiler.paths(adaptation.request()),
                RuleCompiler.rules(adaptation.request()),
                adaptation.request().stream()
                        .flatMap(rule -> RulePlaces.of(rule).stream())
                        .anyMatch(place -> place.name().equals("/*/path")),
                RuleCompiler.rules(adaptation.response()),
                RuleCompiler.rules(Stream.concat(dropsOfErrors(adaptation), adaptation.errors().stream())
                        .toList()));
    }

    /** What a version drops from responses it drops from errors too, unless their rules move or convert that place. */
    private static Stream<AdaptationRule> dropsOfErrors(Adaptation adaptation) {
        Set<ValuePlace> named = adaptation.errors().stream()
                .filter(rule -> !(rule.action() instanceof AdaptationRule.Drop))
                .flatMap(rule -> RulePlaces.of(rule).stream())
                .collect(Collectors.toSet());
        return adaptation.response().stream()
                .filter(rule -> rule.action() instanceof AdaptationRule.Drop)
                .map(rule -> new AdaptationRule.Conditional(
                        rule.when(),
                        new AdaptationRule.Drop(RulePlaces.of(rule).stream()
                                .filter(place -> !named.contains(place))
                                .toList())));
    }

    /** @param adaptations validated, ordered from the client's version to the backend's */
    public static AdaptationChain of(List<Adaptation> adaptations) {
        return new AdaptationChain(adaptations);
    }

    private static boolean reads(List<GuardedRule> rules, VersionOperation operation) {
        for (GuardedRule rule : rules) {
            if (rule.usesBody() && rule.when().matches(operation)) {
                return true;
            }
        }
        return false;
    }

    /** Lower-case names of the request headers that rules read. */
    public Set<String> fieldsRead() {
        return fieldsRead;
    }

    /** Whether a rule may need the request body. The path is ignored for later versions, where it may depend on the body. */
    public boolean readsRequest(VersionOperation operation) {
        if (reads(steps.getFirst().request, operation)) {
            return true;
        }
        for (Step step : steps.subList(1, steps.size())) {
            for (GuardedRule rule : step.request) {
                if (rule.usesBody() && rule.when().isForMethod(operation)) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Whether a rule needs the body of a response with this status. A status rule may turn a success into an error or
     * the reverse.
     *
     * @param operations {@link AdaptedMessage#operations} of the request
     */
    public boolean readsResponse(List<VersionOperation> operations, int status) {
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            VersionOperation operation = operations.get(i);
            boolean reads = steps.size() > 1
                    ? reads(step.response, operation) || reads(step.errors, operation)
                    : reads(step.responseRules(status), operation);
            if (reads) {
                return true;
            }
        }
        return false;
    }

    /** Whether a rule drops a member of the body of a response with this status. */
    public boolean hides(List<VersionOperation> operations, int status) {
        for (int i = 0; i < steps.size(); i++) {
            for (GuardedRule rule : steps.get(i).responseRules(status)) {
                if (rule.rule() instanceof CompiledRule.Drop && rule.when().matches(operations.get(i))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Converts a request from the first version to the last. */
    public void request(AdaptedMessage message) throws AdaptationException {
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            if (i > 0) {
                message.next();
            }
            VersionOperation operation = message.operation();
            if (!step.patches && message.isJsonPatch() && reads(step.request, operation)) {
                throw new AdaptationException(AdaptationException.Cause.JSON_PATCH, "the body is a JSON Patch");
            }
            message.pathText().begin(step.paths, operation);
            for (GuardedRule rule : step.request) {
                rule.apply(message, operation);
            }
            message.pathText().end();
        }
    }

    /** Converts a response from the last version to the first. */
    public void response(AdaptedMessage message) throws AdaptationException {
        for (int i = steps.size() - 1; i >= 0; i--) {
            Step step = steps.get(i);
            for (GuardedRule rule : step.responseRules(message.status())) {
                rule.apply(message, message.operations().get(i));
            }
        }
    }

    /** A message cannot be represented in the other version. Reports the cause and location, never the value. */
    public static final class AdaptationException extends Exception {
        @Serial
        private static final long serialVersionUID = 1L;

        private final Cause cause;

        AdaptationException(String message) {
            this(Cause.VALUE, message);
        }

        AdaptationException(Cause cause, String message) {
            super(message, null, false, false);
            this.cause = cause;
        }

        /** Whether the content or the format of the message is at fault. */
        public enum Cause {
            VALUE,
            /** Rules need the body, but it is not JSON. */
            MEDIA_TYPE,
            /** The body is a JSON Patch (RFC 6902), whose paths refer to the client's version. */
            JSON_PATCH
        }

        public Cause cause() {
            return cause;
        }

        /** A clause to embed in an error message. */
        public String reason() {
            return String.valueOf(getMessage());
        }
    }
}
