package io.weir.node.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A page of docs that says by which tests each rule of an RFC is held. Its first table has a line a rule; what is quoted there is a row
 * of a table of tests, or {@code Class.method}.
 */
public record RulesPage(Path file) {
    private static final List<Path> SOURCES = sources();
    private static final Pattern QUOTED = Pattern.compile("`([^`]+)`");
    private static final Pattern TEST = Pattern.compile("[A-Z][A-Za-z0-9]+Test\\.[a-z][A-Za-z0-9]+");

    /** The columns of each rule, from 1 on. */
    public List<String[]> rules() throws IOException {
        return Files.readAllLines(file).stream()
                .takeWhile(line -> !line.startsWith("What is not in the table"))
                .filter(line -> line.startsWith("| ") && line.contains("`"))
                .map(line -> line.split("\\|", -1))
                .toList();
    }

    public static List<String> quoted(String text) {
        return QUOTED.matcher(text)
                .results()
                .map((MatchResult found) -> found.group(1))
                .toList();
    }

    public static boolean isTest(String quoted) {
        return TEST.matcher(quoted).matches();
    }

    /** Tests that are named anywhere on the page. */
    public List<String> tests() throws IOException {
        return quoted(Files.readString(file)).stream().filter(RulesPage::isTest).toList();
    }

    /** Whether a module has the test {@code Class.method}. */
    public static boolean exists(String test) throws IOException {
        String[] parts = test.split("\\.", 2);
        for (Path source : SOURCES) {
            if (source.endsWith(parts[0] + ".java") && Files.readString(source).contains(" void " + parts[1] + "(")) {
                return true;
            }
        }
        return false;
    }

    private static List<Path> sources() {
        try (Stream<Path> folders = Files.find(Repository.path(""), 4, (path, _) -> path.endsWith("src/test"))) {
            List<Path> tests = new ArrayList<>();
            for (Path folder : folders.toList()) {
                try (Stream<Path> files = Files.walk(folder)) {
                    files.filter(file -> file.toString().endsWith("Test.java")).forEach(tests::add);
                }
            }
            return tests;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
