package io.weir.cli;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ObjectNode;

/** Sends the contents of bundled files. The cluster deletes those that no change then names. */
final class Uploads {
    private static final int MAX_ATTEMPTS = 15;
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private Uploads() {}

    /** Those of the digests whose contents the cluster needs. */
    static Set<String> missing(Api api, Collection<String> digests) {
        if (digests.isEmpty()) {
            return Set.of();
        }
        ObjectNode asked = Json.object();
        digests.forEach(asked.putArray("sha256")::add);
        return Json.list(api.post("/v1/files/missing", asked).path("sha256")).stream()
                .map(each -> each.asString(""))
                .collect(Collectors.toSet());
    }

    /** @param name for errors */
    static void send(Invocation call, String name, String sha256, byte[] content) {
        for (int attempt = 1; ; attempt++) {
            try {
                call.api().put(Api.path("files", sha256), content);
                return;
            } catch (CliException e) {
                if (e.httpStatus() != 503 || attempt == MAX_ATTEMPTS) {
                    throw new CliException(
                            e.httpStatus(),
                            "cannot upload " + name + ", so nothing was changed",
                            List.of(String.valueOf(e.getMessage()).replace("; a change may have been made", "")));
                }
                call.terminal().note(e.getMessage() + " Trying again.");
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }
}
