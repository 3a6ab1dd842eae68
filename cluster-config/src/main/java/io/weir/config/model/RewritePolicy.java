package io.weir.config.model;

import io.weir.config.model.Template.Variable;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Rewrites the heads of forwarded requests and backend responses with templates. */
public record RewritePolicy(
        String name, RequestEdits request, List<AnswerEdits> response, Map<String, Template.Table> maps)
        implements Policy {
    public RewritePolicy {
        response = List.copyOf(response);
    }

    /** Part of cache keys, which must stay the same between releases. */
    @Override
    public String toString() {
        return "RewritePolicy[name=" + name + ", request=" + request + ", response=" + response
                + (maps.isEmpty() ? "" : ", maps=" + maps) + "]";
    }

    /**
     * @param method empty keeps the client's
     * @param path starts with a slash; each variable stays within one segment
     * @param secrets the headers that are set from secrets; they are applied with the edits of the route
     */
    public record RequestEdits(
            Optional<String> method,
            Optional<Template> path,
            TemplateEdits query,
            TemplateEdits headers,
            FieldEdits secrets) {
        public static final RequestEdits NONE = new RequestEdits(
                Optional.empty(), Optional.empty(), TemplateEdits.NONE, TemplateEdits.NONE, FieldEdits.NONE);

        /** Part of cache keys, which must stay the same between releases. */
        @Override
        public String toString() {
            return "RequestEdits[method=" + method + ", path=" + path + ", query=" + query + ", headers=" + headers
                    + (secrets.isEmpty() ? "" : ", secrets=" + secrets) + "]";
        }
    }

    /**
     * @param when the backend statuses it applies to; empty for all
     * @param status the replacement status
     */
    public record AnswerEdits(List<Statuses> when, Optional<Integer> status, TemplateEdits headers) {
        public AnswerEdits {
            when = List.copyOf(when);
        }
    }

    /** An inclusive status range: {@code 404} or {@code 4xx}. */
    public record Statuses(int from, int to) {
        @Override
        public String toString() {
            return from == to ? String.valueOf(from) : from / 100 + "xx";
        }
    }

    /** Applied in the order remove, rename (old name to new), set, add. */
    public record TemplateEdits(
            List<String> remove, Map<String, String> rename, Map<String, Template> set, Map<String, Template> add) {
        public static final TemplateEdits NONE = new TemplateEdits(List.of(), Map.of(), Map.of(), Map.of());

        public TemplateEdits {
            remove = List.copyOf(remove);
            rename = Collections.unmodifiableMap(new LinkedHashMap<>(rename));
            set = Collections.unmodifiableMap(new LinkedHashMap<>(set));
            add = Collections.unmodifiableMap(new LinkedHashMap<>(add));
        }

        public boolean isEmpty() {
            return remove.isEmpty() && rename.isEmpty() && set.isEmpty() && add.isEmpty();
        }

        private Stream<Template> templates() {
            return Stream.concat(set.values().stream(), add.values().stream());
        }
    }

    @Override
    public List<?> powers() {
        return List.copyOf(request.secrets.secrets().keySet());
    }

    @Override
    public Optional<String> retargeting() {
        return Optional.of(request.method + " " + request.path)
                .filter(_ -> request.method.isPresent() || request.path.isPresent());
    }

    /** Whether it gives the backend a secret, or a fixed header or parameter whose name suggests a credential. */
    public boolean setsCredential() {
        return !request.secrets.isEmpty()
                || Stream.of(request.headers, request.query)
                        .flatMap(edits -> Stream.concat(edits.set.entrySet().stream(), edits.add.entrySet().stream()))
                        .anyMatch(
                                edit -> edit.getValue().variables().findAny().isEmpty() && isCredential(edit.getKey()));
    }

    /** Whether the name of this header or query parameter suggests a credential. */
    public static boolean isCredential(String name) {
        return Uses.isCredential(name) || name.equalsIgnoreCase("key");
    }

    /** All request and response templates. */
    public Stream<Template> templates() {
        Stream<Template> requests = Stream.concat(
                request.path.stream(), Stream.concat(request.query.templates(), request.headers.templates()));
        return Stream.concat(requests, response.stream().flatMap(edits -> edits.headers.templates()));
    }

    @Override
    public List<Variable> variables() {
        return templates().flatMap(Template::variables).distinct().toList();
    }

    /** Whether the client's address only goes into X-Real-IP or X-Forwarded-For, which tells a backend no more than it gets anyway. */
    public boolean onlyForwardsAddress() {
        Stream<Template> forwarded = request.headers().set().entrySet().stream()
                .filter(header -> header.getKey().matches("(?i)X-Real-IP|X-Forwarded-For"))
                .map(Map.Entry::getValue);
        return addresses(templates()) == addresses(forwarded);
    }

    private static long addresses(Stream<Template> templates) {
        return templates
                .flatMap(Template::variables)
                .filter(variable -> variable.kind() == Variable.Kind.CLIENT_ADDRESS)
                .count();
    }
}
