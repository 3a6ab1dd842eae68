package io.weir.config.parse;

import io.weir.config.model.Api;
import io.weir.config.model.Api.Adaptation;
import io.weir.config.model.Route.Action;
import io.weir.config.model.Route.Rewrite;
import io.weir.config.parse.ReadContext.NameRegistry;
import io.weir.config.parse.RouteReader.ActionReader;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads one of {@code apis}. */
final class ApiReader {
    private static final String BY = "path, media-type, header:NAME or query:NAME";
    private static final String VERSIONS = "a list such as [{ name: v1, to: orders }]";
    private static final Action.Forward NOWHERE = new Action.Forward(List.of());
    private static final int MAX_CHAIN_LENGTH = 8;

    private ApiReader() {}

    static Api read(MappingReader fields) {
        String name = fields.reading().names().declare(NameRegistry.Kind.API, fields.about("The name of the API."));
        List<String> hosts = RouteReader.hosts(fields.about(
                "The hosts of the API, such as `api.example.com`. `*.example.com` stands for one or more labels.",
                "every host"));
        String path = fields.about("The API serves this path and everything below it.")
                .required("path", ValueTypes.PATH, "/");
        List<String> policies = RouteReader.policies(fields.about("The names of the policies for all versions."));
        Api.Versioning versioning = fields.about("Where a request names its version.", "`{ by: path }`")
                .child("versioning", "a mapping such as { by: path }")
                .map(ApiReader::versioning)
                .orElse(new Api.Versioning(Api.By.PATH, ""));
        Map<String, ConfigLocation> adapted = new HashMap<>();
        List<Api.Version> versions =
                resolveAdapted(versions(fields, path, versioning, adapted), adapted, fields.mistakes());
        Api api = new Api(name, hosts, path, policies, versioning, versions);
        fields.reserved("listeners", "methods", "openapi", "timeouts", "retry")
                .elsewhere("cache", "a policy with cache, named in policies")
                .elsewhere("cors", "a policy with cors, named in policies")
                .end();
        fields.reading().checks().api(api, fields);
        return api;
    }

    private static Api.Versioning versioning(MappingReader fields) {
        Api.Versioning versioning = fields.about(
                        "With `path`, the version is a segment such as `/orders/v1/…`. With `media-type`, it"
                                + " is in `Accept`, as in `application/vnd.x.v1+json` or `;version=v1`, and otherwise"
                                + " in the `Content-Type` of the body. Responses get a matching `Vary`.")
                .required(
                        "by",
                        ValueType.of(
                                ApiReader::by,
                                BY,
                                new Syntax.Words(List.of("path", "media-type")),
                                new Syntax.Text("`header:NAME`, `query:NAME`", "(?:header|query):.+")),
                        new Api.Versioning(Api.By.PATH, ""));
        fields.end();
        return versioning;
    }

    private static Optional<Api.Versioning> by(String text) {
        if (text.startsWith("header:")) {
            return ValueParsers.headerName(text.substring("header:".length()))
                    .map(name -> new Api.Versioning(Api.By.HEADER, name));
        }
        if (text.startsWith("query:")) {
            return ValueParsers.queryName(text.substring("query:".length()))
                    .map(name -> new Api.Versioning(Api.By.QUERY, name));
        }
        return switch (text) {
            case "path" -> Optional.of(new Api.Versioning(Api.By.PATH, ""));
            case "media-type" -> Optional.of(new Api.Versioning(Api.By.MEDIA_TYPE, ""));
            default -> Optional.empty();
        };
    }

    private static List<Api.Version> versions(
            MappingReader fields, String path, Api.Versioning versioning, Map<String, ConfigLocation> adapted) {
        Set<String> seen = new HashSet<>();
        List<Api.Version> versions = fields.about("The versions that are served side by side.")
                .items("versions", VERSIONS, (item, at) -> {
                    MappingReader version =
                            MappingReader.of(fields.reading(), item, at, "a mapping such as { name: v1, to: orders }");
                    return version(version, path, versioning, seen, adapted);
                });
        if (!fields.has("versions")) {
            fields.missing("versions", VERSIONS);
        } else if (versions.isEmpty() && fields.tree("versions") instanceof SyntaxNode.Sequence) {
            fields.mistake("versions", "is empty", "at least one version");
        }
        if (versions.stream().filter(Api.Version::isDefault).count() > 1) {
            String expected = "one, or none: then a request without a version gets 404";
            fields.mistake("versions", "has more than one default", expected);
        }
        return versions;
    }

