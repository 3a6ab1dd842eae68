package io.weir.policy.transform;

import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.Filter.Outcome;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.RequestTranslation;
import io.weir.policy.api.support.HeapBudget;
import io.weir.policy.transform.format.BodyFault;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Problem;

/** Runs request body conversions: small ones on the loop, the rest on workers with bounded concurrency. */
final class RequestBodyConverter {
    private static final HeaderName CONTENT_TYPE = HeaderName.of("content-type");
    private static final HeaderName[] OF_THE_BYTES = {
        HeaderName.of("content-digest"),
        HeaderName.of("content-md5"),
        HeaderName.of("repr-digest"),
        HeaderName.of("digest"),
    };

    private final int maxBytes;
    private final BoundedWork workers;

    /** @param maxBytes the size limit of a body or, when streaming, of an item */
    RequestBodyConverter(int maxBytes, BoundedWork workers) {
        this.maxBytes = maxBytes;
        this.workers = workers;
    }

    /** Sends a filter's error response. Called on the loop. */
    interface Rejecter {
        Outcome refuse(FilterContext exchange, Problem problem);
    }

    /** Starts the conversion and returns the filter's outcome. */
    Outcome convert(FilterContext exchange, Conversion conversion, Rejecter refusal) {
        Conversion.Streaming how = conversion.streaming().orElse(null);
        if (how != null) {
            describe(exchange, conversion.contentType());
            exchange.body().translate(maxBytes, () -> new StreamedRequest(how, maxBytes, workers));
            return Outcome.CONTINUE;
        }
        Outcome collected = exchange.body().collect(maxBytes, () -> {
            Outcome outcome = collected(exchange, conversion, refusal);
            if (outcome != Outcome.WAIT) {
                exchange.resume(outcome);
            }
        });
        return collected == Outcome.CONTINUE ? collected(exchange, conversion, refusal) : collected;
    }

    private Outcome collected(FilterContext exchange, Conversion conversion, Rejecter refusal) {
        byte[] body = exchange.body().bytes();
        if (body == null) {
            throw new IllegalStateException("the body was collected");
        }
        if (body.length == 0 && !conversion.acceptsEmptyBody()) {
            return Outcome.CONTINUE;
        }
        if (body.length <= Conversion.SMALL && !HeapBudget.COLLECTED_BODIES.hasRoom()) {
            return refusal.refuse(exchange, TransformProblems.OVERLOADED);
        }
        try {
            Conversion.Converted result = conversion.tryOnLoop(body, 0);
            if (result != null) {
                return replace(exchange, result);
            }
        } catch (BodyFault e) {
            return refusal.refuse(exchange, e.problem());
        }
        boolean taken = workers.trySubmit(
                () -> converted(exchange, conversion, body, refusal),
                exchange.loop(),
                conclusion -> exchange.resume(conclusion.conclude()));
        return taken ? Outcome.WAIT : refusal.refuse(exchange, TransformProblems.OVERLOADED);
    }

    /** A result, computed on any thread, to apply on the loop. */
    private interface Conclusion {
        Outcome conclude();
    }

    private static Conclusion converted(FilterContext exchange, Conversion conversion, byte[] body, Rejecter refusal) {
        if (!HeapBudget.COLLECTED_BODIES.hasRoom()) {
            return () -> refusal.refuse(exchange, TransformProblems.OVERLOADED);
        }
        try {
            Conversion.Converted result = conversion.convert(body, 0, false);
            return () -> replace(exchange, result);
        } catch (BodyFault e) {
            Problem problem = e.problem();
            return () -> refusal.refuse(exchange, problem);
        }
    }

    private static Outcome replace(FilterContext exchange, Conversion.Converted result) {
        if (!result.isUnchanged()) {
            describe(exchange, result.contentType());
            exchange.body().replace(result.body());
        }
        return Outcome.CONTINUE;
    }

    private static void describe(FilterContext exchange, String contentType) {
        exchange.request().setHeader(CONTENT_TYPE, contentType);
        for (HeaderName field : OF_THE_BYTES) {
            exchange.request().removeClientHeader(field);
        }
    }

    /** Converts a request body item by item. */
    private static final class StreamedRequest implements RequestTranslation {
        private final StreamedBody<Request> items;
        private boolean any;

        /** @param maxBytes of one item */
        StreamedRequest(Conversion.Streaming how, int maxBytes, BoundedWork workers) {
            items = new StreamedBody<>(how, maxBytes, workers, new Side());
        }

        /** Faults are client errors, even if part of the body was already forwarded. */
        private static final class Side implements StreamedBody.Side<Request> {
            @Override
            public void begin(Request to) {}

            @Override
            public Problem problem(BodyFault fault) {
                return fault.problem();
            }

            @Override
            public void refuse(Problem problem, boolean begun, Request to) {
                to.reject(problem);
            }
        }

        @Override
        public void onData(byte[] data, Request to) {
            any = true;
            items.add(data);
        }

        @Override
        public boolean processMore(Request to) {
            return items.convertNext(to);
        }

        /** An empty body stays empty. */
        @Override
        public void onEnd(byte[] trailers, Request to) {
            if (any) {
                items.end(to);
            } else {
                to.end();
            }
        }
    }
}
