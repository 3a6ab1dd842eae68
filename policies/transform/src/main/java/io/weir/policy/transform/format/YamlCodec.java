package io.weir.policy.transform.format;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * A single YAML 1.2 document with the core schema. Tags, anchors and aliases are not allowed, so the tree is no larger
 * than its text. Keys are always strings.
 */
public final class YamlCodec implements Codec {
    private final int depth;

    /** @param depth the maximum nesting depth */
    public YamlCodec(int depth) {
        this.depth = depth;
    }

    @Override
    public JsonNode read(byte[] body, String charset) throws BodyFault {
        return new YamlReader(depth).read(TextBytes.utf8(body, charset));
    }

    @Override
    public byte[] write(JsonNode tree) {
        return new YamlWriter().write(tree);
    }
}
