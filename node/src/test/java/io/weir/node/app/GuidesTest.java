package io.weir.node.app;

import static io.weir.node.testkit.NeedsFeature.Feature.PORTAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.JvmChild;
import io.weir.node.testkit.NeedsFeature;
import io.weir.node.testkit.Ports;
import io.weir.node.testkit.Repository;
import io.weir.node.testkit.Tour;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Follows each guide in an empty folder: saves its files, runs its commands in one shell, and compares their output. */
@Tag("process")
@NeedsFeature(PORTAL)
@Tag("slow")
class GuidesTest {
    /** A file that the reader saves, or commands with their output. */
    private static final Pattern BLOCK =
            Pattern.compile("(?s)[Ss]ave this (?:one )?as `([\\w./-]+)`:\n\n```[^\n]*\n(.*?)```|```console\n.*?```");

    /** Those of the demo. */
    private static final Pattern PORT = Pattern.compile("\\b(8[0-2]8[0-2]|8443|910[1-3])\\b");

    /** {@code ProcessFloatingAddressTest} runs this one. */
    private static final String FOR_SEVERAL_MACHINES = "guides/floating-address.md";

    private static final int USUAL_BASE = 8080;
    private static final String END_OF_STEP = "-- end of step --\n";
    private static final int GUIDE_MINUTES = 10;

    @TempDir
    private Path folder;

    static List<String> guides() throws IOException {
        try (Stream<Path> guides = Files.list(Repository.path("docs/guides"))) {
            return Stream.concat(
                            Stream.of("start/first-gateway.md"),
                            guides.map(page -> "guides/" + page.getFileName())
                                    .filter(page -> !page.equals(FOR_SEVERAL_MACHINES))
                                    .sorted())
                    .toList();
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("guides")
    void everyCommandPrintsWhatThePageShows(String guide) throws IOException, InterruptedException {
        int shift = Ports.freeDemoBase() - USUAL_BASE;
        String page = PORT.matcher(Files.readString(Repository.path("docs/" + guide)))
                .replaceAll(port -> Integer.toString(Integer.parseInt(port.group()) + shift));
        List<Tour.Step> steps = new ArrayList<>();
        for (MatchResult block : BLOCK.matcher(page).results().toList()) {
            steps.addAll(
                    block.group(1) == null
                            ? Tour.steps(block.group())
                            : List.of(new Tour.Step(
                                    "cat >" + block.group(1) + " <<'EOF'\n" + block.group(2) + "EOF", "")));
        }
        assertThat(steps)
                .as("steps that start a node")
                .anyMatch(step -> step.command().contains("weir node"));

        boolean imports = steps.stream().anyMatch(step -> step.command().contains("weir import"));
        List<String> outputs = List.of(run(steps, shift, imports).split(END_OF_STEP, -1));

        List<String> wrong = new ArrayList<>();
        for (int i = 0; i < Math.min(steps.size(), outputs.size()); i++) {
            Tour.Step step = steps.get(i);
            if (i == outputs.size() - 1 || !step.isKeptBy(outputs.get(i))) {
                String but = i == outputs.size() - 1 ? "and has not ended" : "but the page has\n" + step.expected();
                wrong.add("$ " + step.command() + "\n" + outputs.get(i) + but);
            }
        }
        assertThat(wrong).isEmpty();
    }

    /** @param imports the listener's port is not on the page, but in the result of an import */
    private String run(List<Tour.Step> steps, int shift, boolean imports) throws IOException, InterruptedException {
        StringBuilder script = new StringBuilder();
        steps.forEach(step -> script.append(step.command()).append("\necho ").append(END_OF_STEP));
        Path output = folder.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(
                        "bash",
                        Files.writeString(folder.resolve("guide.sh"), script + "wait\n")
                                .toString())
                .directory(Files.createDirectory(folder.resolve("empty")).toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        Path bin = JvmChild.writeCommand(Files.createDirectory(folder.resolve("bin")));
        builder.environment().put("PATH", bin + File.pathSeparator + System.getenv("PATH"));
        builder.environment().put("WEIR_ADMIN_PORT", Integer.toString(USUAL_BASE + 100 + shift));
        builder.environment().put("WEIR_NODE_PORT_OFFSET", Integer.toString(imports ? shift : 0));
        // The command line would also find the demos of other tests.
        builder.environment().put("TMPDIR", folder.toString());
        Process shell = builder.start();
        try {
            shell.getOutputStream().close();
            shell.waitFor(GUIDE_MINUTES, TimeUnit.MINUTES);
        } finally {
            List<ProcessHandle> started = shell.descendants().toList();
            shell.destroyForcibly();
            started.forEach(ProcessHandle::destroyForcibly);
        }
        return Files.readString(output);
    }
}
