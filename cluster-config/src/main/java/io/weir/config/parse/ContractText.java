package io.weir.config.parse;

import io.weir.config.parse.ParseResult.Mistake;
import io.weir.config.parse.SyntaxNode.SyntaxException;
import java.util.List;
import java.util.Locale;

/** Reads auxiliary YAML or JSON files, such as an OpenAPI description. Stateless, thread-safe. */
public final class ContractText {
    private ContractText() {}

    /**
     * Converts the text to single-line JSON.
     *
     * @param fileName used in errors; {@code .json} forces JSON, otherwise the format is detected
     * @throws UnreadableContractException with all errors
     */
    public static String json(String text, String fileName) throws UnreadableContractException {
        Mistakes mistakes = new Mistakes(fileName);
        try {
            boolean json = fileName.toLowerCase(Locale.ROOT).endsWith(".json")
                    || text.stripLeading().startsWith("{");
            SyntaxNode tree = json ? JsonTree.read(text, mistakes) : YamlTree.read(text, mistakes);
            if (!(tree instanceof SyntaxNode.Mapping)) {
                mistakes.add(tree.at(), "", "is " + tree.kind(), "a mapping");
            }
            String written = JsonValues.ofFile(tree, mistakes);
            if (mistakes.isEmpty()) {
                return written;
            }
        } catch (SyntaxException e) {
            mistakes.add(e.at(), "", e.reason(), "YAML or JSON");
        }
        throw new UnreadableContractException(mistakes.sorted());
    }

    /** The text could not be parsed. */
    public static final class UnreadableContractException extends Exception {
        private static final long serialVersionUID = 1L;
        private static final int SHOWN = 5;

        UnreadableContractException(List<Mistake> mistakes) {
            super(String.join(
                    "; ", mistakes.stream().limit(SHOWN).map(Mistake::toString).toList()));
        }
    }
}
