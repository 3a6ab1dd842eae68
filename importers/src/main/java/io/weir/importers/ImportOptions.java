package io.weir.importers;

import io.weir.protocol.bundle.MaskedText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the source of an import does not contain. Texts are empty where nothing is given.
 *
 * @param environment empty if variables are not filled in
 * @param backend the URL of the backend of an OpenAPI description
 * @param issuer of its bearer tokens
 * @param audience of its bearer tokens
 * @param backendChecksCredentials whether its security is left to the backend
 * @param requiresKeys whether every operation takes an API key, in place of its security
 */
public record ImportOptions(
        Optional<Map<String, String>> environment,
        String backend,
        String issuer,
        String audience,
        boolean backendChecksCredentials,
        boolean requiresKeys,
        Prices prices) {
    public static final ImportOptions NONE = new ImportOptions(Optional.empty(), "", "", "", false);

    /**
     * @param catalogue for the models of a LiteLLM proxy
     * @param providers and {@code models} choose from a catalogue that is imported itself. A model may end in a star
     */
    public record Prices(Optional<Path> catalogue, List<String> providers, List<String> models) {
        public static final Prices NONE = new Prices(Optional.empty(), List.of(), List.of());

        boolean includes(String model) {
            return models.isEmpty()
                    || models.stream()
                            .anyMatch(one ->
                                    one.endsWith("*") ? model.startsWith(one.replace("*", "")) : model.equals(one));
        }
    }

    public ImportOptions(
            Optional<Map<String, String>> environment,
            String backend,
            String issuer,
            String audience,
            boolean backendChecksCredentials) {
        this(environment, backend, issuer, audience, backendChecksCredentials, false, Prices.NONE);
    }

    Statement readYaml(Path file) throws IOException {
        return Statement.ofYaml(masked(Conversion.read(file), file), file.toString());
    }

    /** Empty if it is not set, or if variables are not filled in. */
    Optional<String> variable(String name, Path file) {
        MaskedText reference = masked("${" + name + "}", file);
        String value = reference.unmask(reference.text());
        reference.end();
        return environment.filter(all -> all.containsKey(name)).map(_ -> value);
    }

    MaskedText masked(String text, Path file) {
        return environment
                .map(all -> MaskedText.ofKnown(text, file.toString(), name -> Optional.ofNullable(all.get(name))))
                .orElseGet(() -> MaskedText.unchanged(text));
    }
}
