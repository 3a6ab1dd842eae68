package io.weir.config.formation;

import java.util.List;

/** Invalid settings that prevent startup. Lists every problem with its origin. */
public final class SettingsException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient List<String> problems;

    SettingsException(List<String> problems) {
        super(String.join("\n", problems));
        this.problems = List.copyOf(problems);
    }

    /** One line each, e.g. {@code node.conf: 3: weir.admin.port: is "x" (expected a port from 0 to 65535)}. */
    public List<String> problems() {
        return problems;
    }
}
