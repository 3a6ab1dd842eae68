package io.weir.importers;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts the plugins pre-function and post-function of one route, if their Lua only sets and clears headers. */
final class KongFunctions {
    /** A line comment, or a call with fixed arguments. */
    private static final Pattern STATEMENT = Pattern.compile(
            "\\s*+(?:--(?!\\[)[^\\r\\n]*+"
                    + "|kong\\.(?<side>response|service\\.request)\\.(?<verb>set|clear)_header\\(\\s*(['\"])(?<name>[\\w-]+)\\3\\s*"
                    + "(?:,\\s*(?:(['\"])(?<text>[^'\"\\\\\\r\\n]+)\\5|(?<host>ngx\\.ctx\\.balancer_data\\.host))\\s*)?\\);?)\\s*+");

    /** Kong or Weir set these later. */
    private static final Pattern RESERVED = Pattern.compile(
            "(?i)Host|Connection|Upgrade|TE|Content-Length|Transfer-Encoding|X-Real-IP|X-(Forwarded|Consumer)-.*");

    private final Map<String, Object> route;
    private final KongTransformers transformers;
    private final String host;

    /** @param host that of the route's service; empty if there is none */
    KongFunctions(Map<String, Object> route, KongTransformers transformers, String host) {
        this.route = route;
        this.transformers = transformers;
        this.host = host;
    }

    /** Call after the other plugins. Returns false if there is other Lua: it may restrict access. */
    boolean convert(Statement plugin) {
        // Earlier edits of a request can change what authentication and other plugins see.
        boolean last = plugin.child("name").value().equals("post-function");
        Statement config = plugin.child("config");
        for (Statement phase : config.children) {
            for (String lua : config.texts(phase.name)) {
                Matcher statement = STATEMENT.matcher(lua);
                for (int at = 0; at < lua.length(); at = statement.end()) {
                    if (!statement.region(at, lua.length()).lookingAt()
                            || statement.group("side") != null && !edit(statement, phase, last)) {
                        plugin.takenWhole()
                                .impossible("of Lua, only fixed headers that nothing else edits are imported; "
                                        + Draft.BLOCKED);
                        return false;
                    }
                }
            }
        }
        plugin.differs("its Lua becomes edits of headers, which replace those of the same name");
        return true;
    }

    private boolean edit(Matcher call, Statement phase, boolean last) {
        boolean response = call.group("side").equals("response");
        boolean sets = call.group("verb").equals("set");
        String name = call.group("name");
        String value = call.group("host") != null ? host : call.group("text") != null ? call.group("text") : "";
        String field = response ? "response-headers" : "request-headers";
        boolean inPhase = response
                ? phase.name.equals("header_filter") || phase.name.equals("access") && sets
                : phase.name.equals("access") && last;
        String others = route.getOrDefault(field, "") + " " + (response ? "" : transformers.rewrite);
        if (!inPhase
                || sets == value.isEmpty()
                || KongTemplate.isPlaceholder(value)
                || RESERVED.matcher(name).matches()
                || others.toLowerCase(Locale.ROOT).contains(name.toLowerCase(Locale.ROOT))) {
            return false;
        }
        Map<String, Object> edits = Draft.nested(route, field);
        if (sets) {
            Draft.nested(edits, "set").put(name, value);
            phase.setsHeader(name);
        } else {
            List<Object> removed = new ArrayList<>((List<?>) edits.getOrDefault("remove", List.of()));
            removed.add(name);
            edits.put("remove", removed);
        }
        return true;
    }
}
