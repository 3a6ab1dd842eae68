package io.weir.policy.validate;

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
import io.netty.util.NetUtil;
import io.weir.policy.validate.SchemaCompiler.SafePattern;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.IDN;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/**
 * Replaces the library's equality keywords with ones based on {@link JsonOrder}: the originals use hash codes, which
 * clients can make collide, and treat nested 1 and 1.0 as different. Also replaces {@code format} with {@link
 * ValueFormat}, to avoid the JDK's backtracking regular expressions.
 */
final class SafeKeywords {
    private SafeKeywords() {}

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

    /** The library compares integers in 64 bits, and fails with a larger one. */
    static Keyword bound(KeywordType type, IntPredicate order) {
        return new Named(
                type, (location, node, parent, context) -> new Bound(type, order, location, node, parent, context));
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

    private abstract static class Rule extends BaseKeywordValidator {
        Rule(KeywordType type, JsonNode node, SchemaLocation location, Schema parent, SchemaContext context) {
            super(type, node, location, parent, context);
        }

        void reject(ExecutionContext execution, JsonNode node, NodePath location) {
            execution.addError(error().instanceNode(node)
                    .instanceLocation(location)
                    .evaluationPath(execution.getEvaluationPath())
                    .build());
        }
    }

    private static final class Format extends Rule {
        private final String format;

        Format(SchemaLocation location, JsonNode node, Schema parent, SchemaContext context) {
            super(KeywordType.FORMAT, node, location, parent, context);
            format = node.asString("");
        }

        @Override
        public void validate(ExecutionContext execution, JsonNode node, JsonNode root, NodePath location) {
            if (!ValueFormat.matches(format, node)) {
                reject(execution, node, location);
            }
        }
    }

    private static final class Bound extends Rule {
        private final IntPredicate order;

        Bound(
                KeywordType type,
                IntPredicate order,
                SchemaLocation location,
                JsonNode node,
                Schema parent,
                SchemaContext context) {
            super(type, node, location, parent, context);
            this.order = order;
        }

        @Override
        public void validate(ExecutionContext execution, JsonNode node, JsonNode root, NodePath location) {
            if (node.isNumber() && !order.test(node.decimalValue().compareTo(schemaNode.decimalValue()))) {
                reject(execution, node, location);
            }
        }
    }

    private static final class UniqueItems extends Rule {
        private final boolean unique;

        UniqueItems(SchemaLocation location, JsonNode node, Schema parent, SchemaContext context) {
            super(KeywordType.UNIQUE_ITEMS, node, location, parent, context);
            unique = node.asBoolean(false);
        }

        @Override
        public void validate(ExecutionContext execution, JsonNode node, JsonNode root, NodePath location) {
            if (!unique || !node.isArray()) {
                return;
            }
            TreeSet<JsonNode> seen = new TreeSet<>(JsonOrder.INSTANCE);
            for (JsonNode item : node) {
                if (!seen.add(item)) {
                    reject(execution, node, location);
                    return;
                }
            }
        }
    }

    private static final class OneOf extends Rule {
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
                reject(execution, node, location);
            }
        }
    }

    /** A total order consistent with JSON Schema equality (2020-12 §4.2.2). Each comparison costs one step. */
    enum JsonOrder implements Comparator<JsonNode> {
        INSTANCE;

        @Override
        public int compare(JsonNode one, JsonNode other) {
            ValidationBudget.spendOnThread(1);
            int kinds = one.getNodeType().compareTo(other.getNodeType());
            if (kinds != 0) {
                return kinds;
            }
            return switch (one.getNodeType()) {
                case NUMBER -> one.decimalValue().compareTo(other.decimalValue());
                case STRING -> one.stringValue().compareTo(other.stringValue());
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
            List<String> names = new ArrayList<>(object.propertyNames());
            Collections.sort(names);
            return names;
        }
    }

    /** Validates the {@code format} values of JSON Schema (2020-12 §7.3) and OpenAPI, each in linear time. */
    static final class ValueFormat {
        private static final SafePattern DATE = SafePattern.of("^[0-9]{4}-[0-9]{2}-[0-9]{2}$");
        private static final SafePattern TIME = SafePattern.of(
                "^[0-9]{2}:[0-9]{2}:[0-9]{2}(?:\\.[0-9]+)?(?:[zZ]|[+-](?:[01][0-9]|2[0-3]):[0-5][0-9])$");
        private static final SafePattern DURATION = SafePattern.of(
                "^P(?:[0-9]+W|(?:[0-9]+Y)?(?:[0-9]+M)?(?:[0-9]+D)?(?:T(?:[0-9]+H)?(?:[0-9]+M)?(?:[0-9]+(?:\\.[0-9]+)?S)?)?)$");
        private static final SafePattern UUID =
                SafePattern.of("^[0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{12}$");
        private static final SafePattern LABELS = SafePattern.of(
                "^[0-9A-Za-z](?:[0-9A-Za-z-]*[0-9A-Za-z])?(?:\\.[0-9A-Za-z](?:[0-9A-Za-z-]*[0-9A-Za-z])?)*$");
        private static final SafePattern LOCAL_PART = SafePattern.of(
                "^(?:[^\\x00-\\x20\\x7f\"(),:;<>@\\[\\\\\\].]+(?:\\.[^\\x00-\\x20\\x7f\"(),:;<>@\\[\\\\\\].]+)*|\"[^\\x00-\\x1f\\x7f\"\\\\]*\")$");
        private static final SafePattern POINTER = SafePattern.of("^(?:/(?:[^/~]|~[01])*)*$");

        private static final int MAX_HOST_LENGTH = 253;
        private static final int MAX_LABEL_LENGTH = 63;
        private static final int MAX_LOCAL_PART_LENGTH = 64;
        private static final BigInteger[] INT32 = range(31);
        private static final BigInteger[] INT64 = range(63);

        private static final Map<String, Predicate<String>> TEXTS = Map.ofEntries(
                Map.entry("date", ValueFormat::isDate),
                Map.entry("time", ValueFormat::isTime),
                Map.entry("date-time", ValueFormat::isDateTime),
                Map.entry(
                        "duration",
                        text -> DURATION.matches(text)
                                && Character.isLetter(text.charAt(text.length() - 1))
                                && !text.endsWith("T")
                                && text.length() > 2),
                Map.entry("uuid", UUID::matches),
                Map.entry("email", text -> isEmail(text, false)),
                Map.entry("idn-email", text -> isEmail(text, true)),
                Map.entry("hostname", ValueFormat::isHost),
                Map.entry("idn-hostname", ValueFormat::isInternationalHost),
                Map.entry("ipv4", NetUtil::isValidIpV4Address),
                Map.entry(
                        "ipv6",
                        text -> text.indexOf('%') < 0 && text.indexOf('[') < 0 && NetUtil.isValidIpV6Address(text)),
                Map.entry("uri", text -> isAscii(text) && isUri(text, true)),
                Map.entry("uri-reference", text -> isAscii(text) && isUri(text, false)),
                Map.entry("iri", text -> isUri(text, true)),
                Map.entry("iri-reference", text -> isUri(text, false)),
                Map.entry("json-pointer", POINTER::matches),
                Map.entry("byte", ValueFormat::isBase64));

        private static final Map<String, Predicate<BigDecimal>> NUMBERS = Map.of(
                "int32", number -> isWithin(number, INT32),
                "int64", number -> isWithin(number, INT64),
                "float", number -> Float.isFinite(number.floatValue()),
                "double", number -> Double.isFinite(number.doubleValue()));

        private ValueFormat() {}

        /** Unknown formats always pass, as do string formats applied to numbers. */
        static boolean matches(String format, JsonNode value) {
            if (value.isString()) {
                Predicate<String> texts = TEXTS.get(format);
                return texts == null || texts.test(value.stringValue());
            }
            Predicate<BigDecimal> numbers = value.isNumber() ? NUMBERS.get(format) : null;
            return numbers == null || numbers.test(value.decimalValue());
        }

        private static BigInteger[] range(int bits) {
            BigInteger end = BigInteger.ONE.shiftLeft(bits);
            return new BigInteger[] {end.negate(), end.subtract(BigInteger.ONE)};
        }

        private static boolean isWithin(BigDecimal number, BigInteger[] range) {
            return number.compareTo(new BigDecimal(range[0])) >= 0
                    && number.compareTo(new BigDecimal(range[1])) <= 0
                    && (number.scale() <= 0 || number.stripTrailingZeros().scale() <= 0);
        }

        private static boolean isDate(String text) {
            try {
                return DATE.matches(text) && LocalDate.parse(text) != null;
            } catch (DateTimeException _) {
                return false;
            }
        }

        /** RFC 3339, in which a minute may have a leap second. */
        private static boolean isTime(String text) {
            try {
                return TIME.matches(text)
                        && LocalTime.parse(
                                        text.substring(0, 6) + (text.startsWith("60", 6) ? "59" : text.substring(6, 8)))
                                != null;
            } catch (DateTimeException _) {
                return false;
            }
        }

        private static boolean isDateTime(String text) {
            return text.length() > 11
                    && (text.charAt(10) == 'T' || text.charAt(10) == 't')
                    && isDate(text.substring(0, 10))
                    && isTime(text.substring(11));
        }

        private static boolean isEmail(String text, boolean international) {
            int at = text.lastIndexOf('@');
            if (at < 1 || at > MAX_LOCAL_PART_LENGTH || !international && !isAscii(text)) {
                return false;
            }
            String host = text.substring(at + 1);
            boolean address = host.startsWith("[") && host.endsWith("]");
            return LOCAL_PART.matches(text.substring(0, at))
                    && (address || (international ? isInternationalHost(host) : isHost(host)));
        }

        private static boolean isHost(String text) {
            if (text.length() > MAX_HOST_LENGTH || !LABELS.matches(text)) {
                return false;
            }
            int start = 0;
            for (int dot = text.indexOf('.'); dot >= 0; dot = text.indexOf('.', start)) {
                if (dot - start > MAX_LABEL_LENGTH) {
                    return false;
                }
                start = dot + 1;
            }
            return text.length() - start <= MAX_LABEL_LENGTH;
        }

        private static boolean isInternationalHost(String text) {
            try {
                return text.length() <= MAX_HOST_LENGTH && isHost(IDN.toASCII(text));
            } catch (IllegalArgumentException _) {
                return false;
            }
        }

        private static boolean isAscii(String text) {
            return text.chars().allMatch(c -> c < 0x80);
        }

        private static boolean isUri(String text, boolean absolute) {
            try {
                URI uri = new URI(text);
                return uri.isAbsolute() || !absolute;
            } catch (URISyntaxException _) {
                return false;
            }
        }

        private static boolean isBase64(String text) {
            try {
                return text.length() % 4 == 0 && Base64.getDecoder().decode(text) != null;
            } catch (IllegalArgumentException _) {
                return false;
            }
        }
    }
}
