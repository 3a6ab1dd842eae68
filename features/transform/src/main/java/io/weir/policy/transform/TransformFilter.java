package io.weir.policy.transform;

import io.weir.config.model.BodyFormat;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.RequestIds;
import io.weir.policy.api.support.ContentEncoding;
import io.weir.policy.api.support.EditableFormats;
import io.weir.policy.api.support.Preconditions;
import io.weir.policy.transform.BodyEdits.BodyEdit;
import io.weir.policy.transform.ResponseConversion.ConversionHead;
import io.weir.policy.transform.ResponseConversion.ConversionPlan;
import io.weir.policy.transform.format.CborCodec;
import io.weir.policy.transform.format.Codec;
import io.weir.policy.transform.format.CsvCodec;
import io.weir.policy.transform.format.FormCodec;
import io.weir.policy.transform.format.JsonCodec;
import io.weir.policy.transform.format.MsgpackCodec;
import io.weir.policy.transform.format.NdjsonCodec;
import io.weir.policy.transform.format.ProblemXmlCodec;
import io.weir.policy.transform.format.XmlCodec;
import io.weir.policy.transform.format.YamlCodec;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.value.AcceptHeader;
import io.weir.protocol.http.value.MediaType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts request bodies to the backend's format and response bodies to the client's, with optional edits. Each body
 * is parsed once and serialized once. Thread-safe.
 */
public final class TransformFilter implements Filter {
    private static final HeaderName CONTENT_TYPE = HeaderName.of("content-type");
    private static final HeaderName ACCEPT = HeaderName.of("accept");
    private static final Problem NOT_EDITABLE =
            TransformProblems.WRONG_TYPE.withDetail("A body of this media type cannot be edited");

    private final Formats formats;
    private final Transform.@Nullable Request request;
    private final Transform.@Nullable Response response;
    private final List<BodyEdits> edits;
    private final int maxBytes;
    private final BoundedWork workers;
    private final RequestBodyConverter bodies;

    /** @param edits for requests in this order, for responses in the reverse one */
    public static Filter of(Transform policy, List<BodyEdits> edits, BoundedWork workers) {
        return policy.soap()
                .<Filter>map(soap -> new SoapFilter(policy, soap, edits, workers))
                .orElseGet(() -> new TransformFilter(policy, edits, workers));
    }

    private TransformFilter(Transform policy, List<BodyEdits> edits, BoundedWork workers) {
        this.formats = new Formats(policy);
        this.request = policy.request().filter(side -> !side.accept().isEmpty()).orElse(null);
        this.response =
                policy.response().filter(side -> !side.offer().isEmpty()).orElse(null);
        this.edits = List.copyOf(edits);
        this.maxBytes = policy.bodyBytes();
        this.workers = workers;
        this.bodies = new RequestBodyConverter(policy.bodyBytes(), workers);
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        List<BodyEdit> changes = responseEdits(edits, exchange);
        // A backend may ignore the handshake, and send its usual response.
        if (exchange.isWebSocket() && !BodyEdit.anyHides(changes, 200)) {
            return Outcome.CONTINUE;
        }
        Problem refused = prepareResponse(exchange, changes);
        if (refused != null) {
            exchange.response().addHeader("Vary", "Accept");
            return exchange.deny(refused);
        }
        return exchange.body().length() == 0 ? Outcome.CONTINUE : body(exchange);
    }

    /** Returns null if a format acceptable to the client is available. */
    private @Nullable Problem prepareResponse(FilterContext exchange, List<BodyEdit> changes) {
        Transform.Response offer = response;
        if (offer == null && changes.isEmpty()) {
            return null;
        }
        ConversionPlan plan =
                offer == null ? new NegotiatedResponse(formats, "", "", changes) : plan(exchange, offer, changes);
        if (plan == null) {
            return TransformProblems.NOT_ACCEPTABLE.withDetail(
                    "Available media types: " + String.join(", ", offer == null ? List.of() : offer.offer()));
        }
        if (offer == null && plan.hides(200)) {
            boolean projects = changes.stream().anyMatch(BodyEdit::projects);
            EditableFormats.request(exchange.request(), type -> isEditable(type, projects));
        }
        if (plan.converts() || plan.edits(206)) {
            Preconditions.withholdByteRange(exchange);
        }
        boolean head = exchange.head().method() == Method.HEAD;
        RequestIds id = exchange.ids();
        exchange.response().translate(() -> new ResponseConversion(plan, head, maxBytes, workers, id));
        exchange.response()
                .decode(Long.MAX_VALUE, plan::reads); // converted bodies have their own limit; others need none
        return null;
    }

