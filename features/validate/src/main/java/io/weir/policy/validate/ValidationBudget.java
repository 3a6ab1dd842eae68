package io.weir.policy.validate;

import com.networknt.schema.Error;
import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.annotation.Annotation;
import com.networknt.schema.annotation.Annotations;
import com.networknt.schema.path.NodePath;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * The step budget of one validation. Cost can grow exponentially with body depth (recursive {@code anyOf}), which
 * clients must not be able to exploit. A step is one keyword evaluation, about 0.25 µs. Deterministic: every machine
 * rejects the same bodies. Single use.
 */
final class ValidationBudget extends ExecutionContext {
    /** Pattern matching units (characters times instructions) per step. */
    static final int PATTERN_UNITS = 12;

    /** Evaluation path levels traversed per step. */
    private static final int LEVELS = 30;

    static final int OF_AN_ERROR = 4;

    private static final int MAX_ERRORS_WITHIN = 50_000;
    private static final ScopedValue<ValidationBudget> ON_THREAD = ScopedValue.newInstance();

    /** Locale-independent messages; formats are annotations (2020-12 §7.2.1), not assertions. */
    private static final ExecutionConfig CONFIG = ExecutionConfig.builder()
            .locale(Locale.ROOT)
            .formatAssertionsEnabled(false)
            .build();

    static {
        // Errors write nodes as text. A class whose first use overflows the stack would stay unusable in this process.
        Objects.requireNonNull(JsonNodeFactory.instance.objectNode().toString());
    }

    private final int maxErrors;
    private final List<Error> found = new ArrayList<>();
    private final CountedAnnotations annotations = new CountedAnnotations(this);
    private long left;
    private int depth;

    ValidationBudget(long steps, int maxErrors) {
        super(CONFIG);
        this.left = steps;
        this.maxErrors = maxErrors;
        setErrors(found);
    }

    /** Runs {@code validation} and returns whether it finished within the budget. */
    boolean run(Runnable validation) {
        try {
            ScopedValue.where(ON_THREAD, this).run(validation);
            return true;
        } catch (ErrorLimitReached _) {
            return true;
        } catch (TooCostly | StackOverflowError _) {
            return false;
        }
    }

    /** The errors, at most {@code mostErrors}. */
    List<Error> found() {
        return found;
    }

    /** For code without access to the execution context. */
    static void spendOnThread(long steps) {
        if (ON_THREAD.isBound()) {
            ON_THREAD.get().spend(steps);
        }
    }

    void spend(long steps) {
        left -= steps;
        if (left < 0) {
            throw new TooCostly();
        }
    }

    /** Charges for scanning annotations, each of which needs an evaluation path comparison. */
    void spendOn(int scanned) {
        spend(scanned * (1L + depth / LEVELS));
    }

    @Override
    public Annotations getAnnotations() {
        return annotations;
    }

    @Override
    public void evaluationPathRemoveLast() {
        depth--;
        super.evaluationPathRemoveLast();
    }

    @Override
    public void evaluationPathAddLast(String token) {
        spend(1);
        depth++;
        super.evaluationPathAddLast(token);
    }

    @Override
    public void evaluationPathAddLast(int token) {
        spend(1);
        depth++;
        super.evaluationPathAddLast(token);
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void addError(Error error) {
        spend(OF_AN_ERROR);
        boolean within = getErrors() != found;
        if (within && getErrors().size() >= MAX_ERRORS_WITHIN) {
            throw new TooCostly();
        }
        super.addError(error);
        if (!within && found.size() >= maxErrors) {
            throw new ErrorLimitReached();
        }
    }

    /** Aborts at the error limit. An Error, because the library logs every exception that passes through it. */
    private static final class ErrorLimitReached extends java.lang.Error {
        private static final long serialVersionUID = 1L;

        ErrorLimitReached() {
            super("enough errors", null, false, false);
        }
    }

    private static final class TooCostly extends java.lang.Error {
        private static final long serialVersionUID = 1L;

        TooCostly() {
            super("no steps left", null, false, false);
        }
    }

    /**
     * Charges annotation lookups by size. A lookup scans all annotations of a location, including an unbounded number
     * from failed branches.
     */
    private static final class CountedAnnotations extends Annotations {
        private final Places places;

        CountedAnnotations(ValidationBudget steps) {
            places = new Places(steps);
        }

        @Override
        public Map<NodePath, List<Annotation>> asMap() {
            return places;
        }

        @Override
        public void put(Annotation annotation) {
            places.computeIfAbsent(annotation.getInstanceLocation(), _ -> new ArrayList<>())
                    .add(annotation);
        }

        private static final class Places extends HashMap<NodePath, List<Annotation>> {
            private static final long serialVersionUID = 1L;

            private final transient ValidationBudget steps;

            Places(ValidationBudget steps) {
                this.steps = steps;
            }

            @Override
            public @Nullable List<Annotation> get(Object place) {
                List<Annotation> found = super.get(place);
                if (found != null) {
                    steps.spendOn(found.size());
                }
                return found;
            }

            @Override
            public List<Annotation> getOrDefault(Object place, List<Annotation> none) {
                List<Annotation> found = get(place);
                return found == null ? none : found;
            }
        }
    }
}
