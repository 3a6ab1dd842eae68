package io.weir.importers;

import io.weir.config.parse.ModSecurityConversion;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Converts the directives of ModSecurity. The policy refers to the files with rules, which are read here only for their settings. */
final class NginxFirewall {
    private final Path main;
    private final Map<List<Statement>, Result> results = new HashMap<>();

    /**
     * @param fields empty if no rules apply
     * @param problem why the origin cannot be converted, or empty
     */
    private record Result(Statement origin, Map<String, Object> fields, String problem) {}

    /** @param main nginx's main file */
    NginxFirewall(Path main) {
        this.main = main;
    }

    /** Unlike other directives, rules add up. Those of a block come before those that it inherits. */
    static List<Statement> rules(NginxScope scope) {
        return scope.enabled("modsecurity").isEmpty()
                ? List.of()
                : scope.levels().stream()
                        .flatMap(
                                level -> level
                                        .all("modsecurity_rules", "modsecurity_rules_file", "modsecurity_rules_remote")
                                        .stream())
                        .toList();
    }

    /** Adds the policy to the route. Returns what takes the place of the route if that is not possible. */
    Optional<RouteList.Leaf> protect(NginxRoute route) {
        if (route.state.firewall.isEmpty()) {
            return Optional.empty();
        }
        Result result = results.computeIfAbsent(route.state.firewall, this::convert);
        if (!result.problem.isEmpty()) {
            return Optional.of(route.blocked(result.origin, result.problem));
        }
        if (!result.fields.isEmpty()) {
            route.policy("waf", result.origin, result.fields);
        }
        return Optional.empty();
    }

    private Result convert(List<Statement> rules) {
        ModSecurityConversion conversion = new ModSecurityConversion();
        for (Statement line : rules) {
            try {
                add(line.taken(), conversion);
            } catch (IllegalArgumentException e) {
                return new Result(line, Map.of(), "it " + e.getMessage() + ": use modsecurity_rules_file");
            }
            conversion.endUnit();
        }
        Statement first = rules.getFirst();
        if (conversion.isOff() || !conversion.hasRules()) {
            return new Result(first, Map.of(), "");
        }
        first.differs("each node needs libmodsecurity and the files with rules, and logs matches in its access log");
        if (conversion.exemptsRequests()) {
            first.differs("max-body also applies to uploads that a rule exempts with ctl:ruleEngine");
        }
        if (conversion.lowersLimit()) {
            first.differs("the limits for bodies are lowered to 16 MiB");
        }
        try {
            return new Result(first, conversion.fields(), "");
        } catch (IllegalArgumentException e) {
            return new Result(first, Map.of(), "the rule set " + e.getMessage());
        }
    }

    private void add(Statement line, ModSecurityConversion conversion) {
        Consumer<String> addFile = file -> {
            conversion.addReference("file:" + file);
            examine(file, line, conversion, new HashSet<>());
        };
        switch (line.name) {
            case "modsecurity_rules_file" -> addFile.accept(line.value());
            case "modsecurity_rules" ->
                conversion.addInline(line.value(), addFile).forEach(name -> line.differs(name + " is left out"));
            default -> throw new IllegalArgumentException("downloads rules, which Weir does not do");
        }
    }

    /** @param seen ends circular includes */
    private void examine(String pattern, Statement line, ModSecurityConversion conversion, Set<Path> seen) {
        try {
            List<Path> files = NginxParser.matching(NginxParser.locate(main, pattern));
            if (files.isEmpty()) {
                throw new NoSuchFileException(pattern);
            }
            for (Path file : files) {
                if (seen.add(file.toRealPath())) {
                    conversion.examine(
                            Files.readString(file, StandardCharsets.ISO_8859_1),
                            included -> examine(
                                    Path.of(pattern).resolveSibling(included).toString(), line, conversion, seen));
                }
            }
        } catch (IOException _) {
            line.differs(
                    pattern
                            + " cannot be read, so it is assumed to have SecRuleEngine On and SecResponseBodyAccess On: check the policy's mode");
            conversion.examine("SecRuleEngine On\nSecResponseBodyAccess On", _ -> {});
        }
    }
}
