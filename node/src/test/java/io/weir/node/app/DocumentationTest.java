package io.weir.node.app;

import static io.weir.node.testkit.NeedsFeature.Feature.PORTAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.BundleReferences;
import io.weir.config.parse.ConfigChecker;
import io.weir.node.testkit.NeedsFeature;
import io.weir.policy.api.ConfigFiles;
import io.weir.policy.validate.ValidationFilters.ContractFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the documents say about files and errors is so. */
class DocumentationTest {
    @TempDir
    private Path folder;

    private static final Path ROOT = Path.of("..");
    private static final Pattern LINK = Pattern.compile("]\\(([^)#:]*)(#[^)]*)?\\)");

    /** The files that the package and the site have. */
    private static final Pattern PACKAGED = Pattern.compile("(docs|examples)/.*|[A-Z]+\\.md");

    private static final Pattern YAML = Pattern.compile("```yaml\n(.*?)```", Pattern.DOTALL);
    private static final Pattern JAVA = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
    private static final Pattern FENCED = Pattern.compile("^```.*?^```$", Pattern.DOTALL | Pattern.MULTILINE);
    private static final Pattern HEADING = Pattern.compile("^#+ (.*)$", Pattern.MULTILINE);
    private static final Pattern SOURCE = Pattern.compile("`([a-z/…]*)(\\w+\\.java)`");
    private static final Pattern PROBLEM =
            Pattern.compile("Problem(?:\\.of)?\\(\\s*[^,\"]+,\\s*\"([a-z]+(?:-[a-z]+)*)\"");

