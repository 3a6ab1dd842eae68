package io.weir.config.expression;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelIssue;
import dev.cel.common.CelOptions;
import dev.cel.common.CelValidationException;
import dev.cel.common.CelValidationResult;
import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.ExprKind.Kind;
import dev.cel.common.navigation.CelNavigableAst;
import dev.cel.common.navigation.CelNavigableExpr;
import dev.cel.common.types.SimpleType;
import dev.cel.compiler.CelCompiler;
import dev.cel.compiler.CelCompilerBuilder;
import dev.cel.compiler.CelCompilerFactory;
import dev.cel.parser.CelStandardMacro;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelRuntime;
import dev.cel.runtime.CelRuntimeFactory;
import dev.cel.runtime.CelStandardFunctions;
import dev.cel.runtime.standard.AddOperator.AddOverload;
import io.weir.config.expression.Variables.VariableTypes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A compiled, type-checked CEL condition with bounded cost: the source is short, strings and lists cannot be
 * concatenated, loops cannot nest and run at most {@value #MAX_ITERATIONS} iterations, and regular expressions are
 * small constants outside loops, matched in linear time. Values longer than {@value #MAX_VALUE_LENGTH} characters count
 * as unknown. Immutable, thread-safe.
 */
public final class Expression {
    /** Maximum source length in characters. */
    public static final int MAX_LENGTH = 2_000;

    /** Maximum length of a request value in characters. */
    public static final int MAX_VALUE_LENGTH = 4_096;

    static final int MAX_ITERATIONS = 256;
    private static final int MAX_DEPTH = 32;
    private static final int MAX_REMEMBERED = 5_000;
    private static final Optional<Boolean> HOLDS = Optional.of(true);
    private static final Optional<Boolean> DOES_NOT_HOLD = Optional.of(false);

    @SuppressWarnings("deprecation") // a rule must mean the same on the nodes of the last release
    private static final CelOptions OPTIONS = CelOptions.current()
            .enableTimestampEpoch(false)
            .maxExpressionCodePointSize(MAX_LENGTH)
            .maxParseRecursionDepth(MAX_DEPTH)
            .maxParseErrorRecoveryLimit(4)
            .maxRegexProgramSize(ExpressionLimits.MAX_REGEX)
            .comprehensionMaxIterations(MAX_ITERATIONS)
            .enableHeterogeneousNumericComparisons(true)
            .build();

    private static final CelCompiler COMPILER = compiler();

    /** The check cannot find a concatenation of values whose types it does not know, so the runtime has none. */
    @SuppressWarnings("deprecation") // the planner cannot search a map or a list of claims that contains null
    private static final CelRuntime RUNTIME = CelRuntimeFactory.legacyCelRuntimeBuilder()
            .setOptions(OPTIONS)
            .setStandardEnvironmentEnabled(false)
            .setStandardFunctions(CelStandardFunctions.newBuilder()
                    .filterFunctions(
                            (_, overload) -> overload != AddOverload.ADD_STRING && overload != AddOverload.ADD_LIST)
                    .build())
            .build();

    /** Each change of a configuration parses its policies again, and a check takes milliseconds. */
    private static final Map<String, Checked> CHECKED =
            Collections.synchronizedMap(new LinkedHashMap<>(16, 0.75f, true) {
                @Override
                protected boolean removeEldestEntry(Map.Entry<String, Checked> eldest) {
                    return size() > MAX_REMEMBERED;
                }
            });

    private final CelRuntime.Program program;

    /** Resolves variables on demand. */
    public interface Values {
        /** The value of one of {@link Variables}: a string, boolean, number, list or map; null if unknown. */
        @Nullable
        Object value(String variable);
    }

    private Expression(CelRuntime.Program program) {
        this.program = program;
    }

    private static CelCompiler compiler() {
        CelCompilerBuilder builder = CelCompilerFactory.standardCelCompilerBuilder()
                .setOptions(OPTIONS)
                .setStandardMacros(
                        CelStandardMacro.HAS,
                        CelStandardMacro.ALL,
                        CelStandardMacro.EXISTS,
                        CelStandardMacro.EXISTS_ONE)
                .setResultType(SimpleType.BOOL);
        VariableTypes.ALL.forEach(builder::addVar);
        return builder.build();
    }

    /**
     * The result of checking an expression.
     *
     * @param mistakes errors with their character position; empty if valid
     * @param variables the referenced {@link Variables}; empty if there are errors
     */
    public record Checked(List<String> mistakes, Set<String> variables) {}

    public static Checked check(String text) {
        Checked known = CHECKED.get(text);
        if (known == null) {
            known = compileAndCheck(text);
            CHECKED.put(text, known);
        }
        return known;
    }

    private static Checked compileAndCheck(String text) {
        CelValidationResult checked = COMPILER.compile(text);
        if (checked.hasError()) {
            return new Checked(
                    checked.getErrors().stream().map(Expression::describe).toList(), Set.of());
        }
        CelAbstractSyntaxTree tree = tree(checked);
        List<String> excesses = ExpressionLimits.violations(tree);
        return new Checked(excesses, excesses.isEmpty() ? ExpressionLimits.variables(tree) : Set.of());
    }

    private static String describe(CelIssue issue) {
        int column = issue.getSourceLocation().getColumn();
        String message = issue.getMessage()
                .replace('\n', ' ')
                .replace(" (in container '')", "")
                .strip();
        return column < 0 ? message : message + " (at character " + (column + 1) + ")";
    }

    /** Compiles an expression that passed {@link #check}. */
    public static Expression of(String text) {
        try {
            return new Expression(RUNTIME.createProgram(tree(COMPILER.compile(text))));
        } catch (CelEvaluationException e) {
            throw new IllegalArgumentException("not an expression: " + text, e);
        }
    }

    private static CelAbstractSyntaxTree tree(CelValidationResult checked) {
        try {
            return checked.getAst();
        } catch (CelValidationException e) {
            throw new IllegalArgumentException("not an expression", e);
        }
    }

    private static Optional<Object> found(@Nullable Object value) {
        return value instanceof String text && text.length() > MAX_VALUE_LENGTH
                ? Optional.empty()
                : Optional.ofNullable(value);
    }

    /** Evaluates the condition; empty if an input is unknown or evaluation fails. */
    public Optional<Boolean> evaluate(Values values) {
        try {
            Object result = program.eval(name -> found(values.value(name)));
            return result instanceof Boolean holds ? holds ? HOLDS : DOES_NOT_HOLD : Optional.empty();
        } catch (CelEvaluationException | RuntimeException cannotBeTold) {
            return Optional.empty();
        }
    }

    /** Finds expensive constructs and referenced variables in type-checked expressions. */
    private static final class ExpressionLimits {
        /** Limit on the total program size of all regular expressions in one expression. */
        static final int MAX_REGEX = 300;

        /** Limit on the product of the counted repetitions in a regular expression. */
        private static final long MAX_REPETITIONS = 10_000;

        private static final Set<String> JOINING = Set.of("add_string", "add_list", "add_bytes");

        private ExpressionLimits() {}

        /** One message per violated limit; empty if the expression may run. */
        static List<String> violations(CelAbstractSyntaxTree tree) {
            List<String> excesses = new ArrayList<>();
            int regexes = 0;
            for (CelNavigableExpr node :
                    CelNavigableAst.fromAst(tree).getRoot().allNodes().toList()) {
                if (node.getKind() == Kind.IDENT && hasCapitals(referencedHeader(node))) {
                    excesses.add("uses a header name that is not in lower case and never matches");
                } else if (node.getKind() == Kind.COMPREHENSION && isInLoop(node)) {
                    excesses.add("has a loop within a loop");
                } else if (node.getKind() == Kind.CALL && joins(tree, node)) {
                    excesses.add("concatenates strings or lists");
                } else if (node.getKind() == Kind.CALL
                        && node.expr().call().function().equals("matches")) {
                    regexes += regex(node, excesses);
                }
            }
            if (regexes > MAX_REGEX) {
                excesses.add("has regular expressions that are too large");
            }
            return excesses;
        }

        /** The name in {@code request.headers["name"]}, {@code request.headers.name} or {@code "name" in request.headers}. */
        private static String referencedHeader(CelNavigableExpr variable) {
            Optional<CelNavigableExpr> above = variable.parent();
            if (above.isEmpty() || !variable.expr().ident().name().equals(Variables.HEADERS)) {
                return "";
            }
            CelExpr asking = above.get().expr();
            if (asking.getKind() == Kind.SELECT) {
                return asking.select().field();
            }
            return asking.getKind() != Kind.CALL
                    ? ""
                    : asking.call().args().stream()
                            .filter(argument -> argument.getKind() == Kind.CONSTANT
                                    && argument.constant().getKind() == CelConstant.Kind.STRING_VALUE)
                            .map(argument -> argument.constant().stringValue())
                            .findFirst()
                            .orElse("");
        }

        private static boolean hasCapitals(String text) {
            return text.chars().anyMatch(c -> c >= 'A' && c <= 'Z');
        }

        private static boolean isInLoop(CelNavigableExpr node) {
            Optional<CelNavigableExpr> above = node.parent();
            while (above.isPresent() && above.get().getKind() != Kind.COMPREHENSION) {
                above = above.get().parent();
            }
            return above.isPresent();
        }

        private static boolean joins(CelAbstractSyntaxTree tree, CelNavigableExpr node) {
            return tree.getReference(node.id())
                    .filter(meant -> !meant.overloadIds().isEmpty() && JOINING.containsAll(meant.overloadIds()))
                    .isPresent();
        }

        /** The regex program size of {@code text.matches(pattern)} or {@code matches(text, pattern)}. */
        private static int regex(CelNavigableExpr node, List<String> excesses) {
            if (isInLoop(node)) {
                excesses.add("has a regular expression within a loop");
            }
            List<CelExpr> arguments = node.expr().call().args();
            CelExpr last = arguments.getLast();
            if (last.getKind() != Kind.CONSTANT || last.constant().getKind() != CelConstant.Kind.STRING_VALUE) {
                excesses.add("has a regular expression that is not a literal");
                return 0;
            }
            String pattern = last.constant().stringValue();
            try {
                return repetitions(pattern) > MAX_REPETITIONS
                        ? MAX_REGEX + 1
                        : Pattern.compile(pattern).programSize();
            } catch (PatternSyntaxException e) {
                excesses.add("has an invalid regular expression: " + e.getDescription());
                return 0;
            }
        }

        /** The product of all counts in braces, since they may nest. The compiled size grows with it. */
        private static long repetitions(String pattern) {
            long product = 1;
            boolean inBraces = false;
            long number = 0;
            for (int i = 0; i < pattern.length() && product <= MAX_REPETITIONS; i++) {
                char c = pattern.charAt(i);
                if (inBraces && c >= '0' && c <= '9') {
                    number = Math.min(MAX_REPETITIONS + 1, number * 10 + (c - '0'));
                } else {
                    product *= Math.max(1, number);
                    number = 0;
                    inBraces = c == '{' || inBraces && c == ',';
                }
            }
            return product;
        }

        static Set<String> variables(CelAbstractSyntaxTree tree) {
            Set<String> variables = new TreeSet<>();
            CelNavigableAst.fromAst(tree)
                    .getRoot()
                    .allNodes()
                    .filter(node -> node.getKind() == Kind.IDENT)
                    .map(node -> node.expr().ident().name())
                    .filter(VariableTypes.ALL::containsKey)
                    .forEach(variables::add);
            return variables;
        }
    }
}
