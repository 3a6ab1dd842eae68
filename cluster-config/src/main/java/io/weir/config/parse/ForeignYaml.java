package io.weir.config.parse;

import io.weir.config.parse.SyntaxNode.SyntaxException;
import java.io.IOException;

/** Reads the YAML or JSON of another product, for an import. Stateless, thread-safe. */
public final class ForeignYaml {
    private ForeignYaml() {}

    /**
     * Of a key that appears twice, the last value counts, as it does in those products.
     *
     * @throws IOException with the file and the line of the mistake
     */
    public static SyntaxNode.Mapping read(String text, String file) throws IOException {
        // YAML allows no tabs where JSON has them.
        String yaml = ConfigText.isJson(text) ? text.replace('\t', ' ') : text;
        try {
            if (YamlTree.readForeign(yaml) instanceof SyntaxNode.Mapping root) {
                return root;
            }
            throw new IOException(file + ":1: is not a mapping (expected YAML or JSON)");
        } catch (SyntaxException e) {
            throw new IOException(file + ":" + e.at().line() + ": " + e.reason() + " (expected YAML or JSON)", e);
        }
    }
}
