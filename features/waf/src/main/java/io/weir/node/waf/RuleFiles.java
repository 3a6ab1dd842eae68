package io.weir.node.waf;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.weir.config.parse.SecLang;
import io.weir.policy.api.ConfigFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the rules of a configuration, with the files that they include or take lists from. Each file is read once. Blocks. */
final class RuleFiles {
    private static final int MAX_BYTES = 16 << 20;
    private static final int MAX_DEPTH = 16;

    /** The setup file and the folder of rules: of Debian and Ubuntu, of Fedora and its relatives, and of an unpacked release. */
    private static final List<Installation> INSTALLATIONS = List.of(
            new Installation("/etc/modsecurity/crs", "/usr/share/modsecurity-crs/rules"),
            new Installation("/etc/httpd/modsecurity.d", "/usr/share/mod_modsecurity_crs/rules"),
            new Installation("/opt/coreruleset", "/opt/coreruleset/rules"));

    private static final Pattern INCLUDE = Pattern.compile("(?i)Include(Optional)?\\s+\"?([^\"]+)\"?");

    /** Group 2 is there if the engine reads the file only while it parses. Group 3 is the file. */
    private static final Pattern REFERENCE = Pattern.compile(
            "(?i)(?=[@se])((@(?:pm|ipMatch)F(?:romFile)?\\s+|SecUnicodeMapFile\\s+)|exec:'?"
                    + "|(?:@inspectFile|@fuzzyHash|@validateDTD|@validateSchema|SecGeoLookupDb|SecRuleScript)\\s+\"?)([^\\s\"',]+)");

    private final ConfigFiles files;
    private final Map<Path, List<RuleSet.Part>> read = new HashMap<>();

    private record Installation(String setup, String rules) {}

    RuleFiles(ConfigFiles files) {
        this.files = files;
    }

    /** @throws RulesException if a file is missing or has no rules */
    RuleSet of(WafPolicy policy) {
        List<RuleSet.Part> parts = new ArrayList<>();
        for (int i = 0; i < policy.rules().size(); i++) {
            String source = policy.rules().get(i);
            if (source.equals(WafPolicy.CORE_RULE_SET)) {
                parts.addAll(coreRuleSet());
            } else if (source.startsWith("file:")) {
                parts.addAll(include(files.path(source).toAbsolutePath(), false, 0));
            } else {
                parts.add(inline("item " + (i + 1) + " of rules", source));
            }
        }
        return PolicyRules.around(policy, parts);
    }

    /** The engine gets exactly what {@link SecLang#notInline} has judged, with each directive in its line. */
    private static RuleSet.Part inline(String name, String source) {
        StringBuilder text = new StringBuilder();
        int line = 1;
        for (SecLang.Directive directive : SecLang.directives(source)) {
            text.append("\n".repeat(directive.line() - line)).append(directive.text());
            line = directive.line();
        }
        return RuleSet.Part.of(name, asBytes(text.toString()), List.of());
    }

