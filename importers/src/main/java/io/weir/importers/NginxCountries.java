package io.weir.importers;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts the databases of {@code geoip2}, and its variables with the code of the client's country. */
final class NginxCountries {
    private static final String COUNTRY = "{client.country}";

    /** Starts the template of a variable with a default. Routes can test it, but no template of Weir has its value. */
    private static final String WITH_DEFAULT = "{?country=";

    private NginxCountries() {}

    static void addDatabases(Statement http, Draft draft) {
        List<String> files = new ArrayList<>();
        for (Statement database : http.all("geoip2")) {
            if (database.children.stream().anyMatch(line -> isCountry(line, http))) {
                files.add(
                        "file:" + database.differs("each node needs this file").value());
                for (Statement line : database.children) {
                    if (isCountry(line, http)) {
                        line.taken();
                    } else if (line.name.equals("auto_reload")) {
                        line.notNeeded("Weir notices when the file is replaced");
                    }
                }
            }
        }
        if (!files.isEmpty()) {
            draft.setDefault(
                    "geo", Draft.map("databases", files.stream().distinct().toList()));
        }
    }

    /** With {@code geoip2_proxy} or another source, nginx does not look up the address that Weir would. */
    private static boolean isCountry(Statement variable, Statement http) {
        return http.all("geoip2_proxy").isEmpty()
                && String.join(" ", variable.arguments)
                        .matches("(default=[\\w-]* |source=\\$remote_addr )*country iso_code");
    }

    /** Empty for other variables. */
    static Optional<String> template(Statement http, String name) {
        return http.all("geoip2").stream()
                .flatMap(database -> database.all("$" + name).stream())
                .filter(variable -> isCountry(variable, http))
                .map(variable -> NginxScope.option(variable, "default"))
                .map(unknown -> unknown.isEmpty() ? COUNTRY : WITH_DEFAULT + unknown + "}")
                .findFirst();
    }

    static boolean isTemplate(String template) {
        return template.equals(COUNTRY) || template.matches(Pattern.quote(WITH_DEFAULT) + "[\\w-]*}");
    }

    /** Lists the countries that pass, or those that fail if they are fewer. */
    static Condition condition(String template, Predicate<String> holds) {
        String unknown =
                template.equals(COUNTRY) ? "" : template.substring(WITH_DEFAULT.length(), template.length() - 1);
        // Databases use XK for Kosovo, which has no code in ISO 3166.
        Map<Boolean, List<String>> sides = Stream.concat(
                        Stream.of(Locale.getISOCountries()), Stream.of("XK", "unknown"))
                .collect(Collectors.partitioningBy(
                        code -> holds.test(code.equals("unknown") ? unknown : code),
                        Collectors.mapping(code -> "country:" + code, Collectors.toList())));
        boolean passing = sides.getOrDefault(true, List.of()).size()
                < sides.getOrDefault(false, List.of()).size();
        List<String> codes = sides.getOrDefault(passing, List.of());
        Condition listed = codes.isEmpty()
                ? Condition.of(false)
                : Condition.of(new RequestTest("address", RequestTest.Kind.NETWORKS, codes));
        return passing ? listed : listed.not();
    }

    /** Joins the codes of a map that have the same result, so that they share their routes. */
    static List<Statement> joined(List<Statement> entries) {
        Map<String, StringJoiner> codes = new LinkedHashMap<>();
        List<Statement> others = new ArrayList<>();
        for (Statement entry : entries) {
            if (entry.name.matches("\\w\\w")) {
                codes.computeIfAbsent(entry.value(), _ -> new StringJoiner("|", "~*^(?:", ")$"))
                        .add(entry.name);
            } else {
                others.add(entry);
            }
        }
        return Stream.concat(
                        codes.entrySet().stream()
                                .map(same -> new Statement(
                                        entries.getFirst().place,
                                        List.of(same.getValue().toString(), same.getKey()))),
                        others.stream())
                .toList();
    }
}
