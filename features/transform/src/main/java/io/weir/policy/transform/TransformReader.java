package io.weir.policy.transform;

import io.weir.config.model.BodyFormat;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.ValueParsers;
import io.weir.config.parse.ValueType;
import io.weir.config.parse.ValueTypes;
import io.weir.policy.transform.Transform.Soap;
import io.weir.policy.transform.Transform.SoapSide;
import io.weir.policy.transform.Transform.SoapVersion;
import io.weir.policy.transform.Transform.Types;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads {@code transform}. */
final class TransformReader {
    private static final ValueType<String> TYPE = ValueType.text(
            "media type",
            TransformReader::type,
            "a media type of JSON, XML, YAML, CBOR, MessagePack, NDJSON, CSV or a form, such as application/json");
    private static final ValueType<String> ELEMENT =
            ValueType.text("element name", TransformReader::element, "the name of an XML element without prefix");
    private static final Pattern MEDIA_TYPE = Pattern.compile("[a-z0-9!#$&^_.+-]{1,100}/[a-z0-9!#$&^_.+-]{1,100}");
    private static final Pattern ELEMENTS = Pattern.compile("[\\p{L}_][\\p{L}\\p{N}._-]{0,99}");
    private static final int MIN_BODY = 1024;
    private static final int MAX_BODY = 64 * 1024 * 1024;

    private TransformReader() {}

    static Transform read(String name, MappingReader fields) {
        Optional<Transform.Request> request = fields.about("Converts and edits request bodies.")
                .child("request", "a mapping with accept, to and body")
                .map(TransformReader::request);
        Optional<Transform.Response> response = fields.about("Converts and edits response bodies.")
                .child("response", "a mapping with offer, from and body")
                .map(side -> response(side, request));
        Transform transform = new Transform(
                name,
                request,
                response,
                SoapReader.read(fields),
                fields.about("How XML is mapped to JSON.")
                        .child("xml", "a mapping such as { root: order }")
                        .map(TransformReader::xml)
                        .orElse(Transform.Xml.DEFAULT),
                fields.about("How forms are mapped to JSON.")
                        .child("form", "a mapping such as { types: inferred }")
                        .map(TransformReader::form)
                        .orElse(Types.TEXT),
                fields.about("How CSV is mapped to JSON.")
                        .child("csv", "a mapping such as { delimiter: \";\" }")
                        .map(TransformReader::csv)
                        .orElse(Transform.Csv.DEFAULT),
                (int) fields.about("The largest body that is converted, which is held in memory."
                                + " Where bodies are streamed, it applies to each item.")
                        .size("max-body", Transform.BODY_BYTES, MIN_BODY, MAX_BODY),
                fields.about("How deeply objects, arrays and elements may be nested.")
                        .integer("max-depth", Transform.DEPTH, 1, 200));
        fields.end();
        check(fields, transform);
        return transform;
    }

    private static void check(MappingReader fields, Transform transform) {
        boolean request = transform.request().isPresent();
        boolean response = transform.response().isPresent();
        if (transform.soap().isPresent() && (request || response)) {
            fields.mistake(
                    request ? "request" : "response",
                    "cannot be combined with soap",
                    "soap alone: it defines both formats");
        } else if (transform.soap().isEmpty() && !request && !response) {
            fields.mistakes().add(fields.place(), "transforms nothing", "request, response or soap");
        }
    }

    private static Transform.Request request(MappingReader fields) {
        Transform.Request request = new Transform.Request(
                fields.about(
                                "The formats that are converted. Requests in other formats"
                                        + " get 415, except those in the format of `to`.",
                                "required, except with `body` alone")
                        .words("accept", TYPE),
                fields.about("The format of the backend.").valueOr("to", TYPE, Transform.JSON),
                BodyStepsReader.read(fields, false));
        fields.end();
        if (request.accept().isEmpty() && (request.body().isEmpty() || fields.has("to"))) {
            fields.missing("accept", "at least one media type");
        }
        return request;
    }

    private static Transform.Response response(MappingReader fields, Optional<Transform.Request> request) {
        String usual = defaultFrom(request);
        fields.renamed("offer", "formats");
        Transform.Response response = new Transform.Response(
                fields.about(
                                "The formats from which clients choose with `Accept`, the preferred one first.",
                                "required, except with `body` alone")
                        .words("formats", TYPE),
                fields.about("The format that the backend is asked for.", "`request.to`, or `application/json`")
                        .valueOr("from", TYPE, usual),
                BodyStepsReader.read(fields, true));
        fields.end();
        if (response.offer().isEmpty() && (response.body().isEmpty() || fields.has("from"))) {
            fields.missing("formats", "at least one media type");
        }
        if (response.offer().stream().distinct().count() != response.offer().size()) {
            fields.mistake("formats", "has a media type twice", "each once");
        }
        return response;
    }

    /** Assumes that backends respond in the request's format, except for forms. */
    static String defaultFrom(Optional<Transform.Request> request) {
        return request.map(Transform.Request::to)
                .filter(to -> BodyFormat.of(to).filter(BodyFormat.FORM::equals).isEmpty())
                .orElse(Transform.JSON);
    }

    private static Optional<String> type(String text) {
        String type = text.toLowerCase(Locale.ROOT);
        return Optional.of(type)
                .filter(one -> MEDIA_TYPE.matcher(one).matches())
                .filter(one -> BodyFormat.of(one).isPresent());
    }

