package io.weir.node.waf;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.weir.config.parse.SecLang;
import io.weir.policy.api.ConfigFiles;
import io.weir.policy.api.PolicyModule;
import io.weir.protocol.bundle.Bundle;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.text.SavedText;
import io.weir.protocol.text.StoredText;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the rules of a configuration, with the files that they include or take lists from. Each file is read once. Blocks. */
final class RuleFiles {
    private static final int MAX_BYTES = 16 << 20;
    private static final int MAX_DEPTH = 16;

    /** The folders of the setup file and of the rules: of Debian and Ubuntu, of Fedora and its relatives, and of an unpacked release. */
    private static final List<Installation> INSTALLATIONS = List.of(
            new Installation("/etc/modsecurity/crs", "/usr/share/modsecurity-crs/rules"),
            new Installation("/etc/httpd/modsecurity.d", "/usr/share/mod_modsecurity_crs/rules"),
            new Installation("/opt/coreruleset", "/opt/coreruleset/rules"));

    private static final Pattern INCLUDE = Pattern.compile("(?i)Include(Optional)?\\s+\"?([^\"]+)\"?");

    /** Group 2 is there if the engine reads the file only while it parses. Group 3 is the file. */
    private static final Pattern REFERENCE = Pattern.compile(
            "(?i)(?=[@se])((@(?:pm|ipMatch)F(?:romFile)?\\s+|SecUnicodeMapFile\\s+)|exec:'?"
                    + "|(?:@inspectFile|@fuzzyHash|@validateDTD|@validateSchema|SecGeoLookupDb|SecRuleScript)\\s+\"?)([^\\s\"',]+)");

    /** As {@link #relocate} leaves it. The quote excludes a second file. */
    private static final Pattern COPIED_LIST = Pattern.compile("(?i)@(?:pm|ipMatch)F(?:romFile)?\\s+lists/\\d+(?=\")");

    private final ConfigFiles files;
    private final Cache cache;
    private final Map<Path, List<RuleSet.Part>> read = new HashMap<>();

    private record Installation(String setup, String rules) {}

    /** @param bundle all that bundled rules may read; empty for the files of a node, which may do anything */
    private record Nesting(int depth, Optional<Path> bundle) {
        static final Nesting LOCAL = new Nesting(0, Optional.empty());

        static Nesting within(Path bundle) {
            return new Nesting(0, Optional.of(bundle.normalize()));
        }

        Nesting deeper() {
            return new Nesting(depth + 1, bundle);
        }

        /** The file or pattern that {@code file} names. */
        Path resolve(Path file, String name) {
            Path named = file.resolveSibling(name);
            if (bundle.isPresent()
                    && (name.startsWith("/") || !named.normalize().startsWith(bundle.get()))) {
                throw RulesException.invalid(
                        file + " names " + name
                                + ", which is not bundled with it (expected the rules in a folder of their own, and a relative path within it)");
            }
            return bundle.isPresent() ? named.normalize() : named;
        }
    }

    /** Keeps what is made from the contents of a file: see {@link PolicyModule.Gateway#compiled}. */
    interface Cache {
        <T> T compiled(String name, Class<T> type, List<?> content, Supplier<T> compile);
    }

    /** What a file has, whatever the files that it names have. */
    private record Outline(List<Section> sections) {}

    /**
     * The text up to an include, or up to the end of the file.
     *
     * @param texts before, between and after the references
     */
    private record Section(List<String> texts, List<MatchResult> references, Optional<MatchResult> include) {}

    RuleFiles(ConfigFiles files) {
        this(files, new Cache() {
            @Override
            public <T> T compiled(String name, Class<T> type, List<?> content, Supplier<T> compile) {
                return compile.get();
            }
        });
    }

    RuleFiles(ConfigFiles files, Cache cache) {
        this.files = files;
        this.cache = cache;
    }

    /** @throws RulesException if a file is missing or has no rules */
    RuleSet of(WafPolicy policy) {
        List<RuleSet.Part> parts = new ArrayList<>();
        for (int i = 0; i < policy.rules().size(); i++) {
            String source = policy.rules().get(i);
            if (source.equals(WafPolicy.CORE_RULE_SET)) {
                parts.addAll(coreRuleSet(policy));
            } else if (source.startsWith("file:")) {
                parts.addAll(include(files.path(source).toAbsolutePath(), false, Nesting.LOCAL));
            } else if (Bundle.isResolved(source)) {
                Path file = files.path(source).toAbsolutePath().normalize();
                boolean hasFolder = Bundle.path(source).contains("/");
                parts.addAll(include(file, false, Nesting.within(hasFolder ? file.resolveSibling("") : file)));
            } else {
                String name = "item " + (i + 1) + " of rules";
                parts.add(cache.compiled(name, RuleSet.Part.class, List.of(name, source), () -> inline(name, source)));
            }
        }
        return PolicyRules.around(policy, parts);
    }

