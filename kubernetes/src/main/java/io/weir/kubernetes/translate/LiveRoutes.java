package io.weir.kubernetes.translate;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The routes that the nodes serve. When the heap is full, they stay, and only additional ones are rejected. Immutable. */
public final class LiveRoutes {
    private static final Pattern NAME = Pattern.compile("\\{\"name\":\"(([^_\"]+_[^_\"]+_[^_\"]+)_[^\"]+)\"");

    /** By the {@link ObjectKey#itemName} of their object. */
    private final Map<String, Set<String>> names = new HashMap<>();

    private long characters;

    public LiveRoutes(String part) {
        lines(part).forEach(line -> {
            Matcher name = NAME.matcher(line);
            if (name.lookingAt()) {
                names.computeIfAbsent(name.group(2), _ -> new HashSet<>(2)).add(name.group(1));
                characters += line.length();
            }
        });
    }

    /** Those of the routes, which are the last list of a {@link Part}. */
    static Stream<String> lines(String part) {
        return part.lines()
                .dropWhile(line -> !line.equals("\"routes\":["))
                .map(line -> line.endsWith(",") ? line.substring(0, line.length() - 1) : line);
    }

    /** Whether all that the object does is to add routes, of which none is served yet. */
    public boolean isAdditional(Resource object) {
        ObjectKey key = object.key();
        boolean addsRoutes =
                key.kind() == Kind.HTTP_ROUTE || key.kind() == Kind.GRPC_ROUTE || key.kind() == Kind.INGRESS;
        return addsRoutes
                && !names.containsKey(key.itemName())
                && (key.kind() != Kind.INGRESS
                        || !new Annotations(object).flag("canary", false)
                                && IngressPath.all(object).stream()
                                        .anyMatch(path -> path.type() != IngressPath.Type.HOST));
    }

    Set<String> of(ObjectKey object) {
        return names.getOrDefault(object.itemName(), Set.of());
    }

    long characters() {
        return characters;
    }
}
