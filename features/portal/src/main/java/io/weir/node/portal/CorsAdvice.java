package io.weir.node.portal;

import io.weir.config.model.Credential;
import io.weir.config.model.EnumNames;
import io.weir.config.model.Policy;
import io.weir.node.browser.decide.BrowserPolicy;
import io.weir.node.browser.decide.OriginSet;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Finds the routes to which browsers would not send the requests of the API reference, and says what they need. Pure. */
final class CorsAdvice {
    private static final int MAX_NAMED = 5;

    private CorsAdvice() {}

    /** @param portal the origin of the page */
    static Optional<String> of(List<Catalog.Entry> entries, Function<Catalog.Entry, String> origins, String portal) {
        String page = normalize(portal);
        Map<Optional<String>, Set<String>> byPolicy = new LinkedHashMap<>();
        for (Catalog.Entry entry : entries) {
            Optional<BrowserPolicy.Cors> cors = PortalModule.only(BrowserPolicy.Cors.class, entry.policies())
                    .findFirst();
            if (!normalize(origins.apply(entry)).equals(page)
                    && cors.filter(one -> allows(one, entry, page)).isEmpty()) {
                byPolicy.computeIfAbsent(cors.map(Policy::name), _ -> new LinkedHashSet<>())
                        .add(entry.name());
            }
        }
        String fields = "origins: [\"" + page + "\"], methods: \"*\", headers: \"*\"";
        return byPolicy.entrySet().stream()
                .map(group -> group.getKey()
                        .map(name -> "let the cors policy \"" + name + "\" allow " + fields)
                        .orElseGet(() -> "add { name: portal-cors, cors: { " + fields
                                + ", expose: \"*\" } } to policies, and portal-cors to the policies of "
                                + names(group.getValue())))
                .reduce((one, other) -> one + "; " + other);
    }

    private static String names(Set<String> all) {
        return all.stream().limit(MAX_NAMED).collect(Collectors.joining(", "))
                + (all.size() > MAX_NAMED ? " and the " + (all.size() - MAX_NAMED) + " other routes of the plans" : "");
    }

    private static boolean allows(BrowserPolicy.Cors cors, Catalog.Entry entry, String page) {
        byte[] origin = page.getBytes(StandardCharsets.UTF_8);
        Credential.ApiKey key = entry.key().orElse(CurlExample.BEARER);
        return (cors.origins().equals(BrowserPolicy.ANY)
                        || OriginSet.of(cors.origins()).contains(origin, 0, origin.length))
                && entry.match().methods().stream().allMatch(method -> has(cors.methods(), method))
                && (!EnumNames.of(key.place()).equals("header") || has(cors.headers(), key.name()));
    }

    private static boolean has(List<String> allowed, String name) {
        return allowed.equals(BrowserPolicy.ANY) || allowed.stream().anyMatch(name::equalsIgnoreCase);
    }

    /** As browsers send it. */
    private static String normalize(String origin) {
        return origin.toLowerCase(Locale.ROOT).replaceFirst(origin.startsWith("https:") ? ":443$" : ":80$", "");
    }
}
