package io.weir.policy.grpc;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The text form of {@code google.protobuf.FieldMask}: comma-separated paths in lower camel case. */
final class MaskText {
    private MaskText() {}

    /** Null if a path would not survive a round trip. */
    static @Nullable List<String> paths(String text) {
        List<String> paths = new ArrayList<>();
        for (String path : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            if (path.isEmpty() || path.indexOf('_') >= 0) {
                return null;
            }
            StringBuilder snake = new StringBuilder(path.length() + 8);
            for (int i = 0; i < path.length(); i++) {
                char c = path.charAt(i);
                if (c >= 'A' && c <= 'Z') {
                    snake.append('_').append((char) (c | 0x20));
                } else {
                    snake.append(c);
                }
            }
            paths.add(snake.toString());
        }
        return paths;
    }

    /** Null if a path would not survive a round trip. */
    static @Nullable String text(List<String> paths) {
        StringBuilder text = new StringBuilder();
        for (String path : paths) {
            text.append(text.isEmpty() ? "" : ",");
            for (int i = 0; i < path.length(); i++) {
                char c = path.charAt(i);
                if (c >= 'A' && c <= 'Z') {
                    return null;
                }
                if (c != '_') {
                    text.append(c);
                    continue;
                }
                char next = ++i < path.length() ? path.charAt(i) : '_';
                if (next < 'a' || next > 'z') {
                    return null;
                }
                text.append((char) (next & ~0x20));
            }
        }
        return text.toString();
    }
}
