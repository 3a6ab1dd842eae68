package io.weir.config.expression;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelIssue;
import dev.cel.common.CelOptions;
import dev.cel.common.CelValidationException;
import dev.cel.common.CelValidationResult;
import dev.cel.common.types.SimpleType;
import dev.cel.compiler.CelCompiler;
import dev.cel.compiler.CelCompilerBuilder;
import dev.cel.compiler.CelCompilerFactory;
import dev.cel.parser.CelStandardMacro;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelRuntime;
import dev.cel.runtime.CelRuntimeFactory;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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
    private static final Optional<Boolean> HOLDS = Optional.of(true);
    private static final Optional<Boolean> DOES_NOT_HOLD = Optional.of(false);

    private static final CelOptions OPTIONS = CelOptions.current()
            .maxExpressionCodePointSize(MAX_LENGTH)
            .maxParseRecursionDepth(MAX_DEPTH)
            .maxParseErrorRecoveryLimit(4)
            .maxRegexProgramSize(Bounds.MAX_REGEX)
            .comprehensionMaxIterations(MAX_ITERATIONS)
            .enableStringConcatenation(false)
            .enableListConcatenation(false)
            .enableHeterogeneousNumericComparisons(true)
            .build();

    private static final CelCompiler COMPILER = compiler();
    private static final CelRuntime RUNTIME =
            CelRuntimeFactory.standardCelRuntimeBuilder().setOptions(OPTIONS).build();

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
        CelValidationResult checked = COMPILER.compile(text);
        if (checked.hasError()) {
            return new Checked(
                    checked.getErrors().stream().map(Expression::describe).toList(), Set.of());
        }
        CelAbstractSyntaxTree tree = tree(checked);
        List<String> excesses = Bounds.excesses(tree);
        return new Checked(excesses, excesses.isEmpty() ? Bounds.variables(tree) : Set.of());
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
    public Optional<Boolean> holds(Values values) {
        try {
            Object result = program.eval(name -> found(values.value(name)));
            return result instanceof Boolean holds ? holds ? HOLDS : DOES_NOT_HOLD : Optional.empty();
        } catch (CelEvaluationException | RuntimeException cannotBeTold) {
            return Optional.empty();
        }
    }
}
