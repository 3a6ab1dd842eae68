package io.weir.policy.transform;

import io.weir.config.model.BodyFormat;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.RequestIds;
import io.weir.policy.api.support.ContentEncoding;
import io.weir.policy.api.support.ProblemText;
import io.weir.policy.transform.BodyEdits.BodyEdit;
import io.weir.policy.transform.ResponseConversion.ConversionHead;
import io.weir.policy.transform.ResponseConversion.ConversionPlan;
import io.weir.policy.transform.Transform.Soap;
import io.weir.policy.transform.Transform.SoapSide;
import io.weir.policy.transform.Transform.SoapVersion;
import io.weir.policy.transform.format.BodyFault;
import io.weir.policy.transform.format.JsonCodec;
import io.weir.policy.transform.format.SoapMessage;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.value.MediaType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Translates one operation between SOAP and JSON. Thread-safe. */
final class SoapFilter implements Filter {
    private static final HeaderName CONTENT_TYPE = HeaderName.of("content-type");
    private static final HeaderName ACCEPT = HeaderName.of("accept");
    private static final HeaderName ACTION = HeaderName.of("soapaction");
    private static final Problem POST_ALONE = Problem.of(405, "method-not-allowed", "Method not allowed");

    private final Soap soap;
    private final SoapConversions conversions;
    private final List<BodyEdits> edits;
    private final int maxBytes;
    private final BoundedWork workers;
    private final RequestBodyConverter bodies;
    private final boolean soapClients;

    SoapFilter(Transform policy, Soap soap, List<BodyEdits> edits, BoundedWork workers) {
        this.soap = soap;
        this.conversions = new SoapConversions(policy, soap);
        this.edits = List.copyOf(edits);
        this.maxBytes = policy.bodyBytes();
        this.workers = workers;
        this.bodies = new RequestBodyConverter(policy.bodyBytes(), workers);
        this.soapClients = soap.side() == SoapSide.CLIENT;
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        if (exchange.head().method() != Method.POST) {
            exchange.response().addHeader("Allow", "POST");
            return refuse(exchange, POST_ALONE);
        }
        String said = exchange.request().header(CONTENT_TYPE);
        MediaType type = said == null ? null : MediaType.parse(said);
        Problem unreadable = type == null || !takes(type)
                ? TransformProblems.WRONG_TYPE
                : ContentEncoding.isCoded(exchange) ? TransformProblems.ENCODED : null;
        if (unreadable == null) {
            return convert(exchange, type);
        }
        // A JSON client may call an operation without a body.
        return soapClients
                ? refuse(exchange, unreadable)
                : exchange.ifBody(() -> refuse(exchange, unreadable), () -> convert(exchange, null));
    }

    private Outcome convert(FilterContext exchange, @Nullable MediaType type) {
        prepare(exchange);
        String charset = type == null ? "" : type.charset();
        List<BodyEdit> changes = TransformFilter.requestEdits(edits, exchange);
        Conversion conversion =
                soapClients ? conversions.fromOperation(charset, changes) : conversions.toOperation(charset, changes);
        return bodies.convert(exchange, conversion, this::refuse);
    }

    private boolean takes(MediaType type) {
        if (!soapClients) {
            return BodyFormat.of(type.essence()).orElse(null) == BodyFormat.JSON;
        }
        return type.essence().equals(soap.version() == SoapVersion.V1_1 ? "text/xml" : "application/soap+xml");
    }

    private void prepare(FilterContext exchange) {
        if (soapClients) {
            exchange.request().removeClientHeader(ACTION);
            exchange.request().setHeader(ACCEPT, Transform.JSON);
        } else if (soap.version() == SoapVersion.V1_1) {
            exchange.request().setHeader(ACTION, '"' + soap.action() + '"');
            exchange.request().setHeader(ACCEPT, "text/xml");
        } else {
            exchange.request().removeClientHeader(ACTION);
            exchange.request().setHeader(ACCEPT, "application/soap+xml");
        }
        List<BodyEdit> changes = TransformFilter.responseEdits(edits, exchange);
        RequestIds id = exchange.ids();
        ConversionPlan plan = new Plan(changes, id);
        exchange.response().translate(() -> new ResponseConversion(plan, false, maxBytes, workers, id));
        exchange.response().decode(Long.MAX_VALUE, plan::reads);
    }

    /** SOAP clients receive this filter's rejections as faults. */
    private Outcome refuse(FilterContext exchange, Problem problem) {
        if (!soapClients) {
            return exchange.deny(problem);
        }
        try {
            Conversion.Converted fault = conversions.fault(problem);
            exchange.response().send(fault.status(), fault.contentType(), fault.body());
        } catch (BodyFault _) {
            exchange.deny(problem);
        }
        return Outcome.RESPONDED;
    }

