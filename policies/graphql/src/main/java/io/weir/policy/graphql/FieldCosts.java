package io.weir.policy.graphql;

import graphql.language.Argument;
import graphql.language.ArrayValue;
import graphql.language.Field;
import graphql.language.IntValue;
import graphql.language.ObjectField;
import graphql.language.ObjectValue;
import graphql.language.Value;
import graphql.language.VariableDefinition;
import graphql.language.VariableReference;
import io.weir.policy.graphql.decide.Items;
import io.weir.policy.graphql.decide.Items.Variable;
import io.weir.policy.graphql.decide.Selection;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Field costs and list sizes. Immutable.
 *
 * @param own costs by field name; the default is 1
 * @param lists the arguments and input fields that give a list size
 */
record FieldCosts(Map<String, Integer> own, Set<String> lists) {
    private static final BigInteger MAX = BigInteger.valueOf(Long.MAX_VALUE);

    FieldCosts {
        own = Map.copyOf(own);
        lists = Set.copyOf(lists);
    }

    Selection.Field field(Field field, Selection within) {
        String name = field.getName();
        long usual = name.equals("__typename") ? 0 : 1;
        Integer said = own.get(name);
        return new Selection.Field(name, said == null ? usual : said, items(field), within);
    }

    private Items items(Field field) {
        if (field.getArguments().isEmpty() || lists.isEmpty()) {
            return Items.ONE;
        }
        Found found = new Found();
        for (Argument argument : field.getArguments()) {
            found.look(argument.getName(), argument.getValue());
        }
        return found.fixed == 1 && found.variables.isEmpty() ? Items.ONE : new Items(found.fixed, found.variables);
    }

    /** The list sizes implied by variable defaults, by name. */
    Map<String, Long> standing(List<VariableDefinition> definitions) {
        Map<String, Long> standing = new HashMap<>();
        for (VariableDefinition definition : definitions) {
            Found found = new Found();
            Value<?> value = definition.getDefaultValue();
            if (value instanceof IntValue number) {
                found.number(number);
            } else {
                found.within(value);
            }
            standing.put(definition.getName(), found.fixed);
        }
        return standing;
    }

    /** The list size found in one field's arguments. */
    private final class Found {
        private final List<Variable> variables = new ArrayList<>();
        private long fixed = 1;

        void look(String name, @Nullable Value<?> value) {
            boolean says = lists.contains(name);
            if (value instanceof VariableReference reference) {
                variables.add(new Variable(reference.getName(), says));
            } else if (says && value instanceof IntValue number) {
                number(number);
            } else {
                within(value);
            }
        }

        void number(IntValue number) {
            fixed = Math.max(fixed, number.getValue().min(MAX).longValue());
        }

        void within(@Nullable Value<?> value) {
            if (value instanceof ObjectValue object) {
                for (ObjectField member : object.getObjectFields()) {
                    look(member.getName(), member.getValue());
                }
            } else if (value instanceof ArrayValue array) {
                array.getValues().forEach(this::within);
            }
        }
    }
}
