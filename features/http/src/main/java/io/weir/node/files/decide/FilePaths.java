package io.weir.node.files.decide;

import io.weir.protocol.http.value.PercentEncoding;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The names that may be served. */
public final class FilePaths {
    private static final int MAX_LENGTH = 4096;

    private FilePaths() {}

    /** The decoded segments of a request's path; empty if it can name no file that is served. */
    public static Optional<List<String>> segments(String path) {
        if (path.length() > MAX_LENGTH) {
            return Optional.empty();
        }
        List<String> names = new ArrayList<>();
        for (String segment : path.split("/")) {
            String name = PercentEncoding.decode(segment, false);
            if (name == null || isHidden(name) || name.chars().anyMatch(c -> c < ' ' || c == '/' || c == '\\')) {
                return Optional.empty();
            }
            if (!name.isEmpty()) {
                names.add(name);
            }
        }
        return Optional.of(names);
    }

    /** RFC 8615 has the only name with a leading dot that is meant for the public. */
    private static boolean isHidden(String name) {
        return name.startsWith(".") && !name.equals(".well-known");
    }

    /** Whether a link may lead through this name. Volumes of Kubernetes link their files to a folder such as {@code ..data}. */
    public static boolean isLinkTarget(String name) {
        return !isHidden(name) || name.startsWith("..") && name.length() > 2;
    }

    /** What a client would send for a path below the root, if its route has turned {@code sent} into {@code rewritten}. */
    public static Optional<String> asSent(String path, String sent, String rewritten) {
        String from = rewritten.endsWith("/") ? rewritten : rewritten + "/";
        String to = sent.endsWith("/") ? sent : sent + "/";
        while (from.length() > 1 && to.length() > 1) {
            int last = from.lastIndexOf('/', from.length() - 2);
            if (!to.endsWith(from.substring(last))) {
                break;
            }
            to = to.substring(0, to.length() - (from.length() - last - 1));
            from = from.substring(0, last + 1);
        }
        return path.startsWith(from) ? Optional.of(to + path.substring(from.length())) : Optional.empty();
    }
}
