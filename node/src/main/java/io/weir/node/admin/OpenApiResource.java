package io.weir.node.admin;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/openapi.json}: the OpenAPI 3.1 description. It is not generated; a test compares it with the endpoint table. */
final class OpenApiResource {
    private static final String FILE = "openapi.json";

    private final String description;

    OpenApiResource() {
        try (InputStream file = OpenApiResource.class.getResourceAsStream(FILE)) {
            if (file == null) {
                throw new IllegalStateException(FILE + " is missing from the class path");
            }
            description = new String(file.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    CompletionStage<HttpResponse> get(Call call) {
        call.allowQuery();
        return CompletableFuture.completedFuture(Answers.text(200, Answers.JSON, description));
    }
}
