package io.weir.config.adapt;

import io.weir.config.adapt.AdaptationChain.AdaptationException;
import io.weir.config.adapt.AdaptedMessage.VersionOperation;
import io.weir.config.adapt.AdaptedPath.PathRule;
import io.weir.config.adapt.CompiledRule.ParameterPlace;
import io.weir.config.model.AdaptationRule;
import io.weir.config.model.AdaptationRule.ValuePlace;
import io.weir.config.model.AdaptationRule.When;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Compiles the validated adaptation rules of the configuration. */
final class RuleCompiler {
    private RuleCompiler() {}

    /** Compiles all rules except path rules, in order. */
    static List<GuardedRule> rules(List<AdaptationRule> rules) {
        List<GuardedRule> compiled = new ArrayList<>();
        List<ValuePlace> used = new ArrayList<>();
        for (AdaptationRule conditional : rules) {
            AdaptationRule rule = conditional.action();
            RuleCondition when = RuleCondition.of(conditional.when(), puts(rule));
            boolean reads = RulePlaces.of(rule).stream().anyMatch(ValuePlace::inBody);
            if (rule instanceof AdaptationRule.Drop drop) {
                drop.places().forEach(place -> compiled.add(new GuardedRule(when, place.inBody(), drop(place, used))));
            } else if (!(rule instanceof AdaptationRule.Path)) {
                compiled.add(new GuardedRule(when, reads, rule(rule)));
            }
            used.addAll(RulePlaces.used(rule));
        }
        return List.copyOf(compiled);
    }

    /** Whether the rule inserts its own value into the body, which must not happen to partial updates. */
    private static boolean puts(AdaptationRule rule) {
        return rule instanceof AdaptationRule.Default by && by.at().inBody()
                || rule instanceof AdaptationRule.SetValue set && set.at().inBody()
                || rule instanceof AdaptationRule.Compute compute
                        && compute.at().inBody()
                        && RulePlaces.read(compute.template()).isEmpty();
    }

    static List<AdaptedPath.Choice> paths(List<AdaptationRule> rules) {
        List<AdaptedPath.Choice> choices = new ArrayList<>();
        for (AdaptationRule rule : rules) {
            if (rule.action() instanceof AdaptationRule.Path path) {
                choices.add(new AdaptedPath.Choice(
                        RuleCondition.of(rule.when(), false), new PathRule(path.from(), path.to())));
            }
        }
        return List.copyOf(choices);
    }

    private static CompiledRule drop(ValuePlace place, List<ValuePlace> used) {
        if (!place.inBody()) {
            return new CompiledRule.DropParameter(new ParameterPlace(place));
        }
        List<WildcardPointer> within = used.stream()
                .filter(one -> (one.name() + "/").startsWith(place.name() + "/"))
                .distinct()
                .map(one -> WildcardPointer.of(one.name()))
                .toList();
        return new CompiledRule.Drop(WildcardPointer.of(place.name()), within);
    }

    private static CompiledRule rule(AdaptationRule rule) {
        return switch (rule) {
            case AdaptationRule.Move move -> move(move);
            case AdaptationRule.Default by -> put(by.at(), by.json(), true);
            case AdaptationRule.SetValue set -> put(set.at(), set.json(), false);
            case AdaptationRule.Compute compute -> new ComputeRule(compute.at(), compute.template());
            case AdaptationRule.Convert convert ->
                replace(convert.at(), new CompiledRule.Conversion(convert.to(), convert.at()));
            case AdaptationRule.MapValues map -> replace(map.at(), table(map));
            case AdaptationRule.Status status -> new CompiledRule.Statuses(status.statuses());
            case AdaptationRule.Conditional _, AdaptationRule.Drop _, AdaptationRule.Path _ ->
                throw new IllegalStateException("unsupported rule " + rule);
        };
    }

    private static CompiledRule move(AdaptationRule.Move move) {
        boolean stays = move.word() == AdaptationRule.Word.COPY;
        ValuePlace from = move.from();
        ValuePlace to = move.to();
        if (from.inBody()) {
            WildcardPointer pointer = WildcardPointer.of(from.name());
            return to.inBody()
                    ? new CompiledRule.BodyMove(pointer, WildcardPointer.of(to.name()), stays, move.as())
                    : new CompiledRule.BodyToParameter(pointer, new ParameterPlace(to), stays, move.as());
        }
        return to.inBody()
                ? new CompiledRule.ParameterToBody(
                        new ParameterPlace(from), WildcardPointer.of(to.name()), stays, move.as())
                : new CompiledRule.ParameterMove(new ParameterPlace(from), new ParameterPlace(to), stays, move.as());
    }

    private static CompiledRule put(ValuePlace at, String json, boolean onlyWhereNone) {
        JsonNode value = JsonBody.constant(json);
        return at.inBody()
                ? new CompiledRule.Put(WildcardPointer.of(at.name()), value, onlyWhereNone)
                : new CompiledRule.PutParameter(new ParameterPlace(at), value, onlyWhereNone);
    }

    private static CompiledRule replace(ValuePlace at, CompiledRule.Change change) {
        return at.inBody()
                ? new CompiledRule.Replace(WildcardPointer.of(at.name()), change)
                : new CompiledRule.ReplaceParameter(new ParameterPlace(at), change);
    }

    private static CompiledRule.Table table(AdaptationRule.MapValues map) {
        Map<String, JsonNode> values = new LinkedHashMap<>();
        map.values().forEach((text, json) -> values.put(text, JsonBody.constant(json)));
        return new CompiledRule.Table(
                values, map.otherwise().map(JsonBody::constant).orElse(null));
    }

    /**
     * A compiled rule with its condition. Immutable.
     *
     * @param usesBody whether it reads or changes the body
     */
    record GuardedRule(RuleCondition when, boolean usesBody, CompiledRule rule) {
        void apply(AdaptedMessage message, VersionOperation operation) throws AdaptationException {
            if (when.matches(operation)) {
                if (usesBody && !(rule instanceof CompiledRule.ParameterToBody)) {
                    message.checkReadable();
                }
                rule.apply(message);
            }
        }
    }

    /**
     * Selects the requests that a rule applies to. Immutable.
     *
     * @param path null for every path
     * @param wholeOnly excludes partial updates
     */
    record RuleCondition(List<String> methods, @Nullable PathRule path, boolean wholeOnly) {
        static RuleCondition of(When when, boolean wholeUnlessNamed) {
            PathRule path = when.path().map(text -> new PathRule(text, text)).orElse(null);
            return new RuleCondition(
                    when.methods(), path, wholeUnlessNamed && !when.methods().contains("PATCH"));
        }

        boolean matches(VersionOperation operation) {
            return isForMethod(operation) && (path == null || path.matches(operation.path(), new HashMap<>()));
        }

        /** HEAD gets the same headers as GET (RFC 9110 §9.3.2). */
        boolean isForMethod(VersionOperation operation) {
            String method = operation.method();
            return !(wholeOnly && operation.partial())
                    && (methods.isEmpty()
                            || methods.contains(method)
                            || method.equals("HEAD") && methods.contains("GET"));
        }
    }
}