    private static String asBytes(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), ISO_8859_1);
    }

    private List<RuleSet.Part> coreRuleSet() {
        Installation found = INSTALLATIONS.stream()
                .filter(one -> Files.isDirectory(Path.of(one.rules())))
                .findFirst()
                .orElseThrow(() -> RulesException.missing(
                        "the Core Rule Set is not installed (expected the package modsecurity-crs on"
                                + " Debian and Ubuntu, mod_security_crs on Fedora, or a release in /opt/coreruleset)"));
        return Stream.of(
                        include(Path.of(found.setup(), "crs-setup.conf"), false, 0),
                        include(Path.of(found.setup(), "*-BEFORE-CRS.conf"), true, 0),
                        include(Path.of(found.rules(), "*.conf"), false, 0),
                        include(Path.of(found.setup(), "*-AFTER-CRS.conf"), true, 0))
                .flatMap(List::stream)
                .toList();
    }

    private List<RuleSet.Part> include(Path pattern, boolean optional, int depth) {
        if (depth > MAX_DEPTH) {
            throw RulesException.invalid(
                    pattern + " is included more than " + MAX_DEPTH + " levels deep (expected no cycle)");
        }
        List<Path> found = matching(pattern);
        if (found.isEmpty() && !optional) {
            throw RulesException.missing(pattern + " does not exist");
        }
        List<RuleSet.Part> parts = new ArrayList<>();
        for (Path file : found) {
            List<RuleSet.Part> known = read.get(file);
            if (known == null) {
                known = split(file, depth);
                read.put(file, known);
            }
            parts.addAll(known);
        }
        return parts;
    }

    private List<Path> matching(Path pattern) {
        String name = String.valueOf(pattern.getFileName());
        Path folder = pattern.getParent();
        if (folder == null || !name.contains("*")) {
            files.onRead().accept(pattern);
            return Files.notExists(pattern) ? List.of() : List.of(pattern);
        }
        files.onRead().accept(folder); // its time changes when a file is added
        Pattern names = Pattern.compile("(?!\\.)" + Pattern.quote(name).replace("*", "\\E.*\\Q"));
        try (Stream<Path> all = Files.list(folder)) {
            return all.filter(file ->
                            names.matcher(String.valueOf(file.getFileName())).matches())
                    .sorted()
                    .toList();
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (IOException e) {
            throw RulesException.invalid("the folder " + folder + " cannot be listed");
        }
    }

    /** The text between the file's includes, and the parts of those. */
    private List<RuleSet.Part> split(Path file, int depth) {
        String text = content(file);
        List<String> lines = text.lines().toList();
        List<SecLang.Directive> directives = SecLang.directives(text);
        // The engine's errors quote the input, and this may be a file with a secret.
        if (!directives.isEmpty()
                && !directives.get(0).text().matches("(?is)(Sec(?!ret)[a-z]+|Include(Optional)?)(\\s.*)?")) {
            throw RulesException.invalid(
                    file + ", line " + directives.get(0).line() + ": is no directive (expected SecLang)");
        }
        List<RuleSet.Part> parts = new ArrayList<>();
        int from = 0;
        for (SecLang.Directive directive : directives) {
            Matcher include = INCLUDE.matcher(directive.text());
            if (include.matches()) {
                parts.add(part(file, from, lines.subList(from, directive.line() - 1)));
                parts.addAll(include(file.resolveSibling(include.group(2)), include.group(1) != null, depth + 1));
                from = directive.line();
            }
        }
        parts.add(part(file, from, lines.subList(from, lines.size())));
        parts.removeIf(part -> part.text().isBlank());
        return parts;
    }

    private RuleSet.Part part(Path file, int linesBefore, List<String> lines) {
        List<String> data = new ArrayList<>();
        StringBuilder text = new StringBuilder("\n".repeat(linesBefore));
        boolean continued = false;
        for (String line : lines) {
            if (continued || !line.stripLeading().startsWith("#")) {
                text.append(REFERENCE
                        .matcher(line)
                        .replaceAll(found -> Matcher.quoteReplacement(relocate(file, found, data))));
                continued = line.endsWith("\\");
            }
            text.append('\n');
        }
        return RuleSet.Part.of(file.toString(), text.toString(), data);
    }

    /** The engine parses a copy in another folder, where relative paths would lead nowhere. */
    private String relocate(Path file, MatchResult reference, List<String> data) {
        if (reference.group(3).startsWith("https://")) {
            return reference.group();
        }
        Path named = file.resolveSibling(reference.group(3));
        if (reference.group(2) == null) {
            return Files.isRegularFile(named) ? reference.group(1) + asBytes(named.toString()) : reference.group();
        }
        data.add(content(named));
        return reference.group(1) + "data-" + (data.size() - 1);
    }

    private String content(Path file) {
        String text = new String(files.read("file:" + file, MAX_BYTES), ISO_8859_1);
        String byteOrderMark = asBytes("\ufeff");
        return (text.startsWith(byteOrderMark) ? text.substring(byteOrderMark.length()) : text).replace("\r\n", "\n");
    }
}
