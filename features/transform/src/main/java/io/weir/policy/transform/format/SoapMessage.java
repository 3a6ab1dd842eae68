package io.weir.policy.transform.format;

import io.weir.policy.transform.Transform;
import io.weir.policy.transform.Transform.SoapVersion;
import io.weir.policy.transform.format.TextBytes.XmlCharsets;
import io.weir.policy.transform.format.XmlCodec.XmlReader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A parsed SOAP envelope (SOAP 1.1 §4, SOAP 1.2 part 1 §5), without prefixes and namespace declarations.
 *
 * @param namespace of the body's single element
 * @param name its local name
 * @param value its content; an empty element is an empty object
 * @param mustUnderstand whether a header has {@code mustUnderstand}
 */
public record SoapMessage(String namespace, String name, JsonNode value, boolean mustUnderstand) {
    private static final Map<SoapVersion, String> ENVELOPES = Map.of(
            SoapVersion.V1_1, "http://schemas.xmlsoap.org/soap/envelope/",
            SoapVersion.V1_2, "http://www.w3.org/2003/05/soap-envelope");

    /** The envelope namespace of this version. */
    public static String namespace(SoapVersion version) {
        return ENVELOPES.getOrDefault(version, "");
    }

    /** @throws BodyFault if it is not an envelope of this version */
    public static SoapMessage read(byte[] body, String charset, SoapVersion version, Transform.Xml form, int depth)
            throws BodyFault {
        XmlElement envelope = XmlReader.bare(XmlCharsets.decode(body, charset), form, depth);
        String own = namespace(version);
        if (!envelope.isNamed(own, "Envelope")) {
            throw BodyFault.malformed("The body is not an envelope of SOAP " + version.spelling());
        }
        List<XmlElement> bodies = envelope.children("Body");
        if (bodies.size() != 1 || !bodies.getFirst().isNamed(own, "Body")) {
            throw BodyFault.malformed("The SOAP envelope has no body");
        }
        boolean obliges = false;
        for (XmlElement header : envelope.children("Header")) {
            for (XmlElement block : header.children()) {
                obliges |= block.isTrue("@mustUnderstand");
            }
        }
        List<XmlElement> elements = bodies.getFirst().children();
        if (elements.size() > 1) {
            throw BodyFault.malformed("The SOAP body has more than one element");
        }
        if (elements.isEmpty()) {
            return new SoapMessage("", "", JsonNodeFactory.instance.objectNode(), obliges);
        }
        XmlElement only = elements.getFirst();
        return new SoapMessage(only.namespace(), only.name(), orObject(only.value()), obliges);
    }

    private static JsonNode orObject(JsonNode value) {
        return value.isString() && value.stringValue().isBlank() ? JsonNodeFactory.instance.objectNode() : value;
    }

    /** Whether the body is a SOAP fault. */
    public boolean isFault(SoapVersion version) {
        return name.equals("Fault") && namespace.equals(namespace(version));
    }

    /**
     * Writes an envelope.
     *
     * @param qualified whether child elements are also in the namespace
     * @param header the SOAP header elements and their text
     */
    public static byte[] write(
            SoapVersion version,
            String namespace,
            String name,
            JsonNode value,
            boolean qualified,
            Map<String, String> header,
            Transform.Xml form)
            throws BodyFault {
        JsonNodeFactory nodes = JsonNodeFactory.instance;
        if (!(value instanceof ObjectNode members)) {
            throw BodyFault.unconvertible("A SOAP message requires an object");
        }
        // The namespace is set last, so that client members cannot override it.
        ObjectNode content = nodes.objectNode();
        content.setAll(members);
        content.put(qualified ? "@xmlns" : "@xmlns:m", namespace);
        ObjectNode envelope = nodes.objectNode().put("@xmlns:soap", namespace(version));
        if (!header.isEmpty()) {
            ObjectNode blocks = envelope.putObject("soap:Header").put("@xmlns:m", namespace);
            header.forEach((element, text) -> blocks.put("m:" + element, text));
        }
        envelope.putObject("soap:Body").set(qualified ? name : "m:" + name, content);
        return document(envelope, form);
    }

    /** Writes an envelope with a fault. */
    public static byte[] fault(SoapVersion version, String code, String reason, JsonNode detail, Transform.Xml form)
            throws BodyFault {
        ObjectNode envelope = JsonNodeFactory.instance.objectNode().put("@xmlns:soap", namespace(version));
        ObjectNode fault = envelope.putObject("soap:Body").putObject("soap:Fault");
        String details;
        if (version == SoapVersion.V1_1) {
            fault.put("faultcode", "soap:" + code).put("faultstring", reason);
            details = "detail";
        } else {
            fault.putObject("soap:Code").put("soap:Value", "soap:" + code);
            fault.putObject("soap:Reason")
                    .putObject("soap:Text")
                    .put("@xml:lang", "en")
                    .put("#text", reason);
            details = "soap:Detail";
        }
        if (!detail.isEmpty()) {
            fault.set(details, detail);
        }
        return document(envelope, form);
    }

    private static byte[] document(ObjectNode envelope, Transform.Xml form) throws BodyFault {
        Transform.Xml plain = new Transform.Xml(Optional.empty(), form.types(), form.arrays(), form.texts(), false);
        return new XmlWriter(plain)
                .document(JsonNodeFactory.instance.objectNode().set("soap:Envelope", envelope));
    }

    /** The fault code, without its prefix and any dotted suffix. */
    public String faultCode() {
        JsonNode code = value.has("faultcode")
                ? value.get("faultcode")
                : value.path("Code").path("Value");
        String text = textOf(code);
        String local = text.substring(text.indexOf(':') + 1);
        int dot = local.indexOf('.');
        return dot < 0 ? local : local.substring(0, dot);
    }

    public String faultReason() {
        JsonNode reason = value.has("faultstring")
                ? value.get("faultstring")
                : value.path("Reason").path("Text");
        return textOf(reason instanceof ArrayNode several ? several.path(0) : reason);
    }

    /** The fault's detail; a missing node if absent. */
    public JsonNode faultDetail() {
        return value.has("detail") ? value.get("detail") : value.path("Detail");
    }

    private static String textOf(JsonNode node) {
        JsonNode text = node.isObject() ? node.path("#text") : node;
        return text.asString("").strip();
    }
}
