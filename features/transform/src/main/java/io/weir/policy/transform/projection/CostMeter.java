package io.weir.policy.transform.projection;

import com.dashjoin.jsonata.Jsonata;
import com.dashjoin.jsonata.Jsonata.JFunction;
import com.dashjoin.jsonata.Jsonata.JFunctionCallable;
import com.dashjoin.jsonata.Parser;
import io.weir.policy.transform.projection.Projection.ProjectionException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Measures the cost of one evaluation and aborts it at the limit. Each evaluated subexpression is a step, plus more for
 * long operands or results. Each value is weighed by its serialized size, so that neither strings nor lists with shared
 * references grow beyond the budget's weight. Superlinear library functions are metered individually. The
 * timeout is only a backstop; the other limits are deterministic.
 */
final class CostMeter {
    /** Characters that are copied or compared in the time of a step. */
    private static final long CHARS_PER_STEP = 64;

    private record Weighed(int size, long weight) {}

    private final IdentityHashMap<Object, Weighed> weighed = new IdentityHashMap<>();
    /** The operand weight so far of each subexpression being evaluated. */
    private final long[] operands;

    private int depth;

    private final ExactCopies copies = new ExactCopies();
    private final long end;
    private final long maxWeight;
    private long left;
    private boolean usedUp;

    CostMeter(Projection.Budget budget) {
        end = System.nanoTime() + budget.time().toNanos();
        left = budget.steps();
        maxWeight = budget.weight();
        operands = new long[budget.depth() + 1];
    }

    /** Propagates through the library, which may replace it with another exception. */
    private static final class BudgetExhausted extends RuntimeException {
        private static final long serialVersionUID = 1L;

        BudgetExhausted() {
            super("", null, false, false);
        }
    }

    /** The metered functions that an expression can call. Binding one takes long, and only its name leads to it. */
    static List<String> functionsIn(String expression) {
        return MeteredFunctions.ALL.keySet().stream()
                .filter(name -> expression.contains("$" + name))
                .toList();
    }

    /** @param functions from {@link #functionsIn} */
    void watch(Jsonata.Frame frame, List<String> functions) {
        frame.setEvaluateEntryCallback((_, input, _) -> {
            copies.enter(input);
            begin();
        });
        frame.setEvaluateExitCallback((part, _, _, result) -> {
            if (result instanceof Jsonata.JFunction made) {
                copies.watch(made);
            }
            end(part, result);
        });
        functions.forEach(name -> MeteredFunctions.bind(frame, name, this));
    }

    /** Whether the meter aborted the evaluation. */
    boolean isExhausted() {
        return usedUp;
    }

    private void begin() {
        charge(1);
        if (depth + 1 == operands.length) {
            throw usedUp();
        }
        operands[++depth] = 0;
    }

    private void end(Parser.Symbol part, @Nullable Object result) {
        long mine = operands[depth--];
        long weight = weight(result);
        if (mine > CHARS_PER_STEP && isOperator(part)) {
            charge(mine / CHARS_PER_STEP); // it may have compared or joined them
        }
        charge(shallow(result) / CHARS_PER_STEP);
        operands[depth] += weight;
    }

    /** A path has the same class as an operator but no value; it only navigates its input. */
    private static boolean isOperator(Parser.Symbol part) {
        return part.getClass() != Parser.Symbol.class && !part.toString().endsWith("value=null");
    }

    void charge(long steps) {
        long before = left;
        left -= steps;
        if (left < 0 || before >> 8 != left >> 8 && System.nanoTime() - end > 0) {
            throw usedUp();
        }
    }

    void chargeFor(long characters) {
        if (characters > maxWeight * CHARS_PER_STEP) {
            throw usedUp();
        }
        charge(characters / CHARS_PER_STEP);
    }

    /** Checks the size limit before a value is created. */
    void checkSize(long characters) {
        if (characters < 0 || characters > maxWeight) {
            throw usedUp();
        }
    }

    private RuntimeException usedUp() {
        usedUp = true;
        return new BudgetExhausted();
    }

    /** Checks the size of the final result. */
    void result(@Nullable Object result, long max) throws ProjectionException {
        if (usedUp) {
            throw usedUp(); // the library has swallowed it
        }
        if (weight(result) > max) {
            throw new ProjectionException(ProjectionException.Kind.TOO_LARGE);
        }
    }

    static long shallow(@Nullable Object value) {
        if (value instanceof Number) {
            return 1; // first, because a test for an interface is slow if it fails
        }
        return value instanceof String text
                ? text.length()
                : value instanceof HashMap<?, ?> members
                        ? members.size()
                        : value instanceof List<?> list ? list.size() : value instanceof Map<?, ?> map ? map.size() : 1;
    }