    private static Api.Version version(
            MappingReader fields,
            String path,
            Api.Versioning versioning,
            Set<String> seen,
            Map<String, ConfigLocation> adapted) {
        String name =
                fields.about("The name of the version, as requests have it.").required("name", ValueTypes.NAME, "");
        if (!name.isEmpty() && !seen.add(name)) {
            fields.mistake("name", "there is another version \"" + name + "\"", "each version once");
        }
        Optional<Adaptation> adapt = fields.about("[Translates](reference/api-versions.md#adaptation) requests"
                        + " to another version, so that this one needs no backend. It"
                        + " takes the place of `to` and `path-rewrite`.")
                .child("adapt", AdaptationReader.EXPECTED)
                .map(from -> {
                    adapted.put(name, from.place("from"));
                    return AdaptationReader.read(from);
                });
        Action.Forward to = ForwardingReader.read(
                adapt.isPresent()
                        ? NOWHERE
                        : ActionReader.forward(fields.about(
                                "The upstream of this version, or several by weight.", "required without `adapt`")),
                fields);
        if (adapt.isPresent()) {
            rejectOnAdapted(fields, "to");
            rejectOnAdapted(fields, "redirects");
            rejectOnAdapted(fields.renamed("rewrite", "path-rewrite"), "path-rewrite");
        }
        boolean isDefault = fields.about("Requests without a version get this one. An API has at most"
                        + " one default; without it, such requests get 404.")
                .flag("default", false);
        Optional<LocalDate> deprecated = fields.about("Responses announce this date in `Deprecation` (RFC"
                        + " 9745), with a `Link` to the successor.")
                .value("deprecated", ValueTypes.DATE);
        Optional<LocalDate> sunset = fields.about(
                        "Responses announce this date in `Sunset` (RFC 8594). It must not be before `deprecated`.")
                .value("sunset", ValueTypes.DATE);
        if (deprecated.isPresent() && sunset.isPresent() && sunset.get().isBefore(deprecated.get())) {
            fields.mistake("sunset", "is before deprecated", "a date that is not earlier (RFC 8594)");
        }
        Api.Version version = new Api.Version(
                name,
                to,
                isDefault,
                deprecated,
                sunset,
                RouteReader.policies(fields.about("The names of further policies for this version.")),
                rewrite(fields, path, versioning, name, isDefault),
                HeaderEditsReader.ofRequests(fields, "request-headers"),
                HeaderEditsReader.ofResponses(fields, "response-headers"),
                adapt);
        fields.reserved("openapi", "metadata").end();
        return version;
    }

    /** A default version is also reachable without its path segment, so only the API's own prefix may be stripped. */
    private static Optional<Rewrite> rewrite(
            MappingReader fields, String path, Api.Versioning versioning, String name, boolean isDefault) {
        boolean named = versioning.by() == Api.By.PATH && !isDefault && !name.isEmpty();
        String begin = path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
        return ActionReader.rewrite(fields, PathPattern.of(named ? begin + "/" + name + "/**" : begin + "/**"));
    }

    /** Rejects a field that an adapted version inherits from its base version. */
    private static void rejectOnAdapted(MappingReader fields, String field) {
        if (fields.has(field)) {
            fields.tree(field);
            fields.mistake(
                    field,
                    "cannot be combined with adapt",
                    "one of them: an adapted version uses the target of the other version");
        }
    }

    /**
     * Resolves the targets of adapted versions and reports broken chains.
     *
     * @param places the location of each adaptation's base reference, by version name
     */
    private static List<Api.Version> resolveAdapted(
            List<Api.Version> versions, Map<String, ConfigLocation> places, Mistakes mistakes) {
        Map<String, Api.Version> byName = new HashMap<>();
        versions.forEach(version -> byName.putIfAbsent(version.name(), version));
        List<Api.Version> resolved = new ArrayList<>();
        for (Api.Version version : versions) {
            ConfigLocation at = places.get(version.name());
            Api.Version end = version.adapt().isEmpty() || at == null ? null : chainEnd(version, byName, mistakes, at);
            resolved.add(end == null ? version : version.to(end.to()));
        }
        return resolved;
    }

    private static Api.@Nullable Version chainEnd(
            Api.Version first, Map<String, Api.Version> byName, Mistakes mistakes, ConfigLocation at) {
        Set<String> seen = new LinkedHashSet<>(List.of(first.name()));
        Api.Version version = first;
        for (Optional<Adaptation> adapt = first.adapt(); adapt.isPresent(); adapt = version.adapt()) {
            String from = adapt.get().from();
            Api.Version next = byName.get(from);
            if (next == null) {
                if (version.equals(first) && !from.isEmpty()) {
                    Set<String> others = new LinkedHashSet<>(byName.keySet());
                    others.remove(first.name());
                    String message = "there is no version \"" + from + "\"" + Suggestion.didYouMean(from, others);
                    mistakes.add(at, message, "another version of this api");
                }
                return null;
            }
            if (!seen.add(from)) {
                if (from.equals(first.name())) {
                    String message = "forms a cycle: " + String.join(", ", seen) + ", " + from;
                    mistakes.add(at, message, "a chain that ends with a version that is not adapted");
                }
                return null;
            }
            if (seen.size() > MAX_CHAIN_LENGTH) {
                mistakes.add(at, "is a chain of more than " + MAX_CHAIN_LENGTH + " versions", "a shorter one");
                return null;
            }
            version = next;
        }
        return version;
    }
}
