package io.weir.node.routing.decide;

import com.google.re2j.Pattern;
import io.weir.config.model.AddressPolicy;
import io.weir.config.model.Route.Match;
import io.weir.node.routing.decide.PathGuards.NoCaptures;
import io.weir.node.routing.decide.RouteTable.RouteSpec;
import io.weir.node.state.decide.ClientSet;
import io.weir.protocol.http.RequestHead;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The conditions of a route for site, address, scheme and URI, its negated ones, and its values with {@code any}. Immutable. */
final class ExtraConditions {
    private interface Condition {
        /** @param path as for {@link RouteTable.RouteSelector#choose} */
        boolean holds(byte[] path, int end, RequestHead head);
    }

    private final Condition[] conditions;

    private ExtraConditions(List<Condition> conditions) {
        this.conditions = conditions.toArray(Condition[]::new);
    }

    /** Null if the route has none. */
    static @Nullable ExtraConditions of(Match match) {
        Match.Extras extras = match.extras();
        if (match.fieldCount() == 0 && extras.sites().isEmpty()) {
            return null;
        }
        List<Condition> all = new ArrayList<>();
        if (!extras.sites().isEmpty()) {
            Set<String> sites = Set.copyOf(extras.sites());
            all.add((_, _, head) -> sites.contains(head.site()));
        }
        if (!extras.addresses().isEmpty()) {
            ClientSet clients = new ClientSet(extras.addresses());
            String[] lists =
                    extras.addresses().stream().filter(AddressPolicy::isList).toArray(String[]::new);
            all.add((_, _, head) -> isListed(head, lists) || clients.contains(head));
        }
        extras.scheme().map("https"::equals).ifPresent(secure -> all.add((_, _, head) -> head.isSecure() == secure));
        extras.uri().ifPresent(regex -> all.add((path, end, head) -> hasUri(regex, path, end, head)));
        addValues(match.headers(), FieldValues::header, all);
        addValues(match.query(), FieldValues::parameter, all);
        addValues(match.cookies(), FieldValues::cookie, all);
        for (Match negated : extras.not()) {
            RouteTable table = RouteTable.of(List.of(RouteSpec.of(negated, 0)));
            all.add((path, end, head) ->
                    table.match(path, head.pathStart(), end, head, NoCaptures.NOTED) == RouteTable.NONE);
        }
        return all.isEmpty() ? null : new ExtraConditions(all);
    }

    private static boolean isListed(RequestHead head, String[] lists) {
        for (String list : lists) {
            if (head.isClientIn(list)) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasUri(Pattern regex, byte[] path, int end, RequestHead head) {
        String query = head.text(head.queryStart(), head.queryEnd());
        return regex.matcher(
                        PathInterpretation.encoded(path, head.pathStart(), end) + (query.isEmpty() ? "" : "?" + query))
                .find();
    }

    /** {@link RouteRegexes} tests the regular expressions. */
    private static void addValues(
            List<Match.FieldMatch> matches,
            Function<Match.FieldMatch, Function<RequestHead, List<String>>> source,
            List<Condition> all) {
        for (Match.FieldMatch match : matches) {
            if (match.any() && match.value().isPresent()) {
                String bytes =
                        new String(match.value().get().getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
                Function<RequestHead, List<String>> values = source.apply(match);
                all.add((_, _, head) -> values.apply(head).contains(bytes));
            }
        }
    }

    boolean hold(byte[] path, int end, RequestHead head) {
        for (Condition condition : conditions) {
            if (!condition.holds(path, end, head)) {
                return false;
            }
        }
        return true;
    }
}
