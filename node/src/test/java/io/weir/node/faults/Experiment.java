package io.weir.node.faults;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weir.node.faults.Machines.Discovery;
import io.weir.node.testkit.FakeTime;
import io.weir.node.testkit.Namespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One run from its start to its report, in a JVM with namespaces for network, mounts and processes. Whatever it starts ends with that
 * JVM. Its folder below {@code target/faults} keeps the report, the whole history and the logs of the nodes.
 */
final class Experiment {
    static final String SABOTAGE = "sabotage";

    private static final Path FOLDERS = Path.of("target/faults").toAbsolutePath();

    private Experiment() {}

    /**
     * Fails with the report, or skips the test if this machine has no namespaces.
     *
     * @param name of a {@link Scenario}, or {@link #SABOTAGE}, or that of a schedule in the known failures
     * @param schedule its seed and minutes, and {@code adapted} for that {@link Pace}, or {@code regions}
     */
    static void run(String name, String... schedule) throws IOException, InterruptedException {
        Path folder = FOLDERS.resolve(name + (schedule.length == 0 ? "" : "-" + schedule[0]));
        Namespaces.shell(List.of("env", "folder=" + folder), "rm -rf \"$folder\"; mkdir -p \"$folder\"");
        boolean ext4 = Disk.obstacleToExt4(folder).isEmpty();
        List<String> unshare = new ArrayList<>(
                List.of("unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"));
        if (!ext4) {
            unshare.add("--map-root-user");
        }
        Optional<String> obstacle = Namespaces.obstacle()
                .or(() -> hasRegions(name, List.of(schedule)) ? Namespaces.obstacleToDelay() : Optional.empty())
                .or(() -> Namespaces.failure(
                        Stream.concat(unshare.stream(), Stream.of("true")).toList()));
        assumeTrue(obstacle.isEmpty(), () -> "no namespaces: " + obstacle.orElseThrow());
        Namespaces.run(
                unshare,
                Experiment.class,
                folder.resolve("report.txt"),
                Stream.concat(Stream.of(folder.toString(), "" + ext4, name), Stream.of(schedule))
                        .toArray(String[]::new));
    }

    public static void main(String[] arguments) {
        int status = 1;
        try {
            List<String> all = List.of(arguments);
            status = inside(
                            Path.of(all.get(0)),
                            Boolean.parseBoolean(all.get(1)),
                            all.get(2),
                            all.subList(3, all.size()))
                    ? 0
                    : 1;
        } catch (IOException | RuntimeException | AssertionError e) {
            System.out.println(String.join(" ", List.of(arguments).subList(2, arguments.length))
                    + " FAILED: the run could not be completed");
            e.printStackTrace(System.out);
        }
        System.exit(status);
    }

    private static boolean inside(Path folder, boolean ext4, String name, List<String> scheduleWords)
            throws IOException {
        // Each response of a backend would wait for a delayed acknowledgement.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        boolean regions = hasRegions(name, scheduleWords);
        long seed = scheduleWords.isEmpty() ? 0 : Long.parseLong(scheduleWords.get(0));
        Optional<Schedule> schedule = scheduleWords.stream()
                .skip(1)
                .findFirst()
                .map(minutes -> Schedule.of(seed, Duration.ofMinutes(Integer.parseInt(minutes)), regions));
        boolean adapted = schedule.isPresent() ? scheduleWords.contains("adapted") : !name.equals(SABOTAGE);
        Pace pace = adapted || regions ? Pace.ADAPTED : Pace.FIXED;
        try (Run run = new Run(
                folder,
                schedule.map(Schedule::discovery).orElse(Discovery.SEEDS),
                ext4,
                name.equals(Scenario.NEW_CORES.toString())
                        || name.equals(Scenario.LOST_REGION.toString())
                        || schedule.filter(Schedule::autoRoles).isPresent(),
                pace,
                regions)) {
            try {
                if (schedule.isPresent()) {
                    run.follow(schedule.get(), seed);
                } else if (name.equals(SABOTAGE)) {
                    Sabotage.play(run);
                } else {
                    scenario(name).play(run);
                }
                run.finish();
            } finally {
                Files.write(
                        folder.resolve("history.txt"),
                        run.history.all(Event.class).stream().map(History::line).toList());
            }
            Report report = Report.of(
                    schedule.isEmpty()
                            ? name
                            : name + " (./weir test --faults " + String.join(" ", scheduleWords) + ")",
                    run.history,
                    name.equals(SABOTAGE) ? Sabotage.EXPECTED : KnownFailures.of(name),
                    at -> NodeLogs.before(folder, run.history, at));
            if (name.equals(SABOTAGE)) {
                Sabotage.checkFaults(run, ext4);
            }
            System.out.print(report.text());
            if (!ext4) {
                System.out.println(
                        "\n  Skipped: no unsynced write was dropped. That needs root, loop devices, mkfs.ext4 and xfs_io.");
            }
            if (FakeTime.library().isEmpty()) {
                System.out.println("\n  Skipped: no clock was stepped. That needs libfaketime.");
            }
            return report.objections().isEmpty();
        }
    }

    private static boolean hasRegions(String name, List<String> scheduleWords) {
        return name.equals(Scenario.LOST_REGION.toString()) || scheduleWords.contains("regions");
    }

    private static Scenario scenario(String name) {
        return Stream.of(Scenario.values())
                .filter(scenario -> scenario.toString().equals(name))
                .findFirst()
                .orElseThrow();
    }
}
