package io.weir.config.model;

import io.weir.config.model.Route.Action;
import io.weir.config.model.Route.Rewrite;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An API with versions that coexist.
 *
 * @param path prefix of everything in the api, e.g. {@code /orders}
 */
public record Api(
        String name,
        List<String> hosts,
        String path,
        List<String> policies,
        Versioning versioning,
        List<Version> versions) {
    public Api {
        hosts = List.copyOf(hosts);
        policies = List.copyOf(policies);
        versions = List.copyOf(versions);
    }

    /**
     * Where the version is named: {@code path} ({@code /orders/v1/...}), {@code header:NAME}, {@code query:NAME} or
     * {@code media-type} ({@code Accept: application/vnd.x.v1+json} or {@code ;version=v1}).
     */
    public record Versioning(By by, String name) {}

    public enum By {
        PATH,
        HEADER,
        QUERY,
        MEDIA_TYPE
    }

    /**
     * @param to for an adapted version, the targets of the last version in its chain
     * @param isDefault used when a request names no version
     * @param adapt empty if backends serve this version directly
     */
    public record Version(
            String name,
            Action.Forward to,
            boolean isDefault,
            Optional<LocalDate> deprecated,
            Optional<LocalDate> sunset,
            List<String> policies,
            Optional<Rewrite> rewrite,
            FieldEdits request,
            FieldEdits response,
            Optional<Adaptation> adapt) {
        public Version {
            policies = List.copyOf(policies);
        }

        /** A copy with other targets. */
        public Version to(Action.Forward targets) {
            return new Version(
                    name, targets, isDefault, deprecated, sunset, policies, rewrite, request, response, adapt);
        }
    }

    /**
     * The adaptation chain from {@code version} to the version that backends serve.
     *
     * @param version one of {@link #versions}; must not lead into a cycle
     */
    public List<Version> chain(Version version) {
        List<Version> chain = new ArrayList<>();
        Optional<Version> next = Optional.of(version);
        while (next.isPresent()) {
            chain.add(next.get());
            next = next.get().adapt().flatMap(adaptation -> version(adaptation.from()));
        }
        return chain;
    }

    /** Its path without a trailing slash. */
    public String basePath() {
        return path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
    }

    /** The prefix of a version that is chosen by path. */
    public String pathOf(Version version) {
        return basePath() + "/" + version.name();
    }

    /** The hosts and paths of the requests for a version. */
    public Route.Match matchOf(Version version) {
        return match(versioning.by() == By.PATH ? pathOf(version) : basePath());
    }

    /** Its hosts, and all paths below the prefix. */
    public Route.Match match(String prefix) {
        return new Route.Match(hosts, prefix + "/**", List.of(), List.of(), List.of(), List.of());
    }

    public Optional<Version> version(String byName) {
        return versions.stream().filter(one -> one.name().equals(byName)).findFirst();
    }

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
}
