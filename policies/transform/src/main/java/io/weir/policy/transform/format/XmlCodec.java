package io.weir.policy.transform.format;

import com.fasterxml.jackson.databind.JsonNode;
import io.weir.policy.transform.Transform;

/** XML 1.0 by the convention of policies/transform/docs/transform.md. */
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
        return XmlReader.read(XmlText.decode(body, charset), form, depth);
    }

    @Override
    public byte[] write(JsonNode tree) throws BodyFault {
        return new XmlWriter(form).document(tree);
    }
}
