package io.weir.policy.graphql;

import graphql.language.Argument;
import graphql.language.ArrayValue;
import graphql.language.Definition;
import graphql.language.Document;
import graphql.language.Field;
import graphql.language.FragmentDefinition;
import graphql.language.FragmentSpread;
import graphql.language.InlineFragment;
import graphql.language.IntValue;
import graphql.language.ObjectField;
import graphql.language.ObjectValue;
import graphql.language.OperationDefinition;
import graphql.language.SelectionSet;
import graphql.language.SourceLocation;
import graphql.language.Value;
import graphql.language.VariableDefinition;
import graphql.language.VariableReference;
import graphql.parser.InvalidSyntaxException;
import graphql.parser.Parser;
import graphql.parser.ParserEnvironment;
import graphql.parser.ParserOptions;
import graphql.parser.exceptions.ParseCancelledException;
import graphql.parser.exceptions.ParseCancelledTooDeepException;
import graphql.parser.exceptions.ParseCancelledTooManyCharsException;
import io.weir.policy.graphql.GraphqlProblems.GraphqlRejection;
import io.weir.policy.graphql.decide.GraphqlOperation;
import io.weir.policy.graphql.decide.GraphqlOperation.CircularFragmentsException;
import io.weir.policy.graphql.decide.GraphqlSelection;
import io.weir.policy.graphql.decide.GraphqlSelection.Fragment;
import io.weir.policy.graphql.decide.GraphqlSelection.ItemCount;
import io.weir.policy.graphql.decide.GraphqlSelection.ItemCount.Variable;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Parses queries (GraphQL, October 2021, §2). Takes up to milliseconds, so it runs on a worker. Thread-safe. */
final class QueryReader {
    /** Limits nesting, which determines the stack depth of the parser and of this class. */
    private static final int MAX_RULE_DEPTH = 500;

    /** Also bounds the stack, because fragment references are followed recursively. */
    private static final int MAX_FRAGMENTS = 500;

    private final ParserOptions options;
    private final FieldCosts costs;

    QueryReader(int maxTokens, FieldCosts costs) {
        this.costs = costs;
        this.options = ParserOptions.newParserOptions()
                .captureIgnoredChars(false)
                .captureLineComments(false)
                .captureSourceLocation(false)
                .readerTrackData(false)
                .redactTokenParserErrorMessages(true)
                .maxTokens(maxTokens)
                .maxWhitespaceTokens(200_000)
                .maxRuleDepth(MAX_RULE_DEPTH)
                .build();
    }

    ParsedQuery read(String text) throws GraphqlRejection {
        return new QueryBuilder().read(parse(text));
    }

    private Document parse(String text) throws GraphqlRejection {
        try {
            return new Parser()
                    .parseDocument(ParserEnvironment.newParserEnvironment()
                            .document(text)
                            .parserOptions(options)
                            .locale(Locale.ROOT)
                            .build());
        } catch (ParseCancelledException
                | ParseCancelledTooDeepException
                | ParseCancelledTooManyCharsException tooLarge) {
            throw limits("The query is too long or nested too deeply");
        } catch (InvalidSyntaxException e) {
            SourceLocation at = e.getLocation();
            throw syntax(at == null ? "The query is invalid" : "Line " + at.getLine() + ", column " + at.getColumn());
        }
    }

    private static GraphqlRejection syntax(String why) {
        return new GraphqlRejection(GraphqlProblems.because(GraphqlProblems.SYNTAX, why));
    }

    private static GraphqlRejection limits(String why) {
        return new GraphqlRejection(GraphqlProblems.because(GraphqlProblems.LIMITS, why));
    }

    /** The state for one query. */
    private final class QueryBuilder {
        private final Map<String, Fragment> fragments = new HashMap<>();
        private final Map<String, GraphqlSelection> selections = new HashMap<>();

        ParsedQuery read(Document document) throws GraphqlRejection {
            List<OperationDefinition> definitions = new ArrayList<>();
            Map<String, FragmentDefinition> named = new HashMap<>();
            for (Definition<?> definition : document.getDefinitions()) {
                if (definition instanceof OperationDefinition operation) {
                    definitions.add(operation);
                } else if (!(definition instanceof FragmentDefinition fragment)) {
                    throw syntax("The query has a definition that is neither an operation nor a fragment");
                } else if (named.put(fragment.getName(), fragment) != null) {
                    throw syntax("A fragment appears twice");
                }
            }
            if (named.size() > MAX_FRAGMENTS) {
                throw limits("The query has more than " + MAX_FRAGMENTS + " fragments");
            }
            declare(named);
            return operations(definitions);
        }

