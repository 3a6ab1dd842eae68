package io.weir.node.waf;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * An engine process: it runs the commands of {@link Pipe} one after the other, and ends with its standard input. Each part of the rules
 * is parsed once, and the sets share its compiled rules.
 */
public final class EngineMain {
    /** The library moves these out of a part when it merges that into a set, so such a part is parsed for each set. */
    private static final Pattern NOT_SHAREABLE = Pattern.compile("(?i)SecRuleUpdate");

    private static final int NICENESS = 5;
    private static final int F_SETFD = 2;
    private static final int FD_CLOEXEC = 1;

    private final LibModSecurity library;
    private final Pipe pipe;
    private final Path folder;
    private final Inspector inspector;

    /** The text of each part, followed by its data files. */
    private final Map<String, List<String>> sources = new HashMap<>();

    /** Parts and sets. */
    private final Map<String, Long> compiled = new HashMap<>();

    /** Only this thread has a low priority, so that a busy node can still start an engine and load rules. */
    private final Executor checks = Executors.newSingleThreadExecutor();

    private interface Step {
        void run() throws IOException;
    }

    private EngineMain(LibModSecurity library, Pipe pipe, Path folder) {
        this.library = library;
        this.pipe = pipe;
        this.folder = folder;
        inspector = new Inspector(library, new MatchLines(folder.toString()));
        checks.execute(() -> library.nice(NICENESS)); // on Linux, it applies to the calling thread
    }

    /** @param arguments the name of the library, and a random path for a temporary folder */
    public static void main(String[] arguments) throws IOException {
        try {
            // Rules may log to the standard output, so the replies get a descriptor of their own.
            Pipe pipe = new Pipe(System.in, new BufferedOutputStream(new FileOutputStream("/dev/fd/1")));
            EngineMain engine;
            try {
                LibModSecurity library = LibModSecurity.load(arguments[0]);
                library.dup2(2, 1);
                // A program that a rule starts must not keep the pipe open after this process has ended.
                IntStream.range(3, 1024).forEach(descriptor -> library.fcntl(descriptor, F_SETFD, FD_CLOEXEC));
                engine = new EngineMain(library, pipe, Path.of(arguments[1]));
            } catch (IllegalArgumentException | NoSuchElementException e) {
                pipe.writeText(
                        String.valueOf(e.getMessage()).lines().findFirst().orElse("no reason"));
                pipe.out.flush();
                return;
            }
            pipe.writeText("");
            pipe.out.flush();
            engine.serve();
        } finally {
            Runtime.getRuntime().halt(0);
        }
    }

    /** This thread only reads, so it notices the end of the node even while the library spins. */
    private void serve() throws IOException {
        Executor worker = Executors.newSingleThreadExecutor();
        for (int command = pipe.in.read(); command >= 0; command = pipe.in.read()) {
            Step step = read(command);
            worker.execute(() -> {
                try {
                    step.run();
                    pipe.out.flush();
                } catch (IOException | RuntimeException | Error _) {
                    Runtime.getRuntime().halt(1);
                }
            });
        }
    }

    private Step read(int command) throws IOException {
        if (command == Pipe.RETAIN) {
            Set<String> kept = Set.copyOf(pipe.readTexts());
            return () -> retain(kept);
        }
        String set = pipe.readText();
        if (command == Pipe.CHECK) {
            boolean allPhases = pipe.in.readBoolean();
            Transaction transaction = pipe.readTransaction();
            return () -> pipe.writeVerdict(CompletableFuture.supplyAsync(
                            () -> inspector.check(Objects.requireNonNull(compiled.get(set)), allPhases, transaction),
                            checks)
                    .join());
        }
        List<String> parts = pipe.readTexts();
        Map<String, List<String>> added = new HashMap<>();
        for (int left = pipe.in.readInt(); left > 0; left--) {
            added.put(pipe.readText(), pipe.readTexts());
        }
        return () -> {
            sources.putAll(added);
            load(set, parts);
        };
    }

    private void retain(Set<String> kept) {
        compiled.forEach((id, rules) -> {
            if (!kept.contains(id)) {
                library.msc_rules_cleanup(rules);
            }
        });
        compiled.keySet().retainAll(kept);
        sources.keySet().retainAll(kept);
    }

    private void load(String id, List<String> parts) throws IOException {
        long set = library.msc_create_rules_set();
        compiled.put(id, set);
        for (int i = 0; i < parts.size(); i++) {
            MemorySegment error = Arena.ofAuto().allocate(ValueLayout.ADDRESS);
            if (!add(set, parts.get(i), error)) {
                pipe.out.writeInt(i);
                MemorySegment message = error.get(ValueLayout.ADDRESS, 0);
                pipe.writeText((message.address() == 0 ? "is invalid" : NativeCalls.text(message)) + " (the engine is "
                        + inspector.version() + ")");
                return;
            }
        }
        pipe.out.writeInt(-1);
    }

    private boolean add(long set, String part, MemorySegment error) throws IOException {
        Long shared = compiled.get(part);
        if (shared == null) {
            List<String> source = Objects.requireNonNull(sources.get(part));
            if (NOT_SHAREABLE.matcher(source.getFirst()).find()) {
                return parse(set, source, error);
            }
            shared = library.msc_create_rules_set();
            compiled.put(part, shared);
            sources.remove(part);
            if (!parse(shared, source, error)) {
                return false;
            }
        }
        return library.msc_rules_merge(set, shared, error) >= 0;
    }

    /**
     * The library finds data files only from the folder of a file of rules. They have a folder of their own, because restricted rules can
     * include no path with a slash, and so cannot have a list parsed as rules.
     */
    private boolean parse(long rules, List<String> source, MemorySegment error) throws IOException {
        Files.createDirectory(
                folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        List<Path> files = new ArrayList<>();
        try {
            files.add(Files.writeString(folder.resolve("rules.conf"), source.getFirst() + "\n", ISO_8859_1));
            Path lists = Files.createDirectory(folder.resolve("lists"));
            files.add(lists);
            for (int i = 1; i < source.size(); i++) {
                files.add(1, Files.writeString(lists.resolve(Integer.toString(i - 1)), source.get(i), ISO_8859_1));
            }
            return library.msc_rules_add_file(rules, files.getFirst().toString(), error) >= 0;
        } finally {
            for (Path file : files) {
                Files.delete(file);
            }
            Files.delete(folder);
        }
    }
}
