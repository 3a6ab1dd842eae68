package io.weir.policy.transform.format;

import com.ctc.wstx.api.WstxInputProperties;
import com.ctc.wstx.stax.WstxInputFactory;
import io.weir.policy.transform.Transform;
import io.weir.policy.transform.format.TextBytes.XmlCharsets;
import io.weir.policy.transform.format.XmlElement.XmlNames;
import java.io.StringReader;
import java.util.Optional;
import javax.xml.stream.Location;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.codehaus.stax2.XMLInputFactory2;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** XML 1.0 by the convention of docs/reference/policies/transform.md. */
public final class XmlCodec implements Codec {
    private final Transform.Xml form;
    private final int depth;

    /** @param depth the maximum nesting depth */
    public XmlCodec(Transform.Xml form, int depth) {
        this.form = form;
        this.depth = depth;
    }

    @Override
    public JsonNode read(byte[] body, String charset) throws BodyFault {
        return XmlReader.read(XmlCharsets.decode(body, charset), form, depth);
    }

    @Override
    public Editable readEditable(byte[] body, String charset) throws BodyFault {
        ElementOrder order = new ElementOrder();
        JsonNode tree = XmlReader.parse(XmlCharsets.decode(body, charset), form, depth, false, order)
                .tree();
        return new Editable(tree, edited -> new XmlWriter(form, order).document(edited));
    }

    @Override
    public byte[] write(JsonNode tree) throws BodyFault {
        return new XmlWriter(form).document(tree);
    }

    /** The same as {@link #write} of what {@link JsonCodec} reads from UTF-8, but faster. Null if the body needs that way. */
    public byte @Nullable [] fromJson(byte[] json) {
        return JsonToXml.convert(json, form, depth);
    }

    /**
     * Parses one XML document into a tree. DTDs are not allowed, so there are no custom entities, default attributes or
     * external fetches. Single use.
     */
    static final class XmlReader {
        private static final int MAX_ATTRIBUTES = 256;
        private static final int MAX_ATTRIBUTE_LENGTH = 64 * 1024;
        private static final int MAX_DEPTH = 256;
        private static final XMLInputFactory FACTORY = factory();

        private final XMLStreamReader xml;
        private final Transform.Xml form;
        private final int depth;
        private int values;
        private boolean wrapper;
        private @Nullable XmlElement root;

        private final boolean bare;

        private final @Nullable ElementOrder order;

        private XmlReader(
                XMLStreamReader xml, Transform.Xml form, int depth, boolean bare, @Nullable ElementOrder order) {
            this.order = order;
            this.bare = bare;
            this.xml = xml;
            this.form = form;
            this.depth = depth;
        }

        private static XMLInputFactory factory() {
            WstxInputFactory factory = new WstxInputFactory();
            factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
            factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
            factory.setProperty(XMLInputFactory.IS_NAMESPACE_AWARE, true);
            factory.setProperty(XMLInputFactory2.P_LAZY_PARSING, false);
            factory.setProperty(XMLInputFactory.IS_COALESCING, true);
            factory.setProperty(XMLInputFactory.IS_VALIDATING, false);
            factory.setProperty(WstxInputProperties.P_MAX_ATTRIBUTES_PER_ELEMENT, MAX_ATTRIBUTES);
            factory.setProperty(WstxInputProperties.P_MAX_ATTRIBUTE_SIZE, MAX_ATTRIBUTE_LENGTH);
            factory.setProperty(WstxInputProperties.P_MAX_ELEMENT_DEPTH, MAX_DEPTH);
            factory.setXMLResolver((_, _, _, _) -> {
                throw new XMLStreamException("external resources are not fetched");
            });
            return factory;
        }

        static JsonNode read(String text, Transform.Xml form, int depth) throws BodyFault {
            return parse(text, form, depth, false, null).tree();
        }

        /** The root element, with local names and without namespace declarations. */
        static XmlElement bare(String text, Transform.Xml form, int depth) throws BodyFault {
            return parse(text, form, depth, true, null).root();
        }

        private static XmlReader parse(
                String text, Transform.Xml form, int depth, boolean bare, @Nullable ElementOrder order)
                throws BodyFault {
            try {
                XMLStreamReader xml = FACTORY.createXMLStreamReader(new StringReader(text));
                try {
                    XmlReader reader = new XmlReader(xml, form, depth, bare, order);
                    reader.document();
                    return reader;
                } finally {
                    xml.close();
                }
            } catch (XMLStreamException e) {
                throw malformed(e.getLocation());
            }
        }

        /** Omits the parser's message, which quotes the input. */
        private static BodyFault malformed(@Nullable Location at) {
            return BodyFault.malformed(
                    at == null
                            ? "The body is invalid or unsupported XML"
                            : "The body is invalid or unsupported XML: line " + at.getLineNumber() + ", column "
                                    + at.getColumnNumber());
        }

        private void document() throws XMLStreamException, BodyFault {
            if ("1.1".equals(xml.getVersion())) {
                throw BodyFault.malformed("XML 1.1 is not supported");
            }
            while (xml.hasNext()) {
                int event = xml.next();
                if (event == XMLStreamConstants.DTD) {
                    throw BodyFault.malformed("The body has a document type, which is not allowed");
                } else if (event == XMLStreamConstants.START_ELEMENT) {
                    wrapper = isOwn("value");
                    root = element(1);
                }
            }
        }

        private XmlElement root() throws BodyFault {
            XmlElement known = root;
            if (known == null) {
                throw BodyFault.malformed("The body has no element");
            }
            return known;
        }

        private JsonNode tree() throws BodyFault {
            XmlElement known = root();
            Optional<String> expected = form.root();
            if (expected.isPresent() && !expected.get().equals(known.local())) {
                throw BodyFault.malformed("The root element is not " + expected.get());
            }
            if (wrapper || expected.isPresent()) {
                return known.value();
            }
            return JsonNodeFactory.instance.objectNode().set(TreeBuilder.wellFormed(known.name()), known.value());
        }

        private boolean isOwn(String name) {
            return XmlNames.WEIR.equals(xml.getNamespaceURI()) && name.equals(xml.getLocalName());
        }

        /** Reads the current element to its end tag. */
        private XmlElement element(int level) throws XMLStreamException, BodyFault {
            if (level > depth) {
                throw TreeBuilder.tooDeep(depth);
            }
            XmlElement element = new XmlElement(xml, form, bare, order);
            count(1 + xml.getAttributeCount());
            while (true) {
                switch (xml.next()) {
                    case XMLStreamConstants.START_ELEMENT -> element.child(element(level + 1));
                    case XMLStreamConstants.CHARACTERS, XMLStreamConstants.CDATA, XMLStreamConstants.SPACE ->
                        element.text(xml.getText());
                    case XMLStreamConstants.END_ELEMENT -> {
                        return element;
                    }
                    case XMLStreamConstants.ENTITY_REFERENCE, XMLStreamConstants.DTD ->
                        throw BodyFault.malformed("The body refers to an entity, which is not allowed");
                    default -> {}
                }
            }
        }

        private void count(int more) throws BodyFault {
            values += more;
            if (values > TreeBuilder.MAX_VALUES) {
                throw TreeBuilder.tooMany();
            }
        }
    }
}