    private final class Plan implements ConversionPlan {
        private final List<BodyEdit> changes;
        private final RequestIds ids;

        Plan(List<BodyEdit> changes, RequestIds ids) {
            this.changes = new ArrayList<>(changes);
            this.ids = ids;
        }

        @Override
        public @Nullable Conversion conversion(ConversionHead head) {
            MediaType type = MediaType.parse(head.type());
            BodyFormat format =
                    type == null ? null : BodyFormat.of(type.essence()).orElse(null);
            if (soapClients) {
                boolean readable = format == BodyFormat.JSON || head.status() >= 400 || head.status() == 204;
                return readable ? conversions.toResponse(type == null ? "" : type.charset(), changes) : null;
            }
            // A success has to be an envelope whatever its type says. Errors may come from a server in front of the
            // service.
            return format == BodyFormat.XML || head.status() < 300
                    ? conversions.fromResponse(type == null ? "" : type.charset(), changes, ids)
                    : null;
        }

        @Override
        public boolean converts() {
            return true;
        }

        @Override
        public boolean edits(int status) {
            return BodyEdit.anyAppliesTo(changes, status);
        }

        @Override
        public String vary() {
            return "";
        }
    }

    /** The four conversions between JSON and SOAP for one operation. Thread-safe. */
    private static final class SoapConversions {
        private static final String JSON = Transform.JSON;
        private static final String PROBLEM = "application/problem+json";
        private static final int BAD_REQUEST = 400;
        private static final int SERVER_ERROR = 500;
        private static final int BAD_GATEWAY = 502;

        private final Soap soap;
        private final Transform.Xml form;
        private final JsonCodec json;
        private final int depth;

        SoapConversions(Transform policy, Soap soap) {
            this.soap = soap;
            this.form = policy.xml();
            this.depth = policy.depth();
            this.json = new JsonCodec(depth);
        }

        /** The SOAP content type. */
        String contentType() {
            return soap.version() == SoapVersion.V1_1
                    ? "text/xml; charset=utf-8"
                    : "application/soap+xml; charset=utf-8"
                            + (soap.action().isEmpty() ? "" : "; action=\"" + soap.action() + '"');
        }

        private static JsonNode edited(JsonNode tree, List<BodyEdit> edits, int status, boolean onLoop)
                throws BodyFault {
            JsonNode edited = tree;
            for (BodyEdit edit : edits) {
                edited = Objects.requireNonNullElse(edit.edit(edited, status, onLoop), edited);
            }
            return edited;
        }

        private JsonNode tree(byte[] body, String charset) throws BodyFault {
            return body.length == 0 ? JsonNodeFactory.instance.objectNode() : json.read(body, charset);
        }

        /** Converts a JSON request to SOAP. */
        Conversion toOperation(String charset, List<BodyEdit> edits) {
            return new SoapConversion(contentType(), edits) {
                @Override
                public Converted convert(byte[] body, int status, boolean onLoop) throws BodyFault {
                    JsonNode value = edited(tree(body, charset), edits, status, onLoop);
                    byte[] envelope = SoapMessage.write(
                            soap.version(),
                            soap.namespace(),
                            soap.operation(),
                            value,
                            soap.qualified(),
                            soap.header(),
                            form);
                    return new Converted(status, contentType(), envelope);
                }
            };
        }

        /** Converts a SOAP response to JSON, and a fault to a problem. */
        Conversion fromResponse(String charset, List<BodyEdit> edits, RequestIds ids) {
            return new SoapConversion(JSON, edits) {
                // A one-way operation has no envelope in its response (WS-I Basic Profile 1.1, R2714).
                @Override
                public boolean acceptsEmptyBody() {
                    return false;
                }

                @Override
                public Converted convert(byte[] body, int status, boolean onLoop) throws BodyFault {
                    SoapMessage message = SoapMessage.read(body, charset, soap.version(), form, depth);
                    if (message.isFault(soap.version())) {
                        return problem(message, ids);
                    }
                    if (!message.name().isEmpty() && !message.name().equals(soap.answer())) {
                        throw BodyFault.malformed("The SOAP body is not " + soap.answer());
                    }
                    return new Converted(status, JSON, JsonCodec.text(edited(message.value(), edits, status, onLoop)));
                }
            };
        }

