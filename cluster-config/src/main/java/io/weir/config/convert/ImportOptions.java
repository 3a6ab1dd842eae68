package io.weir.config.convert;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BinaryOperator;

/**
 * What the source of an import does not contain. Texts are empty where nothing is given.
 *
 * @param fill replaces variables; takes the text and the name of the file, and of each that it includes
 * @param backend the URL of the backend of an OpenAPI description
 * @param issuer of its bearer tokens
 * @param audience of its bearer tokens
 * @param backendChecksCredentials whether its security is left to the backend
 */
public record ImportOptions(
        BinaryOperator<String> fill, String backend, String issuer, String audience, boolean backendChecksCredentials) {
    public static final ImportOptions NONE = new ImportOptions((text, file) -> text, "", "", "", false);

    String read(Path file) throws IOException {
        return filled(Conversion.read(file), file);
    }

    String filled(String text, Path file) {
        return fill.apply(text, file.toString());
    }
}
