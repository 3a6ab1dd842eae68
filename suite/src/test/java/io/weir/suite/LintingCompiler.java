package io.weir.suite;

import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * Compiles modules with the linters, each with the class path that Maven has written for it. Maven itself would load Error Prone anew for
 * each of them, which takes longer than the work. Here it is on the class path of the JVM. It runs from its source, in the checkout.
 *
 * <p>Error Prone takes three times as long as the compiler, so it only reads the files that it is given. Warnings of javac count in all.
 */
final class LintingCompiler {
    private static final Path FLAGS = Path.of(".mvn/lint.args");
    private static final String ERROR_PRONE = "-Xplugin:ErrorProne";
    private static final JavaCompiler JAVAC = ToolProvider.getSystemJavaCompiler();

    /** A manager reads the index of each jar only once. It is not thread-safe. */
    private static final ThreadLocal<StandardJavaFileManager> MANAGERS =
            ThreadLocal.withInitial(() -> JAVAC.getStandardFileManager(null, null, StandardCharsets.UTF_8));

    /** By the folder of their classes. */
    private final Map<Path, Sources> all = new LinkedHashMap<>();

    /** Each completes with the fingerprint of what was compiled. */
    private final Map<Path, CompletableFuture<String>> begun = new HashMap<>();

    private final ExecutorService threads =
            Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());
    private final List<String> flags;
    private final Set<String> linted;

    /** The main code or the tests of a module. */
    private record Sources(Path folder, Path classes, List<Path> classPath) {}

    private LintingCompiler(Path linted, List<String> modules) throws IOException {
        this.linted = Set.copyOf(Files.readAllLines(linted));
        // A line that begins with a space continues the flag before it.
        flags = Files.readString(FLAGS)
                .replaceAll("(?m)^ *#.*\n", "")
                .replaceAll("\n +", " ")
                .lines()
                .toList();
        for (String module : modules) {
            Path built = Path.of(module, "target/lint").toAbsolutePath();
            Path classes = built.resolve("classes");
            List<Path> ofTests = new ArrayList<>(List.of(classes));
            ofTests.addAll(paths(built.resolve("test.classpath")));
            add(new Sources(Path.of(module, "src/main/java"), classes, paths(built.resolve("main.classpath"))));
            add(new Sources(Path.of(module, "src/test/java"), built.resolve("test-classes"), ofTests));
        }
    }

    private void add(Sources sources) {
        all.put(sources.classes(), sources);
    }

    private static List<Path> paths(Path file) throws IOException {
        return Stream.of(Files.readString(file).split(File.pathSeparator))
                .filter(entry -> !entry.isBlank())
                .map(Path::of)
                .toList();
    }

    /** @param arguments a file that lists the sources to lint, and the folders of the modules */
    public static void main(String[] arguments) throws IOException {
        LintingCompiler compiler =
                new LintingCompiler(Path.of(arguments[0]), List.of(arguments).subList(1, arguments.length));
        try {
            CompletableFuture.allOf(
                            compiler.all.keySet().stream().map(compiler::begin).toArray(CompletableFuture<?>[]::new))
                    .join();
        } catch (CompletionException e) {
            System.err.println("weir: " + e.getCause());
            System.exit(1);
        }
        System.exit(0);
    }

    private CompletableFuture<String> begin(Path classes) {
        CompletableFuture<String> compiled = begun.get(classes);
        if (compiled == null) {
            Sources sources = Objects.requireNonNull(all.get(classes));
            List<CompletableFuture<String>> used = sources.classPath().stream()
                    .filter(all::containsKey)
                    .map(this::begin)
                    .toList();
            compiled = CompletableFuture.allOf(used.toArray(CompletableFuture<?>[]::new))
                    .thenApplyAsync(
                            _ -> update(
                                    sources,
                                    used.stream().map(CompletableFuture::join).toList()),
                            threads);
            begun.put(classes, compiled);
        }
        return compiled;
    }

    /** Does nothing if neither the sources nor anything that they use has changed. */
    private String update(Sources sources, List<String> used) {
        try {
            List<Path> files = files(sources.folder(), ".java");
            List<String> options = options(files);
            String times = files.stream()
                    .map(file -> file + " " + file.toFile().lastModified())
                    .collect(Collectors.joining());
            String fingerprint = Integer.toHexString(List.of(
                            times,
                            used,
                            options,
                            sources.classPath().toString(),
                            Runtime.version().toString())
                    .hashCode());
            Path stamp = Path.of(sources.classes() + ".stamp");
            if (!Files.exists(stamp) || !Files.readString(stamp).equals(fingerprint)) {
                Files.deleteIfExists(stamp);
                compile(sources, files, options);
                Files.writeString(stamp, fingerprint);
            }
            return fingerprint;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<String> options(List<Path> files) {
        List<String> wanted =
                files.stream().map(Path::toString).filter(linted::contains).toList();
        if (wanted.isEmpty()) {
            return flags.stream().filter(flag -> !flag.startsWith(ERROR_PRONE)).toList();
        }
        String others = wanted.size() == files.size()
                ? ""
                : files.stream()
                        .map(Path::toString)
                        .filter(file -> !linted.contains(file))
                        .map(Pattern::quote)
                        .collect(Collectors.joining("|", " -XepExcludedPaths:.*/(", ")"));
        return flags.stream()
                .map(flag -> flag.startsWith(ERROR_PRONE) ? flag + others : flag)
                .toList();
    }

    private void compile(Sources sources, List<Path> files, List<String> chosen) throws IOException {
        for (Path old : files(Files.createDirectories(sources.classes()), ".class")) {
            if (!old.getFileName().toString().matches("\\w+Spec(\\$.*)?\\.class")) { // Maven compiles those, from Scala
                Files.delete(old);
            }
        }
        if (files.isEmpty()) {
            return;
        }
        System.err.println("weir: compiling " + sources.folder());
        List<String> options = new ArrayList<>(chosen);
        options.addAll(
                List.of("-d", sources.classes().toString(), "-processorpath", System.getProperty("java.class.path")));
        options.addAll(List.of(
                "-cp",
                sources.classPath().stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator))));
        StringWriter findings = new StringWriter();
        StandardJavaFileManager manager = MANAGERS.get();
        if (!JAVAC.getTask(findings, manager, null, options, null, manager.getJavaFileObjectsFromPaths(files))
                .call()) {
            System.err.print(findings);
            throw new IllegalStateException(sources.folder() + " has errors or warnings");
        }
    }

    private static List<Path> files(Path folder, String suffix) throws IOException {
        try (Stream<Path> files = Files.isDirectory(folder) ? Files.walk(folder) : Stream.empty()) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }
}