    /** A projection is written for one spelling of the data, which XML and CSV do not share with the other formats. */
    private static boolean isEditable(String type, boolean projects) {
        BodyFormat format = BodyFormat.of(type).orElse(null);
        return format != null && !NegotiatedResponse.isDocument(type) && !(projects && Formats.isForeign(format));
    }

    private @Nullable ConversionPlan plan(FilterContext exchange, Transform.Response offer, List<BodyEdit> changes) {
        String accept = exchange.request().header(ACCEPT);
        int chosen = AcceptHeader.choose(accept == null ? "" : accept, offer.offer());
        if (chosen < 0) {
            return null;
        }
        exchange.request().setHeader(ACCEPT, offer.from());
        return new NegotiatedResponse(formats, offer.offer().get(chosen), offer.from(), changes);
    }

    private Outcome body(FilterContext exchange) {
        List<BodyEdit> changes = requestEdits(edits, exchange);
        String said = exchange.request().header(CONTENT_TYPE);
        MediaType type = said == null ? null : MediaType.parse(said);
        Transform.Request taken = request;
        BodyFormat own = type == null ? null : BodyFormat.of(type.essence()).orElse(null);
        boolean isFile =
                type != null && BodyFormat.isFile(type.essence()) && (taken == null || !taken.names(type.essence()));
        if (taken != null && (own == null || !(isFile ? isOf(taken.to(), own) : takes(taken, own)))) {
            return reject(exchange, TransformProblems.WRONG_TYPE, accepted(taken));
        }
        if (isFile) {
            return Outcome.CONTINUE;
        }
        if (said == null || type == null || own == null) {
            return changes.isEmpty() ? Outcome.CONTINUE : reject(exchange, NOT_EDITABLE, Transform.JSON);
        }
        BodyFormat wanted = taken == null ? own : BodyFormat.of(taken.to()).orElse(own);
        if (own == wanted && changes.isEmpty()) {
            return Outcome.CONTINUE;
        }
        if (ContentEncoding.isCoded(exchange)) {
            return exchange.ifBody(() -> exchange.deny(TransformProblems.ENCODED), () -> Outcome.CONTINUE);
        }
        String contentType = own == wanted || taken == null ? MediaType.inUtf8(said) : Formats.contentType(taken.to());
        List<BodyEdit> fitted = taken == null ? formats.fit(changes, own) : changes;
        Conversion conversion =
                new TreeConversion(formats.of(own), type.charset(), fitted, formats.of(wanted), contentType);
        return bodies.convert(exchange, conversion, FilterContext::deny);
    }

    private static Outcome reject(FilterContext exchange, Problem problem, String accepted) {
        return exchange.ifBody(
                () -> {
                    exchange.response().addHeader("Accept", accepted);
                    return exchange.deny(problem);
                },
                () -> Outcome.CONTINUE);
    }

    /** In configuration order. */
    static List<BodyEdit> requestEdits(List<BodyEdits> edits, FilterContext exchange) {
        List<BodyEdit> changes = new ArrayList<>(edits.size());
        for (BodyEdits one : edits) {
            BodyEdit edit = one.request(exchange);
            if (edit != null) {
                changes.add(edit);
            }
        }
        return changes;
    }

    /** In reverse order. */
    static List<BodyEdit> responseEdits(List<BodyEdits> edits, FilterContext exchange) {
        List<BodyEdit> changes = new ArrayList<>(edits.size());
        for (int i = edits.size() - 1; i >= 0; i--) {
            BodyEdit edit = edits.get(i).response(exchange);
            if (edit != null) {
                changes.add(edit);
            }
        }
        return changes;
    }

