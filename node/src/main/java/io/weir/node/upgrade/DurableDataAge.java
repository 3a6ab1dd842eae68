package io.weir.node.upgrade;

import io.weir.node.cluster.UnmergedData;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.cluster.Member;

/**
 * The member role that announces whether a node has stores of release 0.3.0 or older that are not in the log yet, and how
 * old they are. {@link UnmergedData} knows its form too.
 *
 * @param started when the node started
 * @param lastContact when its data was last in sync; empty if it has none
 */
public record DurableDataAge(Instant started, Optional<Instant> lastContact) {
    private static final Pattern ROLE = Pattern.compile("durable:(\\d{1,12}):(\\d{0,12})");

    /** Empty for an edge node. */
    public static Optional<DurableDataAge> of(Member member) {
        return member.getRoles().stream().flatMap(role -> ofRole(role).stream()).findFirst();
    }

    public String role() {
        return "durable:" + started.getEpochSecond() + ":"
                + lastContact.map(last -> Long.toString(last.getEpochSecond())).orElse("");
    }

    /** Empty for any other role. */
    static Optional<DurableDataAge> ofRole(String role) {
        Matcher matcher = ROLE.matcher(role);
        return matcher.matches()
                ? Optional.of(new DurableDataAge(
                        Instant.ofEpochSecond(Long.parseLong(matcher.group(1))),
                        Optional.of(matcher.group(2))
                                .filter(last -> !last.isEmpty())
                                .map(last -> Instant.ofEpochSecond(Long.parseLong(last)))))
                : Optional.empty();
    }
}