        /** All fragments must be declared before any is resolved. */
        private void declare(Map<String, FragmentDefinition> named) throws GraphqlRejection {
            for (String name : named.keySet()) {
                fragments.put(name, new Fragment(() -> selections.getOrDefault(name, GraphqlSelection.NOTHING)));
            }
            for (FragmentDefinition fragment : named.values()) {
                selections.put(fragment.getName(), selection(fragment.getSelectionSet()));
            }
        }

        private ParsedQuery operations(List<OperationDefinition> definitions) throws GraphqlRejection {
            Map<String, GraphqlOperation> operations = new HashMap<>();
            for (OperationDefinition definition : definitions) {
                String name = definition.getName() == null ? "" : definition.getName();
                if (operations.put(name, operation(name, definition)) != null) {
                    throw syntax("Two operations have the same name");
                }
            }
            if (operations.isEmpty() || operations.size() > 1 && operations.containsKey("")) {
                throw syntax(
                        operations.isEmpty() ? "The query has no operation" : "One of several operations has no name");
            }
            return new ParsedQuery(operations);
        }

        private GraphqlOperation operation(String name, OperationDefinition definition) throws GraphqlRejection {
            GraphqlSelection selection = selection(definition.getSelectionSet());
            Map<String, Long> standing = costs.defaultSizes(definition.getVariableDefinitions());
            try {
                return GraphqlOperation.of(name, kind(definition.getOperation()), selection, standing);
            } catch (CircularFragmentsException _) {
                throw syntax("A fragment contains itself");
            }
        }

        private static GraphqlOperation.Kind kind(OperationDefinition.Operation operation) {
            return switch (operation) {
                case QUERY -> GraphqlOperation.Kind.QUERY;
                case MUTATION -> GraphqlOperation.Kind.MUTATION;
                case SUBSCRIPTION -> GraphqlOperation.Kind.SUBSCRIPTION;
            };
        }

        private GraphqlSelection selection(@Nullable SelectionSet set) throws GraphqlRejection {
            if (set == null) {
                return GraphqlSelection.NOTHING;
            }
            List<GraphqlSelection.Field> fields = new ArrayList<>();
            List<Fragment> spread = new ArrayList<>();
            collect(set, fields, spread);
            return new GraphqlSelection(fields, spread);
        }

        private void collect(SelectionSet set, List<GraphqlSelection.Field> fields, List<Fragment> spread)
                throws GraphqlRejection {
            for (graphql.language.Selection<?> one : set.getSelections()) {
                switch (one) {
                    case graphql.language.Field field ->
                        fields.add(costs.field(field, selection(field.getSelectionSet())));
                    case InlineFragment inline -> collect(inline.getSelectionSet(), fields, spread);
                    case FragmentSpread named -> spread.add(fragment(named.getName()));
                    case null, default -> {}
                }
            }
        }

        private Fragment fragment(String name) throws GraphqlRejection {
            Fragment fragment = fragments.get(name);
            if (fragment == null) {
                throw syntax("The query spreads an undefined fragment");
            }
            return fragment;
        }
    }

    /** A parsed query: its operations by name. Immutable. */
    record ParsedQuery(Map<String, GraphqlOperation> operations) {
        ParsedQuery {
            operations = Map.copyOf(operations);
        }

        /** The operation that a request selects. */
        GraphqlOperation operation(@Nullable String name) throws GraphqlRejection {
            if (name == null || name.isEmpty()) {
                if (operations.size() != 1) {
                    throw GraphqlRejection.request("operationName is required when the query has several operations");
                }
                return operations.values().iterator().next();
            }
            GraphqlOperation named = operations.get(name);
            if (named == null) {
                throw GraphqlRejection.request("The query has no operation that matches operationName");
            }
            return named;
        }
    }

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

        GraphqlSelection.Field field(Field field, GraphqlSelection within) {
            String name = field.getName();
            long usual = name.equals("__typename") ? 0 : 1;
            Integer said = own.get(name);
            return new GraphqlSelection.Field(name, said == null ? usual : said, items(field), within);
        }

        private ItemCount items(Field field) {
            if (field.getArguments().isEmpty() || lists.isEmpty()) {
                return ItemCount.ONE;
            }
            Found found = new Found();
            for (Argument argument : field.getArguments()) {
                found.look(argument.getName(), argument.getValue());
            }
            return found.fixed == 1 && found.variables.isEmpty()
                    ? ItemCount.ONE
                    : new ItemCount(found.fixed, found.variables);
        }

        /** The list sizes implied by variable defaults, by name. */
        Map<String, Long> defaultSizes(List<VariableDefinition> definitions) {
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
}
