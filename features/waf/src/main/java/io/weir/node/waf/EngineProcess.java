package io.weir.node.waf;

import io.weir.node.support.ProcessMemory;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The node's side of an {@link EngineMain}. Its calls block, and belong to one thread. Any thread can end them with {@link #close}. */
final class EngineProcess implements AutoCloseable {
    static final String LIBRARY = "libmodsecurity.so.3";

    /** The library's parsers are recursive, hence the stack. A crash must leave no file with the data of a request. */
    private static final String OPTIONS =
            "-XX:+IgnoreUnrecognizedVMOptions -XX:+UseSerialGC -Xms8m -Xmx256m -Xmn4m -Xss8m"
                    + " -XX:TieredStopAtLevel=1 -XX:-UsePerfData -XX:+ExitOnOutOfMemoryError -XX:+SuppressFatalErrorMessage"
                    + " -XX:-CreateCoredumpOnCrash -XX:+DisplayVMOutputToStderr -Xlog:disable --enable-native-access=ALL-UNNAMED";

    /** Ctrl-C and systemd signal all processes of a node, which still needs its engines for the last requests. */
    private static final String LAUNCHER = "trap '' INT TERM HUP; ulimit -c 0; exec \"$@\"";

    private static final Pattern PLACE = Pattern.compile("(?s).*?Line: ([0-9]+)\\. Column: [0-9]+\\. (.*)");

    private final Process process;
    private final Pipe pipe;

    /** The ids of the sets and parts that the process has. */
    private final Set<String> loaded = new HashSet<>();

    private boolean greeted;

    /** The resident memory with the first rules; 0 before. */
    private long firstBytes;

    private long measuredNanos = System.nanoTime();

    EngineProcess(String library) throws IOException {
        Path temporary = Path.of(System.getProperty("java.io.tmpdir")).toAbsolutePath();
        List<String> command = new ArrayList<>(
                List.of("/bin/sh", "-c", LAUNCHER, "weir-waf", System.getProperty("java.home") + "/bin/java"));
        command.addAll(List.of(OPTIONS.split(" ")));
        command.addAll(List.of(
                "-Djava.io.tmpdir=" + temporary,
                "-cp",
                classPath(),
                EngineMain.class.getName(),
                library,
                temporary.resolve("weir-waf-" + UUID.randomUUID()).toString()));
        // The library's own output can have the data of requests.
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
        // The library looks for files in its working directory, which must have no secrets.
        builder.directory(new File(System.getProperty("java.home")));
        // Rules can read the environment, which has the node's secrets.
        builder.environment().keySet().retainAll(Set.of("PATH", "LD_LIBRARY_PATH", "LANG", "LC_ALL", "TZ"));
        process = builder.start();
        pipe = new Pipe(process.getInputStream(), process.getOutputStream());
    }

    private static String classPath() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(entry -> new File(entry).getAbsolutePath())
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** @throws RulesException after which the process must be closed, because the library's parser keeps its state */
    void load(RuleSet rules) throws IOException {
        if (!greeted) {
            String failure = pipe.readText();
            if (!failure.isEmpty()) {
                throw RulesException.missing("ModSecurity cannot be loaded: " + failure
                        + " (expected the package libmodsecurity3 on Debian and Ubuntu, or libmodsecurity on Fedora)");
            }
            greeted = true;
        }
        if (!loaded.add(rules.id())) {
            return;
        }
        List<RuleSet.Part> added = rules.parts().stream()
                .filter(part -> !loaded.contains(part.id()))
                .toList();
        pipe.out.write(Pipe.LOAD);
        pipe.writeText(rules.id());
        pipe.writeTexts(rules.parts().stream().map(RuleSet.Part::id).toList());
        pipe.out.writeInt(added.size());
        for (RuleSet.Part part : added) {
            loaded.add(part.id());
            pipe.writeText(part.id());
            pipe.writeTexts(
                    Stream.concat(Stream.of(part.text()), part.data().stream()).toList());
        }
        pipe.out.flush();
        int rejected = pipe.in.readInt();
        if (rejected >= 0) {
            String error = pipe.readText().replaceAll("\\s+", " ").strip();
            Matcher place = PLACE.matcher(error);
            throw RulesException.invalid(rules.parts().get(rejected).name()
                    + (place.matches() ? ", line " + place.group(1) + ": " + place.group(2) : ": " + error));
        }
    }

    /** Frees all other rules. */
    void retain(Collection<RuleSet> sets) throws IOException {
        firstBytes = firstBytes == 0 ? ProcessMemory.residentBytes(process.pid()) : firstBytes;
        Set<String> kept = new HashSet<>();
        for (RuleSet set : sets) {
            kept.add(set.id());
            set.parts().forEach(part -> kept.add(part.id()));
        }
        if (loaded.retainAll(kept)) {
            pipe.out.write(Pipe.RETAIN);
            pipe.writeTexts(loaded);
            pipe.out.flush();
        }
    }

    Verdict check(RuleSet rules, boolean allPhases, Transaction transaction) throws IOException {
        load(rules);
        pipe.out.write(Pipe.CHECK);
        pipe.writeText(rules.id());
        pipe.out.writeBoolean(allPhases);
        pipe.writeTransaction(transaction);
        pipe.out.flush();
        return pipe.readVerdict();
    }

    /** Nothing else limits the library's memory, which rules can fill with collections. It is measured at most once a second. */
    boolean hasGrownBy(long bytes) {
        long now = System.nanoTime();
        if (firstBytes == 0 || now - measuredNanos < TimeUnit.SECONDS.toNanos(1)) {
            return false;
        }
        measuredNanos = now;
        return ProcessMemory.residentBytes(process.pid()) - firstBytes > bytes;
    }

    boolean isAlive() {
        return process.isAlive();
    }

    CompletionStage<Process> onExit() {
        return process.onExit();
    }

    @Override
    public void close() {
        process.toHandle().destroyForcibly();
    }
}