    @Test
    void everyLinkLeadsToAFileOfThePackageAndToItsHeading() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path document : documents()) {
            Matcher link = LINK.matcher(Files.readString(document));
            while (link.find()) {
                Path target = link.group(1).isEmpty() ? document : document.resolveSibling(link.group(1));
                String heading = link.group(2);
                if (!Files.exists(target)
                        || !PACKAGED.matcher(ROOT.relativize(target.normalize()).toString())
                                .matches()
                        || heading != null && !headings(target).contains(heading.substring(1))) {
                    broken.add(document + " -> " + link.group());
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void theIndexListsEveryPage() throws IOException {
        Path index = ROOT.resolve("docs/README.md");
        List<Path> listed = LINK.matcher(Files.readString(index))
                .results()
                .map(link -> index.resolveSibling(link.group(1)).normalize())
                .toList();
        assertThat(listed)
                .containsAll(files("/docs/", ".md").stream()
                        .filter(page -> !page.equals(index))
                        .map(Path::normalize)
                        .toList());
    }

    /** As {@code weir check} does it. Other YAML in the documents are manifests of Kubernetes. */
    @Test
    @NeedsFeature(PORTAL)
    void everyConfigurationInTheDocumentsIsValid() throws IOException {
        List<String> wrong = new ArrayList<>();
        int checked = 0;
        for (Path document : documents()) {
            Matcher block = YAML.matcher(Files.readString(document));
            while (block.find()) {
                if (block.group(1).startsWith("apiVersion:")) {
                    continue;
                }
                checked++;
                Path file = Files.writeString(folder.resolve("weir.yaml"), block.group(1));
                for (BundleReferences.Named bundled : BundleReferences.namedIn(block.group(1))) {
                    Files.createDirectories(folder.resolve(bundled.path()).resolveSibling(""));
                    Files.writeString(folder.resolve(bundled.path()), "");
                }
                ByteArrayOutputStream findings = new ByteArrayOutputStream();
                int status = ConfigChecker.run(
                        List.of(file),
                        (same, _) -> same,
                        new PrintStream(findings, true, StandardCharsets.UTF_8),
                        (configuration, _) -> ContractFiles.of(configuration, new ConfigFiles(folder)));
                if (status != 0) {
                    wrong.add(document + ": " + findings.toString(StandardCharsets.UTF_8) + block.group(1));
                }
            }
        }
        assertThat(wrong).isEmpty();
        assertThat(checked).isGreaterThan(30);
    }

    @Test
    @NeedsFeature(PORTAL)
    void everySourceFileThatADocumentNamesExists() throws IOException {
        Set<String> sources = new TreeSet<>();
        files("", ".java").forEach(path -> sources.add(path.toString()));
        List<String> missing = new ArrayList<>();
        for (Path document : documents()) {
            Matcher source = SOURCE.matcher(Files.readString(document));
            while (source.find()) {
                String folder = source.group(1).replaceFirst(".*…", "");
                String end = (folder.startsWith("/") ? folder : "/" + folder) + source.group(2);
                if (sources.stream().noneMatch(path -> path.endsWith(end))) {
                    missing.add(document + ": " + source.group());
                }
            }
        }
        assertThat(missing).isEmpty();
    }

    /** Examples are compiled and tested where they come from. Parts of an example are separated by empty lines. */
    @Test
    void everyJavaExampleIsPartOfTheSources() throws IOException {
        List<String> sources = new ArrayList<>();
        for (Path source : files("/src/main/", ".java")) {
            sources.add(withoutSpaces(Files.readString(source)));
        }
        List<String> others = new ArrayList<>();
        int checked = 0;
        for (Path document : documents()) {
            Matcher block = JAVA.matcher(Files.readString(document));
            while (block.find()) {
                for (String part : block.group(1).split("\n\\s*\n", -1)) {
                    checked++;
                    if (sources.stream().noneMatch(source -> source.contains(withoutSpaces(part)))) {
                        others.add(document + ": " + part);
                    }
                }
            }
        }
        assertThat(others).isEmpty();
        assertThat(checked).isGreaterThan(7);
    }

    private static String withoutSpaces(String text) {
        return text.replaceAll("\\s+", "");
    }

    @Test
    void everyProblemHasALineThatSaysWhatToDo() throws IOException {
        String documented = Files.readString(ROOT.resolve("docs/reference/errors.md"))
                + Files.readString(ROOT.resolve("docs/reference/admin-api.md"));
        Set<String> missing = new TreeSet<>();
        for (Path source : files("/src/main/java/io/weir/", ".java")) {
            Matcher problem = PROBLEM.matcher(Files.readString(source));
            while (problem.find()) {
                if (!documented.contains("| `" + problem.group(1) + "` |")) {
                    missing.add(problem.group(1) + " (" + source.getFileName() + ")");
                }
            }
        }
        assertThat(missing)
                .as("problems without a line in docs/reference/errors.md")
                .isEmpty();
    }

    /** The headings of a page as links name them. */
    private static Set<String> headings(Path page) throws IOException {
        Set<String> headings = new TreeSet<>();
        Matcher heading = HEADING.matcher(FENCED.matcher(Files.readString(page)).replaceAll(""));
        while (heading.find()) {
            headings.add(heading.group(1)
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                    .replace(' ', '-'));
        }
        return headings;
    }

    private static List<Path> documents() {
        List<Path> documents = new ArrayList<>(files("/docs/", ".md"));
        documents.add(ROOT.resolve("README.md"));
        documents.add(ROOT.resolve("CONTRIBUTING.md"));
        documents.add(ROOT.resolve("CHANGELOG.md"));
        return documents;
    }

    private static List<Path> files(String part, String end) {
        List<Path> files = new ArrayList<>();
        for (String folder : new String[] {
            "protocols/src",
            "cluster-config/src",
            "policy-api/src",
            "core",
            "features",
            "kubernetes/src",
            "examples/plugin/src",
            "node/src",
            "suite/src",
            "packaging",
            "docs"
        }) {
            try (Stream<Path> all = Files.walk(ROOT.resolve(folder))) {
                all.filter(path -> path.toString().endsWith(end))
                        .filter(path -> path.toString().contains(part)
                                && !path.toString().contains("/target/"))
                        .forEach(files::add);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return files;
    }
}
