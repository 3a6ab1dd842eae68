package io.weir.node.admin;

import io.weir.config.change.Consent;
import io.weir.protocol.admin.ConfigReport;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The query parameter {@code accept}: the {@link Consent}s that a request gives. */
public record AcceptedNames(Set<String> names) {
    public static final String PARAMETER = "accept";
    public static final AcceptedNames NONE = new AcceptedNames(Set.of());

    public static final AcceptedNames ALL = new AcceptedNames(Set.of("*"));

    private static final int MAX_SHOWN = 5;

    public static AcceptedNames of(AdminRequest call) {
        return new AcceptedNames(Set.copyOf(call.queries(PARAMETER)));
    }

    public boolean has(String name) {
        return names.contains(name) || names.containsAll(ALL.names);
    }

    /** Those that it lacks. */
    public List<ConfigReport.Consent> missing(List<Consent> needed) {
        return needed.stream()
                .filter(one -> !has(one.name()))
                .map(one -> new ConfigReport.Consent(one.name(), one.effect()))
                .toList();
    }

    /** @throws AdminException 409 if it lacks one */
    public void require(List<Consent> needed) {
        List<ConfigReport.Consent> open = missing(needed);
        if (open.isEmpty()) {
            return;
        }
        List<ConfigReport.Consent> shown = open.subList(0, Math.min(MAX_SHOWN, open.size()));
        throw AdminException.of(
                409,
                "not-accepted",
                "The change has an effect that it does not name",
                "Nothing was changed, because "
                        + shown.stream()
                                .map(ConfigReport.Consent::effect)
                                .distinct()
                                .collect(Collectors.joining(", and "))
                        + (open.size() > shown.size()
                                ? ", and a dry run lists " + (open.size() - shown.size()) + " more"
                                : "")
                        + ". If that is meant, add "
                        + shown.stream()
                                .map(one -> "--accept " + one.name())
                                .distinct()
                                .collect(Collectors.joining(" "))
                        + ", or the query parameter accept.");
    }
}