        private static Conversion.Converted problem(SoapMessage fault, RequestIds ids) throws BodyFault {
            String code = fault.faultCode();
            boolean sender = code.equals("Client") || code.equals("Sender");
            Problem problem = Problem.of(
                            sender ? BAD_REQUEST : BAD_GATEWAY, "soap-fault", "The upstream returned a SOAP fault")
                    .withDetail(fault.faultReason());
            ObjectNode tree = ProblemText.tree(problem, ids);
            ObjectNode said = tree.putObject("fault").put("code", code);
            if (!fault.faultDetail().isMissingNode()) {
                said.set("detail", fault.faultDetail());
            }
            return new Conversion.Converted(problem.status(), PROBLEM, JsonCodec.text(tree));
        }

        /** Converts a SOAP request to JSON. */
        Conversion fromOperation(String charset, List<BodyEdit> edits) {
            return new SoapConversion(JSON, edits) {
                @Override
                public Converted convert(byte[] body, int status, boolean onLoop) throws BodyFault {
                    SoapMessage message = SoapMessage.read(body, charset, soap.version(), form, depth);
                    if (message.mustUnderstand()) {
                        throw new BodyFault(
                                Problem.of(400, "soap-must-understand", "A mandatory SOAP header is not supported"));
                    }
                    if (!message.name().equals(soap.operation())
                            || !message.namespace().equals(soap.namespace())) {
                        throw BodyFault.malformed(
                                "The SOAP body is not " + soap.operation() + " of " + soap.namespace());
                    }
                    return new Converted(status, JSON, JsonCodec.text(edited(message.value(), edits, status, onLoop)));
                }
            };
        }

        /** Converts a JSON response to SOAP, and an error to a fault. */
        Conversion toResponse(String charset, List<BodyEdit> edits) {
            return new SoapConversion(contentType(), edits) {
                @Override
                public Converted convert(byte[] body, int status, boolean onLoop) throws BodyFault {
                    if (status >= BAD_REQUEST) {
                        return fault(status, error(body, charset));
                    }
                    JsonNode value = edited(tree(body, charset), edits, status, onLoop);
                    ObjectNode members = value instanceof ObjectNode object
                            ? object
                            : JsonNodeFactory.instance.objectNode().set("return", value);
                    byte[] envelope = SoapMessage.write(
                            soap.version(), soap.namespace(), soap.answer(), members, soap.qualified(), Map.of(), form);
                    return new Converted(200, contentType(), envelope);
                }
            };
        }

        /** An error is reported even if its body is malformed. */
        private JsonNode error(byte[] body, String charset) {
            try {
                return tree(body, charset);
            } catch (BodyFault _) {
                return JsonNodeFactory.instance.objectNode();
            }
        }

        private Conversion.Converted fault(int status, JsonNode said) throws BodyFault {
            String title = said.path("title").asString("");
            String detail = said.path("detail").asString("");
            String reason = title.isEmpty()
                    ? "The upstream returned " + status
                    : detail.isEmpty() ? title : title + ": " + detail;
            ObjectNode details = JsonNodeFactory.instance.objectNode();
            if (said instanceof ObjectNode object && !object.isEmpty()) {
                details.putObject("problem").put("@xmlns", "urn:ietf:rfc:7807").setAll(object);
            }
            return fault(status < SERVER_ERROR, "", reason, details);
        }

        /** A fault for one of the gateway's own problems. */
        Conversion.Converted fault(Problem problem) throws BodyFault {
            String detail = problem.detail().isEmpty() ? "" : ": " + problem.detail();
            String code = problem.type().equals("soap-must-understand") ? "MustUnderstand" : "";
            return fault(
                    problem.status() < SERVER_ERROR,
                    code,
                    problem.title() + detail,
                    JsonNodeFactory.instance.objectNode());
        }

        private Conversion.Converted fault(boolean sender, String code, String reason, JsonNode detail)
                throws BodyFault {
            boolean first = soap.version() == SoapVersion.V1_1;
            String usual = sender ? first ? "Client" : "Sender" : first ? "Server" : "Receiver";
            // SOAP 1.1 §6.2: always 500. SOAP 1.2 part 2 §7.5.2.2: 400 for sender faults.
            int status = sender && !first && code.isEmpty() ? BAD_REQUEST : SERVER_ERROR;
            byte[] envelope = SoapMessage.fault(soap.version(), code.isEmpty() ? usual : code, reason, detail, form);
            return new Conversion.Converted(status, contentType(), envelope);
        }

        private abstract static class SoapConversion implements Conversion {
            private final String contentType;
            private final List<BodyEdit> edits;

            SoapConversion(String contentType, List<BodyEdit> edits) {
                this.contentType = contentType;
                this.edits = edits;
            }

            @Override
            public List<BodyEdit> edits() {
                return edits;
            }

            @Override
            public String contentType() {
                return contentType;
            }

            @Override
            public boolean acceptsEmptyBody() {
                return true;
            }
        }
    }
}
