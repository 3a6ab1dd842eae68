package io.weir.policy.validate;

import io.weir.config.json.BoundedJsonParser;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.Problem.Fault;
import io.weir.protocol.http.value.Charsets;
import io.weir.protocol.http.value.MediaType;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs the checks of bodies and parameters: small, cheap ones on the loop, the rest on workers with bounded concurrency. */
final class BodyCheckRunner {
    /** The largest body checked on the loop: parsed in 50 µs, and validated in 200 µs with most schemas. */
    private static final int SMALL = 16 * 1024;

    /** Two milliseconds at most. */
    private static final long LOOP_STEPS = 10_000;

    /** About a millisecond. */
    private static final long PARAMETER_STEPS = 4_000;

    /** A quarter of a second plus two seconds per megabyte: about 100 times the cost of typical schemas. */
    private static final long WORKER_STEPS = 1_000_000;

    private static final long STEPS_PER_BYTE = 8;

    private final BoundedWork workers;
    private final int maxBytes;

    /** @param maxBytes larger bodies are rejected */
    BodyCheckRunner(BoundedWork workers, int maxBytes) {
        this.workers = workers;
        this.maxBytes = maxBytes;
    }

    /**
     * Collects and checks the body, and returns the filter's outcome.
     *
     * @param required whether a body that turns out to be empty is rejected
     */
    Filter.Outcome check(FilterContext exchange, BodyCheck check, boolean required) {
        Filter.Outcome collected = exchange.body().collect(maxBytes, () -> {
            Filter.Outcome outcome = checkCollected(exchange, check, required);
            if (outcome != Filter.Outcome.WAIT) {
                exchange.resume(outcome);
            }
        });
        return collected == Filter.Outcome.CONTINUE ? checkCollected(exchange, check, required) : collected;
    }

    static Filter.Outcome withoutBody(FilterContext exchange, boolean required) {
        return conclude(exchange, required ? ValidationProblems.NO_BODY : null);
    }

    /** Rejects a body of another type or coding, unless it turns out to be empty, and names what is accepted in {@code header}. */
    static Filter.Outcome unreadable(
            FilterContext exchange, boolean required, Problem problem, String header, String accepted) {
        return exchange.ifBody(
                () -> {
                    exchange.response().addHeader(header, accepted);
                    return exchange.deny(problem);
                },
                () -> withoutBody(exchange, required));
    }

    private Filter.Outcome checkCollected(FilterContext exchange, BodyCheck check, boolean required) {
        byte[] body = exchange.body().bytes();
        if (body == null) {
            throw new IllegalStateException("the body was collected");
        }
        if (body.length == 0) {
            return withoutBody(exchange, required);
        }
        if (body.length <= SMALL) {
            Problem problem = check.check(body, LOOP_STEPS);
            if (!ValidationProblems.TOO_COSTLY.equals(problem)) {
                return conclude(exchange, problem);
            }
        }
        boolean taken = workers.trySubmit(() -> {
            Problem problem = check.check(body, WORKER_STEPS + STEPS_PER_BYTE * body.length);
            exchange.loop().execute(() -> exchange.resume(conclude(exchange, problem)));
        });
        return taken ? Filter.Outcome.WAIT : conclude(exchange, ValidationProblems.OVERLOADED);
    }

    /**
     * Checks parameters, and calls {@code ifValid} on the loop.
     *
     * @param values is called only on the loop, and gives what {@link OpenApiParameter#check} takes
     */
    Filter.Outcome parameters(
            FilterContext exchange,
            List<OpenApiParameter> parameters,
            Function<OpenApiParameter, @Nullable List<String>> values,
            Supplier<Filter.Outcome> ifValid) {
        List<Fault> faults = new ArrayList<>();
        List<Supplier<List<Fault>>> costly = new ArrayList<>();
        for (OpenApiParameter parameter : parameters) {
            List<String> texts = values.apply(parameter);
            List<Fault> found = parameter.check(texts, PARAMETER_STEPS);
            if (OpenApiParameter.isTooCostly(found)) {
                costly.add(() -> parameter.check(texts, WORKER_STEPS));
            } else {
                faults.addAll(found);
            }
        }
        if (costly.isEmpty() || !faults.isEmpty()) {
            return conclude(exchange, faults, ifValid);
        }
        CompletableFuture<List<Fault>> checked = new CompletableFuture<>();
        boolean taken = workers.trySubmit(() -> checked.completeAsync(
                () -> costly.stream().flatMap(check -> check.get().stream()).toList(), Runnable::run));
        return taken
                ? exchange.await(checked, found -> conclude(exchange, found, ifValid))
                : conclude(exchange, ValidationProblems.OVERLOADED);
    }

    private static Filter.Outcome conclude(
            FilterContext exchange, List<Fault> faults, Supplier<Filter.Outcome> ifValid) {
        return faults.isEmpty()
                ? ifValid.get()
                : exchange.deny(ValidationProblems.BAD_PARAMETERS.withErrors(
                        faults.subList(0, Math.min(faults.size(), BodySchema.MAX_FAULTS))));
    }

    private static Filter.Outcome conclude(FilterContext exchange, @Nullable Problem problem) {
        if (problem == null) {
            return Filter.Outcome.CONTINUE;
        }
        return exchange.deny(problem);
    }

    /** Validates a complete body, on a loop or a worker, without I/O. Thread-safe. */
    @FunctionalInterface
    interface BodyCheck {
        /**
         * Returns null if valid, and {@link ValidationProblems#TOO_COSTLY} if the step budget runs out.
         *
         * @param maxSteps see {@link ValidationBudget}
         */
        @Nullable
        Problem check(byte[] body, long maxSteps);

        /** The same check for bodies in the charset of their {@code Content-Type}. */
        default BodyCheck inCharsetOf(MediaType type) {
            if (type.isUtf8()) {
                return this;
            }
            return (body, maxSteps) -> {
                byte[] text = Charsets.toUtf8(body, type.charset());
                return text == null ? BoundedJsonParser.NOT_IN_CHARSET : check(text, maxSteps);
            };
        }
    }
}
