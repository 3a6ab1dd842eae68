package io.weir.node.telemetry;

import io.weir.config.model.EnumNames;

/** Selects the log format. Logs go to standard error. */
public final class Logging {
    private static final String CONFIGURATION = "logback.configurationFile";

    public enum Format {
        /** One human-readable line per event. */
        TEXT("logback.xml"),
        /** A JSON object for each event. */
        JSON("logback-json.xml");

        private final String resource;

        Format(String resource) {
            this.resource = resource;
        }

        /** As on the command line: {@code text}, {@code json}. */
        @Override
        public String toString() {
            return EnumNames.of(this);
        }
    }

    private Logging() {}

    /** Selects the format. Has no effect after the first logger is created, or if {@code -Dlogback.configurationFile} is set. */
    public static void use(Format form) {
        if (System.getProperty(CONFIGURATION) == null) {
            System.setProperty(CONFIGURATION, form.resource);
        }
    }
}