    private static RuleSet.Part inline(String name, String source) {
        return RuleSet.Part.of(name, asBytes(oneLineEach(source)), List.of());
    }

    /** The engine gets exactly what {@link SecLang#notInline} has judged, with each directive in its line. */
    private static String oneLineEach(String source) {
        StringBuilder text = new StringBuilder();
        int line = 1;
        for (SecLang.Directive directive : SecLang.directives(source)) {
            text.append("\n".repeat(directive.line() - line)).append(directive.text());
            line = directive.line();
        }
        return text.toString();
    }

    private static String asBytes(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), ISO_8859_1);
    }

    private static List<Installation> installed() {
        return INSTALLATIONS.stream()
                .filter(one -> Files.isDirectory(Path.of(one.rules())))
                .toList();
    }

    /** Empty unless the policy gets one of several Core Rule Sets without naming it. */
    static Optional<String> ambiguity(WafPolicy policy) {
        List<Installation> all = installed();
        return all.size() > 1
                        && policy.ruleSetFolder().isEmpty()
                        && policy.rules().contains(WafPolicy.CORE_RULE_SET)
                ? Optional.of("core-rule-set is that of " + all.get(0).rules() + ", and not that of "
                        + all.get(1).rules() + "; to choose, set rule-set-folder")
                : Optional.empty();
    }

    /** In the order of its INSTALL.md. */
    private List<RuleSet.Part> coreRuleSet(WafPolicy policy) {
        Installation found = policy.ruleSetFolder()
                .map(folder -> files.path(folder).toAbsolutePath())
                .map(folder -> new Installation(
                        folder.toString(), folder.resolve("rules").toString()))
                .or(() -> installed().stream().findFirst())
                .orElseThrow(() -> RulesException.missing(
                        "the Core Rule Set is not installed (expected the package modsecurity-crs on"
                                + " Debian and Ubuntu, mod_security_crs on Fedora, or a release in /opt/coreruleset)"));
        Nesting nesting = policy.ruleSetFolder().filter(Bundle::isResolved).isPresent()
                ? Nesting.within(Path.of(found.setup()))
                : Nesting.LOCAL;
        List<RuleSet.Part> setup = include(Path.of(found.setup(), "crs-setup.conf"), true, nesting);
        Path example = Path.of(found.setup(), "crs-setup.conf.example"); // a release has only this
        return Stream.of(
                        setup.isEmpty()
                                ? include(
                                        Files.exists(example) ? example : example.resolveSibling("crs-setup.conf"),
                                        false,
                                        nesting)
                                : setup,
                        include(Path.of(found.setup(), "plugins", "*-config.conf"), true, nesting),
                        include(Path.of(found.setup(), "plugins", "*-before.conf"), true, nesting),
                        include(Path.of(found.setup(), "*-BEFORE-CRS.conf"), true, nesting),
                        include(Path.of(found.rules(), "*.conf"), false, nesting),
                        include(Path.of(found.setup(), "*-AFTER-CRS.conf"), true, nesting),
                        include(Path.of(found.setup(), "plugins", "*-after.conf"), true, nesting))
                .flatMap(List::stream)
                .toList();
    }

    private List<RuleSet.Part> include(Path pattern, boolean optional, Nesting nesting) {
        if (nesting.depth > MAX_DEPTH) {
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
                known = split(file, nesting);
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
        } catch (NoSuchFileException _) {
            return List.of();
        } catch (IOException _) {
            throw RulesException.invalid("the folder " + folder + " cannot be listed");
        }
    }

    /** The text between the file's includes, and the parts of those. */
    private List<RuleSet.Part> split(Path file, Nesting nesting) {
        String text = content(file, nesting);
        String name = Bundle.shown(file.toString());
        boolean bundled = nesting.bundle.isPresent();
        String hash = Sha256.hex(text);
        List<Section> sections = cache.compiled(name, Outline.class, List.of(name, hash), () -> outline(file, text))
                .sections();
        List<RuleSet.Part> parts = new ArrayList<>();
        for (int i = 0; i < sections.size(); i++) {
            Section section = sections.get(i);
            List<String> data = new ArrayList<>();
            List<String> references = new ArrayList<>();
            section.references().forEach(reference -> references.add(relocate(file, reference, data, nesting)));
            parts.add(cache.compiled(
                    name,
                    RuleSet.Part.class,
                    List.of(name, hash, i, references, data, bundled),
                    () -> part(name, section, references, data, bundled)));
            section.include()
                    .ifPresent(include -> parts.addAll(include(
                            nesting.resolve(file, include.group(2)), include.group(1) != null, nesting.deeper())));
        }
        parts.removeIf(part -> part.text().isBlank());
        return parts;
    }

    private static Outline outline(Path file, String text) {
        List<String> lines = text.lines().toList();
        List<SecLang.Directive> directives = SecLang.directives(text);
        // The engine's errors quote the input, and this may be a file with a secret.
        if (!directives.isEmpty()
                && !directives.getFirst().text().matches("(?is)(Sec(?!ret)[a-z]+|Include(Optional)?)(\\s.*)?")) {
            throw RulesException.invalid(
                    file + ", line " + directives.getFirst().line() + ": is no directive (expected SecLang)");
        }
        List<Section> sections = new ArrayList<>();
        int from = 0;
        for (SecLang.Directive directive : directives) {
            Matcher include = INCLUDE.matcher(directive.text());
            if (include.matches()) {
                sections.add(
                        section(from, lines.subList(from, directive.line() - 1), Optional.of(include.toMatchResult())));
                from = directive.line();
            }
        }
        sections.add(section(from, lines.subList(from, lines.size()), Optional.empty()));
        return new Outline(sections);
    }

    private static Section section(int linesBefore, List<String> lines, Optional<MatchResult> include) {
        List<String> texts = new ArrayList<>();
        List<MatchResult> references = new ArrayList<>();
        StringBuilder text = new StringBuilder("\n".repeat(linesBefore));
        boolean continued = false;
        for (String line : lines) {
            if (continued || !line.stripLeading().startsWith("#")) {
                int from = 0;
                for (MatchResult reference : REFERENCE.matcher(line).results().toList()) {
                    texts.add(text.append(line, from, reference.start()).toString());
                    references.add(reference);
                    text.setLength(0);
                    from = reference.end();
                }
                text.append(line, from, line.length());
                continued = line.endsWith("\\");
            }
            text.append('\n');
        }
        texts.add(text.toString());
        return new Section(texts, references, include);
    }

    private static RuleSet.Part part(
            String name, Section section, List<String> references, List<String> data, boolean bundled) {
        StringBuilder text = new StringBuilder(section.texts().getFirst());
        for (int i = 0; i < references.size(); i++) {
            text.append(references.get(i)).append(section.texts().get(i + 1));
        }
        return MatchLines.withMarks(
                RuleSet.Part.of(name, bundled ? restricted(name, text.toString()) : text.toString(), data));
    }

    /** Whoever may change the configuration writes bundled rules, so they may do what inline rules may, and use their own lists. */
    private static String restricted(String name, String rules) {
        String text = oneLineEach(rules);
        SecLang.notInline(COPIED_LIST.matcher(text).replaceAll("@pm x")).ifPresent(why -> {
            throw RulesException.invalid(name + " " + why + " (expected such rules in a file:PATH of the nodes)");
        });
        return text;
    }

    /** The engine parses a copy in another folder, where relative paths would lead nowhere. */
    private String relocate(Path file, MatchResult reference, List<String> data, Nesting nesting) {
        if (reference.group(3).startsWith("https://") || nesting.bundle.isPresent() && reference.group(2) == null) {
            return reference.group();
        }
        Path named = nesting.resolve(file, reference.group(3));
        if (reference.group(2) == null) {
            return Files.isRegularFile(named) ? reference.group(1) + asBytes(named.toString()) : reference.group();
        }
        data.add(content(named, nesting));
        return reference.group(1) + "lists/" + (data.size() - 1);
    }

    private String content(Path file, Nesting nesting) {
        byte[] bytes = files.read("file:" + file, MAX_BYTES);
        Charset charset = nesting.bundle.isPresent() ? StoredText.charset(bytes) : SavedText.charset(bytes);
        String text = charset.equals(StandardCharsets.UTF_8)
                ? new String(bytes, ISO_8859_1)
                : asBytes(new String(bytes, charset));
        String byteOrderMark = asBytes(SavedText.MARK);
        return (text.startsWith(byteOrderMark) ? text.substring(byteOrderMark.length()) : text).replace("\r\n", "\n");
    }
}