    /** The serialized size in characters. */
    long weight(@Nullable Object value) {
        if (value instanceof String text) {
            checkSize(text.length());
            return text.length() + 2L;
        }
        if (value instanceof Number) {
            return 20;
        }
        if (value instanceof Boolean
                || !(value instanceof HashMap<?, ?> || value instanceof List<?> || value instanceof Map<?, ?>)) {
            return 5;
        }
        if (value instanceof ArrayList<?> list
                && list.size() == 1
                && (list.getFirst() instanceof Number || list.getFirst() instanceof String)) {
            return weight(list); // the result of most paths, which is not worth an entry
        }
        int size = (int) shallow(value);
        Weighed known = weighed.get(value);
        if (known != null && known.size == size) {
            return known.weight;
        }
        checkSize(size);
        long weight = !(value instanceof HashMap<?, ?>) && value instanceof List<?> list
                ? weight(list)
                : weight((Map<?, ?>) value);
        weighed.put(value, new Weighed(size, weight));
        return weight;
    }

    private long weight(List<?> list) {
        charge(list.size() / CHARS_PER_STEP);
        long weight = 2;
        for (Object item : list) {
            weight += 1 + weight(item);
            checkSize(weight);
        }
        return weight;
    }

    private long weight(Map<?, ?> map) {
        long weight = 2;
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            weight += 4 + shallow(entry.getKey()) + weight(entry.getValue());
            checkSize(weight);
        }
        return weight;
    }

    /**
     * The library's transform operator ({@code |where|what|}) copies its input through JSON text, which turns all
     * numbers into doubles. This restores the original names and values before the copy is used. One per evaluation.
     */
    private static final class ExactCopies {
        private static final VarHandle FUNCTION = function();

        /** The value being copied, until the copy appears. */
        private @Nullable Object original;

        /** The library has no accessor for the function that an operator creates. */
        private static VarHandle function() {
            try {
                return MethodHandles.privateLookupIn(JFunction.class, MethodHandles.lookup())
                        .findVarHandle(JFunction.class, "function", JFunctionCallable.class);
            } catch (ReflectiveOperationException e) {
                throw new ExceptionInInitializerError(e);
            }
        }

        /** Wraps the library's transform to record its input. */
        private final class Watched implements JFunctionCallable {
            private final JFunctionCallable plain;

            Watched(JFunctionCallable plain) {
                this.plain = plain;
            }

            @Override
            @SuppressWarnings("rawtypes") // as the library declares it
            public @Nullable Object call(Object input, List arguments) throws Throwable {
                original = arguments.isEmpty() ? null : arguments.getFirst();
                try {
                    return plain.call(input, arguments);
                } finally {
                    original = null;
                }
            }
        }

        /** Called when a subexpression yields a function. The only ones that the library creates itself are transforms. */
        void watch(JFunction transform) {
            if (FUNCTION.get(transform) instanceof JFunctionCallable plain
                    && plain.getClass().getPackage().equals(JFunction.class.getPackage())) {
                FUNCTION.set(transform, new Watched(plain));
            }
        }

        /** Called before each subexpression. A transform first evaluates its location pattern on the copy. */
        void enter(@Nullable Object input) {
            Object from = original;
            if (from != null) {
                original = null;
                restore(from, input);
            }
        }

        @SuppressWarnings("ReferenceEquality")
        private static @Nullable Object restored(@Nullable Object from, @Nullable Object copy) {
            if (from instanceof Number || from instanceof String || from == Jsonata.NULL_VALUE) {
                return from;
            }
            if (from instanceof Map || from instanceof List) {
                restore(from, copy);
            }
            return copy;
        }

        @SuppressWarnings("unchecked")
        private static void restore(Object from, @Nullable Object copy) {
            switch (from) {
                case Map<?, ?> map
                when copy instanceof Map<?, ?> to -> {
                    for (Map.Entry<?, ?> member : map.entrySet()) {
                        if (to.containsKey(member.getKey())) { // the original name is the one that has a spelling
                            Object value = restored(member.getValue(), to.remove(member.getKey()));
                            ((Map<Object, Object>) to).put(member.getKey(), value);
                        }
                    }
                }
                case List<?> list
                when copy instanceof List<?> to && list.size() == to.size() -> {
                    for (int i = 0; i < list.size(); i++) {
                        ((List<Object>) to).set(i, restored(list.get(i), to.get(i)));
                    }
                }
                case List<?> list
                when list.size() == 1 -> {
                    restore(list.getFirst(), copy); // the library's wrapping of an array
                }
                default -> throw new IllegalStateException("a copy differs from its original");
            }
        }
    }

    /** The costs of superlinear library functions, and the bindings of the {@link ExactNumbers} replacements. */
    private static final class MeteredFunctions {
        private interface Cost {
            /** Charges for a call, before it is made. */
            void charge(List<?> arguments, CostMeter meter);
        }

        /** @param signature as the library declares it */
        private record Metered(String signature, Cost cost) {}

        private static final Map<String, Metered> ALL = Map.ofEntries(
                Map.entry("string", new Metered("<x-b?:s>", MeteredFunctions::whole)),
                Map.entry("join", new Metered("<a<s>s?:s>", MeteredFunctions::joined)),
                Map.entry("append", new Metered("<xx:a>", MeteredFunctions::items)),
                Map.entry("zip", new Metered("<a+>", MeteredFunctions::items)),
                Map.entry("merge", new Metered("<a<o>:o>", MeteredFunctions::whole)),
                Map.entry("spread", new Metered("<x-:a<o>>", MeteredFunctions::whole)),
                Map.entry("sort", new Metered("<af?:a>", MeteredFunctions::sorted)),
                Map.entry("distinct", new Metered("<x:x>", MeteredFunctions::pairs)),
                Map.entry("keys", new Metered("<x-:a<s>>", MeteredFunctions::whole)),
                Map.entry("lookup", new Metered("<x-s:x>", MeteredFunctions::items)),
                Map.entry("pad", new Metered("<s-ns?:s>", MeteredFunctions::padded)),
                Map.entry("replace", new Metered("<s-(sf)(sf)n?:s>", MeteredFunctions::replaced)),
                Map.entry("max", new Metered("<a<n>:n>", MeteredFunctions::items)),
                Map.entry("min", new Metered("<a<n>:n>", MeteredFunctions::items)),
                Map.entry("number", new Metered("<(nsb)-:n>", MeteredFunctions::items)),
                Map.entry("abs", new Metered("<n-:n>", MeteredFunctions::items)),
                Map.entry("floor", new Metered("<n-:n>", MeteredFunctions::items)),
                Map.entry("ceil", new Metered("<n-:n>", MeteredFunctions::items)),
                Map.entry("round", new Metered("<n-n?:n>", MeteredFunctions::items)),
                Map.entry("formatBase", new Metered("<n-n?:s>", MeteredFunctions::items)),
                Map.entry("formatInteger", new Metered("<n-s:s>", MeteredFunctions::items)),
                Map.entry("clone", new Metered("<(oa)-:o>", MeteredFunctions::whole)),
                Map.entry("single", new Metered("<af?>", MeteredFunctions::items)),
                Map.entry("reduce", new Metered("<afj?:j>", MeteredFunctions::items)));

        private static final Map<String, Jsonata.JFunction> PLAIN = plain();

        private MeteredFunctions() {}

        static void bind(Jsonata.Frame frame, String name, CostMeter meter) {
            Metered metered = Objects.requireNonNull(ALL.get(name));
            Jsonata.JFunction plain = Objects.requireNonNull(PLAIN.get(name));
            ExactNumbers.Function exact = ExactNumbers.ALL.get(name);
            Jsonata.JFunctionCallable call = (input, arguments) -> {
                metered.cost.charge(arguments, meter);
                return exact == null ? plain.call(input, arguments) : exact.call(input, arguments, plain);
            };
            frame.bind(name, new Jsonata.JFunction(call, metered.signature));
        }

        private static Map<String, Jsonata.JFunction> plain() {
            Map<String, Jsonata.JFunction> plain = new HashMap<>();
            for (String name : ALL.keySet()) {
                plain.put(name, (Jsonata.JFunction) Jsonata.jsonata("$" + name).evaluate(null));
            }
            return Map.copyOf(plain);
        }

        private static void whole(List<?> arguments, CostMeter meter) {
            arguments.forEach(argument -> meter.chargeFor(meter.weight(argument)));
        }

        private static void items(List<?> arguments, CostMeter meter) {
            arguments.forEach(argument -> meter.chargeFor(8 * CostMeter.shallow(argument)));
        }

        /** Counts a separator for each item. */
        private static void joined(List<?> arguments, CostMeter meter) {
            long items = arguments.isEmpty() ? 0 : CostMeter.shallow(arguments.get(0));
            long separator = arguments.size() > 1 ? CostMeter.shallow(arguments.get(1)) : 0;
            long length = items * separator + (arguments.isEmpty() ? 0 : meter.weight(arguments.get(0)));
            meter.checkSize(length);
            meter.chargeFor(length);
        }

        private static void sorted(List<?> arguments, CostMeter meter) {
            long items = arguments.isEmpty() ? 0 : CostMeter.shallow(arguments.getFirst());
            meter.chargeFor(8 * items * (64 - Long.numberOfLeadingZeros(items)));
        }

        /** Quadratic, because a crafted body can cause hash collisions. */
        private static void pairs(List<?> arguments, CostMeter meter) {
            long items = arguments.isEmpty() ? 0 : CostMeter.shallow(arguments.getFirst());
            whole(arguments, meter);
            meter.chargeFor(items * items);
        }

        private static void padded(List<?> arguments, CostMeter meter) {
            if (arguments.size() > 1 && arguments.get(1) instanceof Number width) {
                long length = (long) Math.abs(width.doubleValue());
                long filler = arguments.size() > 2 ? Math.max(1, CostMeter.shallow(arguments.get(2))) : 1;
                meter.checkSize(length);
                meter.chargeFor(length * (length + filler) / 2); // the library copies it for each character
            }
        }

        private static void replaced(List<?> arguments, CostMeter meter) {
            if (arguments.size() > 2 && arguments.get(0) instanceof String text) {
                long pattern = Math.max(1, CostMeter.shallow(arguments.get(1)));
                long with = arguments.get(2) instanceof String other ? other.length() : 1;
                long length = text.length() / pattern * with + text.length();
                meter.checkSize(length);
                meter.chargeFor(length);
            }
        }
    }
}