    private static Transform.Xml xml(MappingReader fields) {
        Transform.Xml xml = new Transform.Xml(
                fields.about("The root element, which is then not part of the data.")
                        .value("root", ELEMENT),
                types(fields),
                fields.about("The elements that are always arrays, even if there is only one.")
                        .words("arrays", ELEMENT),
                fields.about("The elements that are always texts, such as postcodes.")
                        .words("texts", ELEMENT),
                fields.about("Writes attributes of `urn:weir:json` for what XML cannot express.")
                        .flag("hints", true));
        fields.end();
        return xml;
    }

    static Optional<String> element(String text) {
        return Optional.of(text).filter(name -> ELEMENTS.matcher(name).matches());
    }

    private static Types form(MappingReader fields) {
        Types types = types(fields);
        fields.end();
        return types;
    }

    private static Transform.Csv csv(MappingReader fields) {
        Transform.Csv csv = new Transform.Csv(
                fields.about("The separator of columns.")
                        .valueOr(
                                "delimiter",
                                ValueType.text(
                                        "a character, or `tab`",
                                        TransformReader::delimiter,
                                        "one character that is not a letter, digit or quote, e.g. \";\", or tab"),
                                Transform.Csv.DEFAULT.delimiter()),
                types(fields),
                !fields.about("Writes `'` before texts that a spreadsheet would run as formulas.")
                        .flag("escape-formulas", true));
        fields.end();
        return csv;
    }

    private static Optional<Character> delimiter(String text) {
        if (text.equals("tab")) {
            return Optional.of('\t');
        }
        boolean good = text.length() == 1
                && text.charAt(0) > ' '
                && text.charAt(0) < 127
                && !Character.isLetterOrDigit(text.charAt(0))
                && text.charAt(0) != '"';
        return good ? Optional.of(text.charAt(0)) : Optional.empty();
    }

    private static Types types(MappingReader fields) {
        return fields.about("With `inferred`, texts that look like numbers and booleans become those.")
                .valueOr("types", ValueType.oneOf(Types.values()), Types.TEXT);
    }

    /** Reads {@code transform.soap}. */
    private static final class SoapReader {
        private static final String EXPECTED =
                "a mapping such as { version: \"1.1\", namespace: \"urn:shop\", operation: GetPrice }";
        private static final String URI = "the URI of a namespace, such as urn:shop";
        private static final String ACTION = "a URI without quotes, or nothing";

        private SoapReader() {}

        static Optional<Soap> read(MappingReader parent) {
            return parent.about("Translates between JSON and SOAP. It takes the place of `request` and `response`.")
                    .child("soap", EXPECTED)
                    .map(SoapReader::soap);
        }

        private static Soap soap(MappingReader fields) {
            String operation =
                    fields.about("The element in the body of requests.").required("operation", ELEMENT, "operation");
            Soap soap = new Soap(
                    fields.about("The version of SOAP.")
                            .valueOr(
                                    "version",
                                    ValueType.oneOf(SoapVersion.values(), SoapVersion::spelling)
                                            .expecting("\"1.1\" or \"1.2\""),
                                    SoapVersion.V1_1),
                    fields.about("The side that uses SOAP. The other one uses JSON.")
                            .valueOr("side", ValueType.oneOf(SoapSide.values()), SoapSide.BACKEND),
                    fields.about("The namespace of the operation.")
                            .required("namespace", ValueType.text("URI", SoapReader::uri, URI), "urn:x"),
                    operation,
                    fields.about("The element in the body of responses.", "the operation, followed by `Response`")
                            .valueOr("answer", ELEMENT, defaultResponseElement(operation)),
                    fields.about("Sent as `SOAPAction`, or as the `action` of the media type.")
                            .valueOr("action", ValueType.text("URI", SoapReader::action, ACTION), ""),
                    fields.about("Whether inner elements are in the namespace (`elementFormDefault`).")
                            .flag("qualified", true),
                    header(fields));
            fields.end();
            if (soap.side() == SoapSide.CLIENT && !soap.header().isEmpty()) {
                fields.mistake("header", "applies only to SOAP backends", "side: backend");
            }
            return soap;
        }

        static String defaultResponseElement(String operation) {
            return operation + "Response";
        }

        private static Map<String, String> header(MappingReader fields) {
            Map<String, String> header = new LinkedHashMap<>();
            fields.about("The elements of the SOAP header for backends, with"
                            + " their texts. Do not put secrets here.")
                    .typedPairs("header", "a mapping of elements to texts", ValueTypes.ASCII, (key, value, place) -> {
                        boolean good = TransformReader.element(key).isPresent()
                                && ValueParsers.nonEmptyHeaderValue(value).isPresent();
                        if (good) {
                            header.put(key, value);
                        } else {
                            fields.mistakes()
                                    .add(
                                            place,
                                            "is not an element with a text",
                                            ELEMENT.expected() + ", and " + ValueParsers.VALUE);
                        }
                    });
            return header;
        }

        private static Optional<String> uri(String text) {
            return Optional.of(text).filter(uri -> !uri.isEmpty()).filter(SoapReader::isUri);
        }

        private static Optional<String> action(String text) {
            return Optional.of(text).filter(SoapReader::isUri);
        }

        private static boolean isUri(String text) {
            return text.length() <= 500
                    && text.chars().allMatch(c -> c > ' ' && c < 127 && "\"<>\\^`{|}".indexOf(c) < 0);
        }
    }
}
