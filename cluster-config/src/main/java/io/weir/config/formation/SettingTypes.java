package io.weir.config.formation;

import io.weir.config.model.HostPort;
import io.weir.config.parse.Syntax;
import io.weir.config.parse.Units;
import io.weir.config.parse.ValueParsers;
import io.weir.config.parse.ValueType;
import io.weir.protocol.http.value.IpAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** The types that the settings of several readers have. Unlike in the configuration, words may be in any case. */
final class SettingTypes {
    static final ValueType<Boolean> FLAG =
            ValueType.of(SettingTypes::flag, "true or false", new Syntax.Words(List.of("true", "false")));
    static final ValueType<Duration> DURATION =
            ValueType.text("duration", Units::duration, "a duration with its unit, e.g. 10s");
    static final ValueType<Long> SIZE =
            ValueType.text("size from 1KiB", SettingTypes::size, "a size with its unit from 1KiB, e.g. 100MiB");
    static final ValueType<String> TEXT = ValueType.text("text", Optional::of, "a text");
    static final ValueType<Path> FILE = ValueType.text("path", SettingTypes::path, "a file");
    static final ValueType<Path> DIRECTORY = FILE.expecting("a directory");
    static final ValueType<Path> PEM = FILE.expecting("a PEM file");
    static final ValueType<String> HOST = ValueType.text("host", ValueParsers::host, "a host or an IP address");
    static final ValueType<InetAddress> UNICAST_ADDRESS = ValueType.text(
            "IP address", SettingTypes::unicastAddress, "a unicast IP address without a port or a prefix length");
    static final ValueType<Integer> PORT = ValueType.integer(0, 65_535);
    static final ValueType<Map.Entry<String, Double>> ROUTE_SHARE =
            ValueType.text("`ROUTE=PERCENTAGE`", SettingTypes::routeShare, "ROUTE=PERCENTAGE, such as health=1%");

    private SettingTypes() {}

    static ValueType<String> words(String... words) {
        return choice(List.of(words), List.of(words));
    }

    static <E extends Enum<E>> ValueType<E> constants(E[] constants) {
        List<String> words = new ArrayList<>();
        for (E constant : constants) {
            words.add(constant.name().toLowerCase(Locale.ROOT));
        }
        return choice(List.of(constants), words);
    }

    private static <T> ValueType<T> choice(List<T> values, List<String> words) {
        return ValueType.of(
                text -> {
                    int index = words.indexOf(text.toLowerCase(Locale.ROOT));
                    return index < 0 ? Optional.<T>empty() : Optional.of(values.get(index));
                },
                String.join(", ", words),
                new Syntax.Words(words));
    }

    private static Optional<Boolean> flag(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "on" -> Optional.of(true);
            case "false", "off" -> Optional.of(false);
            default -> Optional.empty();
        };
    }

    private static Optional<Long> size(String text) {
        OptionalLong size = Units.size(text);
        return size.isPresent() && size.getAsLong() >= 1024 ? Optional.of(size.getAsLong()) : Optional.empty();
    }

    static Optional<Path> path(String text) {
        try {
            return text.isBlank() ? Optional.empty() : Optional.of(Path.of(text));
        } catch (InvalidPathException _) {
            return Optional.empty();
        }
    }

    /** An address to connect to, so its port is not 0. */
    static Optional<HostPort> server(String text) {
        return ValueParsers.hostPort(text).filter(address -> address.port() > 0);
    }

    private static Optional<InetAddress> unicastAddress(String text) {
        byte[] bytes = IpAddress.parse(IpAddress.withoutBrackets(text));
        if (bytes == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(InetAddress.getByAddress(bytes))
                    .filter(address -> !address.isAnyLocalAddress() && !address.isMulticastAddress());
        } catch (UnknownHostException e) {
            throw new IllegalStateException("an address has 4 or 16 bytes", e);
        }
    }

    /** From 0 to 1. */
    static Optional<Double> share(String text) {
        return text.matches("(100|\\d{1,2}(\\.\\d+)?)%")
                ? Optional.of(Double.parseDouble(text.replace("%", "")) / 100)
                : Optional.empty();
    }

    private static Optional<Map.Entry<String, Double>> routeShare(String text) {
        int equals = text.indexOf('=');
        return equals <= 0
                ? Optional.empty()
                : share(text.substring(equals + 1).strip())
                        .map(share -> Map.entry(text.substring(0, equals).strip(), share));
    }
}
