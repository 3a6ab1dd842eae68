package io.weir.importers;

import static io.weir.importers.Draft.map;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Kong's plugin bot-detection, as a route in front of the plugin's own that responds with 403.
 *
 * @param denied the regex for {@code User-Agent}
 * @param allowed that of the exceptions; empty for none
 */
record KongBots(String denied, String allowed) {
    private static final String USUAL =
            "[Bb]ot|(?i:spider|crawl|scrap[ey]|archiver|indexer|slurp|facebookexternalhit|python-urllib|apache-httpclient)";

    /** Empty if RE2 cannot express one of its rules. */
    static Optional<KongBots> of(Statement plugin) {
        Statement config = plugin.child("config");
        String allowed = any(KongPlugins.list(config, "allow").stream());
        String denied = any(Stream.concat(KongPlugins.list(config, "deny").stream(), Stream.of(USUAL)));
        Optional<KongBots> bots = Regexes.of(denied, false)
                .flatMap(deny -> Regexes.of(allowed, false).map(allow -> new KongBots(deny, allow)));
        if (bots.isEmpty()) {
            plugin.impossible("RE2 cannot express one of its rules; " + Draft.BLOCKED);
        } else {
            plugin.differs("bots are known by words such as bot, crawl and spider, not by Kong's list of names");
        }
        return bots;
    }

    private static String any(Stream<String> regexes) {
        return regexes.map(regex -> "(?:" + regex + ")").collect(Collectors.joining("|"));
    }

    /** The route for the bots among the requests of this one. */
    Map<String, Object> before(Map<String, Object> route) {
        Map<String, Object> match = new LinkedHashMap<>(Draft.nested(route, "match"));
        List<Object> excluded =
                new ArrayList<>(Stream.ofNullable(match.get("not")).toList());
        excluded.add(map("not", userAgent(denied)));
        if (!allowed.isEmpty()) {
            excluded.add(userAgent(allowed));
        }
        match.put("not", excluded);
        return map("match", match, "rank", 2, "respond", map("status", 403));
    }

    private static Map<String, Object> userAgent(String regex) {
        return map("headers", map("User-Agent", map("regex", regex)));
    }
}