    private static boolean takes(Transform.Request taken, BodyFormat format) {
        if (isOf(taken.to(), format)) {
            return true;
        }
        for (String type : taken.accept()) {
            if (isOf(type, format)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isOf(String type, BodyFormat format) {
        return BodyFormat.of(type).orElse(null) == format;
    }

    private static String accepted(Transform.Request taken) {
        List<String> types = new ArrayList<>(taken.accept());
        if (!types.contains(taken.to())) {
            types.add(taken.to());
        }
        return String.join(", ", types);
    }

    /**
     * The result of content negotiation.
     *
     * @param chosen empty if no formats are offered, and the response keeps its type
     * @param edits applied in order
     */
    private record NegotiatedResponse(Formats formats, String chosen, String from, List<BodyEdit> edits)
            implements ConversionPlan {
        private static final String PROBLEM_JSON = "application/problem+json";
        private static final String PROBLEM_XML = "application/problem+xml";

        @Override
        public @Nullable Conversion conversion(ConversionHead head) {
            MediaType type = MediaType.parse(head.type());
            BodyFormat own = type == null ? null : BodyFormat.of(type.essence()).orElse(null);
            if (type == null
                    || own == null
                    || isDocument(type.essence()) && !type.essence().equals(from)) {
                return null;
            }
            BodyFormat wanted = chosen.isEmpty() ? own : BodyFormat.of(chosen).orElse(own);
            if (wanted == BodyFormat.CSV && head.status() >= 400) {
                wanted = own; // an error is no table
            }
            if (own == wanted && !changes(head.status())) {
                return null;
            }
            boolean problem =
                    type.essence().equals(PROBLEM_JSON) || type.essence().equals(PROBLEM_XML);
            if (problem) {
                return problem(head, type, own, wanted);
            }
            String contentType = own == wanted ? MediaType.inUtf8(head.type()) : Formats.contentType(chosen);
            List<BodyEdit> fitted = isOf(from, own) ? edits : formats.fit(edits, own);
            return new TreeConversion(formats.of(own), type.charset(), fitted, formats.of(wanted), contentType);
        }

        /** A picture or a page is no data, even if it is written in XML or JSON. */
        private static boolean isDocument(String type) {
            return BodyFormat.isFile(type) || type.equals("application/xhtml+xml");
        }

        /** Problems have JSON and XML forms (RFC 9457, appendix B); a client that wants another format gets the backend's. */
        private @Nullable Conversion problem(ConversionHead head, MediaType type, BodyFormat own, BodyFormat wanted) {
            Codec xml = new ProblemXmlCodec(formats.depth());
            if (own == BodyFormat.JSON && wanted == BodyFormat.XML) {
                return conversion(formats.of(own), type, xml, PROBLEM_XML);
            }
            if (own == BodyFormat.XML && wanted == BodyFormat.JSON) {
                return conversion(xml, type, formats.of(wanted), PROBLEM_JSON);
            }
            Codec same = own == BodyFormat.XML ? xml : formats.of(own);
            return changes(head.status()) ? conversion(same, type, same, MediaType.inUtf8(head.type())) : null;
        }

        private boolean changes(int status) {
            return edits(status) || hides(status);
        }

        @Override
        public boolean hides(int status) {
            return BodyEdit.anyHides(edits, status);
        }

        private Conversion conversion(Codec reads, MediaType type, Codec writes, String contentType) {
            return new TreeConversion(reads, type.charset(), edits, writes, contentType);
        }

        @Override
        public boolean converts() {
            return BodyEdit.anyAppliesTo(edits, 200) || !BodyFormat.of(chosen).equals(BodyFormat.of(from));
        }

        @Override
        public boolean edits(int status) {
            return BodyEdit.anyAppliesTo(edits, status);
        }

        @Override
        public String vary() {
            return chosen.isEmpty() ? "" : "Vary: Accept\r\n";
        }
    }

    /** The codecs configured for one policy. Thread-safe. */
    private static final class Formats {
        private final Transform.Xml xml;
        private final Transform.Types form;
        private final Transform.Csv csv;
        private final int depth;

        Formats(Transform policy) {
            this.xml = policy.xml();
            this.form = policy.form();
            this.csv = policy.csv();
            this.depth = policy.depth();
        }

        int depth() {
            return depth;
        }

        Codec of(BodyFormat format) {
            return switch (format) {
                case JSON -> new JsonCodec(depth);
                case XML -> new XmlCodec(xml, depth);
                case NDJSON -> new NdjsonCodec(depth);
                case YAML -> new YamlCodec(depth);
                case CBOR -> new CborCodec(depth);
                case MSGPACK -> new MsgpackCodec(depth);
                case FORM -> new FormCodec(form, depth);
                case CSV -> new CsvCodec(csv);
            };
        }

        /** The edits for a body in a format that the policy does not name as the backend's, and that a client may have chosen. */
        List<BodyEdit> fit(List<BodyEdit> edits, BodyFormat format) {
            boolean withRoot = format == BodyFormat.XML && xml.root().isEmpty();
            return isForeign(format)
                    ? edits.stream().map(edit -> edit.inForeignFormat(withRoot)).toList()
                    : edits;
        }

        static boolean isForeign(BodyFormat format) {
            return format == BodyFormat.XML || format == BodyFormat.CSV;
        }

        /** Adds a charset if the type does not imply one. */
        static String contentType(String type) {
            boolean text = BodyFormat.of(type)
                    .filter(format -> format == BodyFormat.XML || format == BodyFormat.CSV)
                    .isPresent();
            return text ? type + "; charset=utf-8" : type;
        }
    }
}
