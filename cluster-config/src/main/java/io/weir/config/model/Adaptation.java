package io.weir.config.model;

import java.util.List;
import java.util.Optional;

/**
 * Defines an API version by translating to and from another.
 *
 * @param from the other version, which may itself be adapted
 * @param bodyBytes larger JSON bodies are rejected
 * @param request rules from this version to the other
 * @param response rules from the other version to this one, for statuses below 400
 * @param errors the same for all other statuses
 * @param examples must pass for the configuration to be valid
 * @param exampleFile further examples in a file on each node ({@code file:PATH})
 */
public record Adaptation(
        String from,
        int bodyBytes,
        List<AdaptationRule> request,
        List<AdaptationRule> response,
        List<AdaptationRule> errors,
        List<Example> examples,
        Optional<String> exampleFile) {
    public static final int BODY_BYTES = 1024 * 1024;

    public Adaptation {
        request = List.copyOf(request);
        response = List.copyOf(response);
        errors = List.copyOf(errors);
        examples = List.copyOf(examples);
    }

    /**
     * A JSON body and its expected translation.
     *
     * @param method the request method
     * @param path the request path after the version prefix
     * @param status the response status; 0 for a request example
     */
    public record Example(String method, String path, int status, String body, String becomes) {
        public boolean isRequest() {
            return status == 0;
        }
    }
}
