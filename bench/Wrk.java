import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Kept connections that ask again and again, by wrk. */
final class Wrk {
    static final int CONNECTIONS = 64;

    private Wrk() {}

    /** One round of one subject. CPU in microseconds a request. */
    record Round(double perSecond, double cpuMicros, long requests, long errors) {}

    static Round round(Subject subject, int seconds) throws IOException, InterruptedException {
        return round(subject, seconds, List.of());
    }

    /** @param script a Lua file and its arguments, or nothing */
    static Round round(Subject subject, int seconds, List<String> script) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of("wrk", "-t1", "-c" + CONNECTIONS, "-d" + seconds + "s"));
        command.add(subject.url());
        subject.headers().forEach(header -> command.addAll(List.of("-H", header)));
        if (!script.isEmpty()) {
            command.addAll(List.of("-s", script.get(0), "--"));
            command.addAll(script.subList(1, script.size()));
        }
        double before = subject.cpuMicros();
        String text = Lab.output(command.toArray(String[]::new));
        double micros = subject.cpuMicros() - before;
        double requests = Lab.number(text, "(\\d+) requests in");
        return new Round(
                Lab.number(text, "Requests/sec:\\s+([0-9.]+)"),
                micros / Math.max(1, requests),
                (long) requests,
                errors(text));
    }

    static long errors(String text) {
        return (long) Lab.number(text, "Non-2xx or 3xx responses: (\\d+)")
                + (long) Lab.number(text, "connect (\\d+), read")
                + (long) Lab.number(text, "read (\\d+), write")
                + (long) Lab.number(text, "timeout (\\d+)");
    }
}
