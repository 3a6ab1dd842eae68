package io.weir.policy.transform.projection;

import com.dashjoin.jsonata.Functions;
import com.dashjoin.jsonata.Jsonata.JFunction;
import io.weir.policy.transform.projection.Projection.JsonataValues;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Replacements for JSONata functions that must keep numbers exact. The library converts every numeric result to a
 * double, even one that was only selected, and mishandles integers beyond 64 bits. Pure.
 */
final class ExactNumbers {
    /** Bounded as in bodies, because a few characters could denote a billion digits. */
    private static final Pattern NUMBER =
            Pattern.compile("-?(?:0|[1-9][0-9]{0,99})(?:\\.[0-9]{1,99})?(?:[eE][+-]?[0-9]{1,3})?");

    private static final long MAX_EXACT = 1L << 53;
    private static final int MAX_SCALE = 2_000;

    /** A function in place of the library's. */
    interface Function {
        /** @param arguments already checked against the library's signature; trailing ones may be missing */
        @Nullable
        Object call(Object input, List<?> arguments, JFunction library) throws Throwable;
    }

    static final Map<String, Function> ALL = Map.ofEntries(
            Map.entry("max", (_, all, _) -> extreme(list(all), ExactNumbers::compare)),
            Map.entry("min", (_, all, _) -> extreme(list(all), (a, b) -> compare(b, a))),
            Map.entry("number", ExactNumbers::number),
            Map.entry(
                    "abs",
                    (input, all, library) -> isLong(all) ? value(exact(all).abs()) : library.call(input, all)),
            Map.entry(
                    "floor",
                    (input, all, library) ->
                            isLong(all) ? rounded(exact(all), 0, RoundingMode.FLOOR) : library.call(input, all)),
            Map.entry(
                    "ceil",
                    (input, all, library) ->
                            isLong(all) ? rounded(exact(all), 0, RoundingMode.CEILING) : library.call(input, all)),
            Map.entry("round", ExactNumbers::round),
            Map.entry("formatBase", ExactNumbers::inBase),
            Map.entry("formatInteger", ExactNumbers::inWords),
            Map.entry("clone", (_, all, _) -> copy(argument(all, 0))),
            Map.entry("single", (_, all, _) -> Functions.single(list(all), argument(all, 1))),
            Map.entry("reduce", (_, all, _) -> Functions.foldLeft(list(all), argument(all, 1), argument(all, 2))),
            Map.entry("sort", (_, all, _) -> sorted(list(all), argument(all, 1))),
            Map.entry("distinct", (_, all, _) -> Functions.distinct(argument(all, 0))),
            Map.entry("append", (_, all, _) -> Functions.append(argument(all, 0), argument(all, 1))),
            Map.entry("spread", (_, all, _) -> Functions.spread(argument(all, 0))),
            Map.entry("lookup", (_, all, _) -> Functions.lookup(argument(all, 0), (String) argument(all, 1))));

    private ExactNumbers() {}

    private static @Nullable Object argument(List<?> arguments, int at) {
        return at < arguments.size() ? arguments.get(at) : null;
    }

    private static @Nullable List<?> list(List<?> arguments) {
        Object first = argument(arguments, 0);
        return first == null || first instanceof List<?> ? (List<?>) first : new ArrayList<>(List.of(first));
    }

    private static BigDecimal exact(Number number) {
        return number instanceof BigDecimal decimal ? decimal : new BigDecimal(number.toString());
    }

    private static BigDecimal exact(List<?> arguments) {
        return exact((Number) arguments.getFirst());
    }

    private static int compare(Number one, Number other) {
        return exact(one).compareTo(exact(other));
    }

    /** Whether the first argument may lose digits as a double. */
    private static boolean isLong(List<?> arguments) {
        Object first = argument(arguments, 0);
        return first instanceof BigDecimal || first instanceof Long whole && (whole > MAX_EXACT || whole < -MAX_EXACT);
    }

    /** Returns integers in the class that the library uses for them. */
    private static Object value(BigDecimal exact) {
        int digits = exact.precision() - exact.scale();
        if (digits > 18 || exact.stripTrailingZeros().scale() > 0) {
            return JsonataValues.number(exact);
        }
        return digits < 10 ? (Object) exact.intValueExact() : exact.longValueExact();
    }

    private static @Nullable Object copy(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            Map<Object, @Nullable Object> copy = new LinkedHashMap<>();
            map.forEach((name, member) -> copy.put(name, copy(member)));
            return copy;
        }
        return value instanceof List<?> list
                ? new ArrayList<>(list.stream().map(ExactNumbers::copy).toList())
                : value;
    }

    private static @Nullable Object extreme(@Nullable List<?> numbers, Comparator<Number> order) {
        Number max = null;
        for (Object number : numbers == null ? List.of() : numbers) {
            if (max == null || order.compare((Number) number, max) > 0) {
                max = (Number) number;
            }
        }
        return max;
    }

    private static @Nullable Object number(Object input, List<?> arguments, JFunction library) {
        Object first = argument(arguments, 0);
        if (first instanceof Number) {
            return first;
        }
        return first instanceof String text && NUMBER.matcher(text).matches()
                ? value(new BigDecimal(text))
                : library.call(input, arguments);
    }

    private static Object rounded(BigDecimal exact, int digits, RoundingMode mode) {
        return value(digits >= exact.scale() ? exact : exact.setScale(digits, mode));
    }

    private static @Nullable Object round(Object input, List<?> arguments, JFunction library) {
        int digits = argument(arguments, 1) instanceof Number number ? number.intValue() : 0;
        return isLong(arguments) && digits < MAX_SCALE && digits > -MAX_SCALE
                ? rounded(exact(arguments), digits, RoundingMode.HALF_EVEN)
                : library.call(input, arguments);
    }

    private static @Nullable Object inBase(Object input, List<?> arguments, JFunction library) {
        int base = argument(arguments, 1) instanceof Number number ? number.intValue() : 10;
        return isLong(arguments) && base >= Character.MIN_RADIX && base <= Character.MAX_RADIX
                ? exact(arguments)
                        .setScale(0, RoundingMode.HALF_EVEN)
                        .toBigInteger()
                        .toString(base)
                : library.call(input, arguments);
    }

    private static @Nullable Object inWords(Object input, List<?> arguments, JFunction library) {
        if (argument(arguments, 0) instanceof BigDecimal exact) {
            exact.setScale(0, RoundingMode.DOWN).longValueExact(); // the library would truncate it to 64 bits
        }
        return library.call(input, arguments);
    }

    /** The library cannot compare numbers of different classes. */
    private static @Nullable Object sorted(@Nullable List<?> items, @Nullable Object comparator) {
        if (items == null || comparator != null || !items.stream().allMatch(Number.class::isInstance)) {
            return Functions.sort(items, comparator);
        }
        List<Number> numbers = new ArrayList<>(items.size());
        items.forEach(item -> numbers.add((Number) item));
        numbers.sort(ExactNumbers::compare);
        return numbers;
    }
}
