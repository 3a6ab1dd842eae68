package io.weir.policy.validate;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.BaseKeywordValidator;
import com.networknt.schema.keyword.FormatKeyword;
import com.networknt.schema.keyword.Keyword;
import com.networknt.schema.keyword.KeywordType;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Replaces the library's equality keywords with ones based on {@link JsonOrder}: the originals use hash codes, which
 * clients can make collide, and treat nested 1 and 1.0 as different. Also replaces {@code format} with {@link
 * ValueFormat}, to avoid the JDK's backtracking regular expressions.
 */
final class OwnKeywords {
    private OwnKeywords() {}

    /** The library accepts {@code format} only from a subclass of its own keyword. */
    static final class FormatRule extends FormatKeyword {
        FormatRule(Map<String, com.networknt.schema.format.Format> formats) {
            super(formats);
        }

        @Override
        public KeywordValidator newValidator(
                SchemaLocation location, JsonNode node, Schema parent, SchemaContext context) {
            return new Format(location, node, parent, context);
        }
    }

    static Keyword uniqueItems() {
        return new Named(KeywordType.UNIQUE_ITEMS, UniqueItems::new);
    }

    static Keyword oneOf(KeywordType constOrEnum) {
        return new Named(
                constOrEnum,
                (location, node, parent, context) -> new OneOf(constOrEnum, location, node, parent, context));
    }

    private interface Maker {
        KeywordValidator make(SchemaLocation location, JsonNode node, Schema parent, SchemaContext context);
    }

    private record Named(KeywordType type, Maker maker) implements Keyword {
        @Override
        public String getValue() {
            return type.getValue();
        }

        @Override
        public KeywordValidator newValidator(
                SchemaLocation location, JsonNode node, Schema parent, SchemaContext context) {
            return maker.make(location, node, parent, context);
        }
    }

    private static final class Format extends BaseKeywordValidator {
        private final String format;

        Format(SchemaLocation location, JsonNode node, Schema parent, SchemaContext context) {
            super(KeywordType.FORMAT, node, location, parent, context);
            format = node.asText();
        }

        @Override
        public void validate(ExecutionContext execution, JsonNode node, JsonNode root, NodePath location) {
            if (!ValueFormat.holds(format, node)) {
                execution.addError(error().instanceNode(node)
                        .instanceLocation(location)
                        .evaluationPath(execution.getEvaluationPath())
                        .build());
            }
        }
    }

    private static final class UniqueItems extends BaseKeywordValidator {
        private final boolean unique;

        UniqueItems(SchemaLocation location, JsonNode node, Schema parent, SchemaContext context) {
            super(KeywordType.UNIQUE_ITEMS, node, location, parent, context);
            unique = node.asBoolean();
        }

        @Override
        public void validate(ExecutionContext execution, JsonNode node, JsonNode root, NodePath location) {
            if (!unique || !node.isArray()) {
                return;
            }
            TreeSet<JsonNode> seen = new TreeSet<>(JsonOrder.INSTANCE);
            for (JsonNode item : node) {
                if (!seen.add(item)) {
                    execution.addError(error().instanceNode(node)
                            .instanceLocation(location)
                            .evaluationPath(execution.getEvaluationPath())
                            .build());
                    return;
                }
            }
        }
    }

    private static final class OneOf extends BaseKeywordValidator {
        private final TreeSet<JsonNode> values = new TreeSet<>(JsonOrder.INSTANCE);

        OneOf(KeywordType type, SchemaLocation location, JsonNode node, Schema parent, SchemaContext context) {
            super(type, node, location, parent, context);
            if (type == KeywordType.CONST) {
                values.add(node);
            } else {
                node.forEach(values::add);
            }
        }

        @Override
        public void validate(ExecutionContext execution, JsonNode node, JsonNode root, NodePath location) {
            if (!values.contains(node)) {
                execution.addError(error().instanceNode(node)
                        .instanceLocation(location)
                        .evaluationPath(execution.getEvaluationPath())
                        .build());
            }
        }
    }

    /** A total order consistent with JSON Schema equality (2020-12 §4.2.2). Each comparison costs one step. */
    enum JsonOrder implements Comparator<JsonNode> {
        INSTANCE;

        @Override
        public int compare(JsonNode one, JsonNode other) {
            Steps.spendOnThread(1);
            int kinds = one.getNodeType().compareTo(other.getNodeType());
            if (kinds != 0) {
                return kinds;
            }
            return switch (one.getNodeType()) {
                case NUMBER -> one.decimalValue().compareTo(other.decimalValue());
                case STRING -> one.textValue().compareTo(other.textValue());
                case BOOLEAN -> Boolean.compare(one.booleanValue(), other.booleanValue());
                case ARRAY -> arrays(one, other);
                case OBJECT -> objects(one, other);
                default -> 0;
            };
        }

        private int arrays(JsonNode one, JsonNode other) {
            int sizes = Integer.compare(one.size(), other.size());
            for (int i = 0; i < one.size() && sizes == 0; i++) {
                sizes = compare(one.get(i), other.get(i));
            }
            return sizes;
        }

        private int objects(JsonNode one, JsonNode other) {
            int order = Integer.compare(one.size(), other.size());
            if (order != 0) {
                return order;
            }
            List<String> names = names(one);
            List<String> others = names(other);
            for (int i = 0; i < names.size() && order == 0; i++) {
                order = names.get(i).compareTo(others.get(i));
            }
            for (int i = 0; i < names.size() && order == 0; i++) {
                order = compare(one.get(names.get(i)), other.get(names.get(i)));
            }
            return order;
        }

        private static List<String> names(JsonNode object) {
            List<String> names = new ArrayList<>(object.size());
            for (Iterator<String> all = object.fieldNames(); all.hasNext(); ) {
                names.add(all.next());
            }
            Collections.sort(names);
            return names;
        }
    }
}
