package io.weir.node.routing;

import io.weir.config.model.Route.Match;
import io.weir.config.model.Route.Match.Extras;
import io.weir.config.model.Route.Match.FieldMatch;
import io.weir.config.parse.ConfigText;
import io.weir.node.routing.decide.RouteTable;
import io.weir.node.routing.decide.RouteTable.RouteSpec;
import io.weir.policy.api.RouteMatch;
import io.weir.protocol.http.RequestHead;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Tells which conditions of routes one request misses. Each condition is put to the router by itself, so that this cannot disagree with
 * it. That is slow, so a condition that several routes share is checked once. Single-threaded.
 */
final class ConditionCheck {
    private static final String ANY_PATH = "/**";
    private static final List<String> ANY = List.of();
    private static final List<FieldMatch> NONE = List.of();

    private final RequestHead head;
    private final Map<List<String>, Boolean> missedHosts = new HashMap<>();
    private final Map<Match, Boolean> missed = new HashMap<>();

    ConditionCheck(RequestHead head) {
        this.head = head;
    }

    boolean missesHost(Match match) {
        return missedHosts.computeIfAbsent(
                match.hosts(), hosts -> isRejected(new Match(hosts, ANY_PATH, ANY, NONE, NONE, ANY)));
    }

    /** The reason for each condition that the request misses. */
    List<String> failures(Match match) {
        Set<String> reasons = new LinkedHashSet<>();
        if (match.isInternal()) {
            return List.of("it is internal");
        }
        if (missesHost(match)) {
            reasons.add("the host is not " + String.join(" or ", match.hosts()));
        }
        if (misses(new Match(ANY, match.path(), ANY, NONE, NONE, ANY, NONE, match.pathRegex(), 0, Extras.NONE))) {
            reasons.add("the path does not match " + match.pathText());
        }
        if (!match.methods().isEmpty()
                && misses(
                        match.methods(),
                        new Extras(
                                0,
                                match.extras().strictMethods(),
                                ANY,
                                ANY,
                                Optional.empty(),
                                Optional.empty(),
                                List.of()))) {
            reasons.add("the method is not " + String.join(" or ", match.methods()));
        }
        if (!match.listeners().isEmpty() && misses(new Match(ANY, ANY_PATH, ANY, NONE, NONE, match.listeners()))) {
            reasons.add("the listener is not " + String.join(" or ", match.listeners()));
        }
        addFields(match, reasons);
        if (!match.extras().equals(Extras.NONE)) {
            addExtras(match.extras(), reasons);
        }
        return List.copyOf(reasons);
    }

    private void addFields(Match match, Set<String> reasons) {
        for (FieldMatch header : match.headers()) {
            if (misses(new Match(ANY, ANY_PATH, ANY, List.of(header), NONE, ANY))) {
                reasons.add(needs("header", header));
            }
        }
        for (FieldMatch parameter : match.query()) {
            if (misses(new Match(ANY, ANY_PATH, ANY, NONE, List.of(parameter), ANY))) {
                reasons.add(needs("query parameter", parameter));
            }
        }
        for (FieldMatch cookie : match.cookies()) {
            if (misses(new Match(
                    ANY, ANY_PATH, ANY, NONE, NONE, ANY, List.of(cookie), Optional.empty(), 0, Extras.NONE))) {
                reasons.add(needs("cookie", cookie));
            }
        }
    }

    private void addExtras(Extras all, Set<String> reasons) {
        if (misses(ANY, new Extras(0, false, all.sites(), ANY, Optional.empty(), Optional.empty(), List.of()))) {
            reasons.add("the site is not " + String.join(" or ", all.sites()));
        }
        if (misses(ANY, new Extras(0, false, ANY, all.addresses(), Optional.empty(), Optional.empty(), List.of()))) {
            reasons.add("the client is not in " + String.join(" or ", all.addresses()));
        }
        if (misses(ANY, new Extras(0, false, ANY, ANY, all.scheme(), Optional.empty(), List.of()))) {
            reasons.add("the scheme is not " + all.scheme().orElse(""));
        }
        if (misses(ANY, new Extras(0, false, ANY, ANY, Optional.empty(), all.uri(), List.of()))) {
            reasons.add(
                    "the URI does not match " + all.uri().map(Object::toString).orElse(""));
        }
        if (misses(ANY, new Extras(0, false, ANY, ANY, Optional.empty(), Optional.empty(), all.not()))) {
            reasons.add("the request is excluded by not");
        }
    }

    private static String needs(String kind, FieldMatch field) {
        return "needs the " + kind + " " + ConfigText.describe(field, ConfigText.Secrets.HIDDEN);
    }

    private boolean misses(List<String> methods, Extras extras) {
        return misses(new Match(ANY, ANY_PATH, methods, NONE, NONE, ANY, NONE, Optional.empty(), 0, extras));
    }

    private boolean misses(Match condition) {
        return missed.computeIfAbsent(condition, this::isRejected);
    }

    private boolean isRejected(Match condition) {
        return RouteTable.of(List.of(RouteSpec.of(condition, 0))).match(head, new RouteMatch()) != 0;
    }
}
