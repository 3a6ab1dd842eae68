package io.weir.config.parse;

import io.weir.config.model.HostPort;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/** Exposes the configuration's value parsers to node settings, which use the same syntax. */
public final class Quantities {
    private Quantities() {}

    /** {@code 300ms}, {@code 5s}, {@code 1m}. */
    public static Optional<Duration> duration(String text) {
        return Units.duration(text);
    }

    /** Bytes: {@code 100MiB}. */
    public static OptionalLong size(String text) {
        return Units.size(text);
    }

    /** {@code host:port} or {@code [IPv6]:port}; port 0 is allowed. */
    public static Optional<HostPort> hostPort(String text) {
        return ValueParsers.hostPort(text, 0);
    }

    /** A host or an address. Brackets around IPv6 are optional and removed. */
    public static Optional<String> host(String text) {
        String bracketed = text.indexOf(':') >= 0 && !text.startsWith("[") ? "[" + text + "]" : text;
        return ValueParsers.hostPort(bracketed + ":0", 0).map(HostPort::host);
    }

    /** A resource name. */
    public static Optional<String> name(String text) {
        return ValueParsers.name(text);
    }
}
