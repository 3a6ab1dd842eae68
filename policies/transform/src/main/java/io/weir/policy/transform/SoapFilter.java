package io.weir.policy.transform;

import io.weir.config.model.BodyFormat;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.transform.Transform.Soap;
import io.weir.policy.transform.Transform.SoapSide;
import io.weir.policy.transform.Transform.SoapVersion;
import io.weir.policy.transform.format.BodyFault;
import io.weir.protocol.http.FieldName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.value.MediaType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Translates one operation between SOAP and JSON. Thread-safe. */
final class SoapFilter implements Filter {
    private static final FieldName CONTENT_TYPE = FieldName.of("content-type");
    private static final FieldName ACCEPT = FieldName.of("accept");
    private static final FieldName ACTION = FieldName.of("soapaction");
    private static final Problem POST_ALONE = Problem.of(405, "method-not-allowed", "Method not allowed");

    private final Soap soap;
    private final SoapConversions conversions;
    private final List<BodyEdits> edits;
    private final int mostBytes;
    private final BoundedWork workers;
    private final RequestBodies bodies;
    private final boolean clientsSpeakIt;

    SoapFilter(Transform policy, Soap soap, List<BodyEdits> edits, BoundedWork workers) {
        this.soap = soap;
        this.conversions = new SoapConversions(policy, soap);
        this.edits = List.copyOf(edits);
        this.mostBytes = policy.bodyBytes();
        this.workers = workers;
        this.bodies = new RequestBodies(policy.bodyBytes(), workers);
        this.clientsSpeakIt = soap.side() == SoapSide.CLIENT;
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        if (exchange.head().method() != Method.POST) {
            exchange.response().addHeader("Allow", "POST");
            return refuse(exchange, POST_ALONE);
        }
        String said = exchange.request().header(CONTENT_TYPE);
        MediaType type = said == null ? null : MediaType.parse(said);
        boolean empty = exchange.body().length() == 0;
        if (!(empty && !clientsSpeakIt) && (type == null || !takes(type))) {
            return refuse(exchange, TransformRefusals.WRONG_TYPE);
        }
        String coding = exchange.request().header(FieldName.of("content-encoding"));
        if (coding != null && !coding.equalsIgnoreCase("identity")) {
            return refuse(exchange, TransformRefusals.ENCODED);
        }
        prepare(exchange);
        String charset = type == null ? "" : type.charset();
        List<BodyEdit> changes = TransformFilter.requestEdits(edits, exchange);
        Conversion conversion = clientsSpeakIt
                ? conversions.fromOperation(charset, changes)
                : conversions.toOperation(charset, changes);
        return bodies.convert(exchange, conversion, this::refuse);
    }

    private boolean takes(MediaType type) {
        if (!clientsSpeakIt) {
            return BodyFormat.of(type.essence()).orElse(null) == BodyFormat.JSON;
        }
        return type.essence().equals(soap.version() == SoapVersion.V1_1 ? "text/xml" : "application/soap+xml");
    }

    private void prepare(FilterContext exchange) {
        if (clientsSpeakIt) {
            exchange.request().removeClientHeader(ACTION);
            exchange.request().setHeader(ACCEPT, Transform.JSON);
        } else if (soap.version() == SoapVersion.V1_1) {
            exchange.request().setHeader(ACTION, '"' + soap.action() + '"');
            exchange.request().setHeader(ACCEPT, "text/xml");
        } else {
            exchange.request().removeClientHeader(ACTION);
            exchange.request().setHeader(ACCEPT, "application/soap+xml");
        }
        List<BodyEdit> changes = TransformFilter.answerEdits(edits, exchange);
        String id = exchange.requestId();
        AnswerPlan plan = new Plan(changes, id);
        exchange.response().translate(() -> new AnswerConversion(plan, false, mostBytes, workers, id));
        exchange.response().decode(Long.MAX_VALUE);
    }

    /** SOAP clients receive this filter's rejections as faults. */
    private Outcome refuse(FilterContext exchange, Problem problem) {
        if (!clientsSpeakIt) {
            exchange.deny(problem);
            return Outcome.ANSWERED;
        }
        try {
            Conversion.Converted fault = conversions.fault(problem);
            exchange.response().send(fault.status(), fault.contentType(), fault.body());
        } catch (BodyFault e) {
            exchange.deny(problem);
        }
        return Outcome.ANSWERED;
    }

    private final class Plan implements AnswerPlan {
        private final List<BodyEdit> changes;
        private final String requestId;

        Plan(List<BodyEdit> changes, String requestId) {
            this.changes = new ArrayList<>(changes);
            this.requestId = requestId;
        }

        @Override
        public @Nullable Conversion conversion(AnswerLines head) {
            MediaType type = MediaType.parse(head.type());
            BodyFormat format =
                    type == null ? null : BodyFormat.of(type.essence()).orElse(null);
            if (clientsSpeakIt) {
                boolean told = format == BodyFormat.JSON || head.status() >= 400 || head.status() == 204;
                return told ? conversions.toAnswer(type == null ? "" : type.charset(), changes) : null;
            }
            return type != null && format == BodyFormat.XML
                    ? conversions.fromAnswer(type.charset(), changes, requestId)
                    : null;
        }

        @Override
        public boolean converts() {
            return true;
        }

        @Override
        public String vary() {
            return "";
        }
    }
}
