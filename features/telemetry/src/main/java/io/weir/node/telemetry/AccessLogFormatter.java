package io.weir.node.telemetry;

import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.ModelUse;
import io.weir.node.state.RequestTrace;
import io.weir.node.telemetry.JsonLine.AddressFormatter;
import io.weir.node.telemetry.JsonLine.TimestampFormatter;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.RequestHead;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Formats an exchange as a line of the access log (docs/reference/access-log.md), without allocating. One per loop; not thread-safe. */
final class AccessLogFormatter {
    private static final String COMMON = "{client} - {consumer} [{commonTime}] \"{requestLine}\" {status} {bytesOut}";
    private static final String COMBINED = COMMON + " \"{referer}\" \"{userAgent}\"";
    private static final DateTimeFormatter COMMON_TIME =
            DateTimeFormatter.ofPattern("dd/MMM/yyyy:HH:mm:ss Z", Locale.US).withZone(ZoneOffset.UTC);
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{([^{}\"\\s]+)}");
    private static final Pattern HEADER = Pattern.compile("header:([\\w.-]{1,64})");
    private static final Set<String> CREDENTIALS = Set.of("authorization", "proxy-authorization", "cookie");
    private static final int MAX_FIELDS = 64;
    private static final int MAX_TEMPLATE = 1000;

    private final boolean json;
    private final boolean withQuery;
    private final JsonLine line;
    private final TimestampFormatter time = new TimestampFormatter();
    private final Field[] fields;
    /** The text before each field, and at the end of the line. */
    private final byte[][] before;

    private long epochMillis;
    private long commonSecond = -1;
    private String commonTime = "";

    /** @param writer writes nothing if the exchange has no such value */
    private record Field(String name, Consumer<ExchangeRecord> writer) {
        boolean isCalled(String other) {
            return name.replace("-", "").equalsIgnoreCase(other.replace("-", ""));
        }
    }

    private List<Field> usualFields() {
        return List.of(
                new Field("time", _ -> time.write(epochMillis, line)),
                ofSender("listener", head -> line.text(head.listener())),
                ofSender("client", head -> AddressFormatter.write(head.clientAddress(), line)),
                ofHead("method", this::method),
                ofHead("host", head -> line.text(head.buffer(), head.hostStart(), head.hostEnd(), JsonLine.MAX_SHORT)),
                ofHead("path", this::path),
                text("protocol", exchange -> exchange.head == null ? null : exchange.protocol),
                text("tlsProtocol", exchange -> exchange.tls == null ? null : exchange.tls.protocol()),
                text("tlsName", exchange -> exchange.tls == null ? null : exchange.tls.serverName()),
                text("route", exchange -> exchange.route == null ? null : exchange.route.name()),
                text("upstream", exchange -> exchange.endpoint == null ? null : exchange.endpoint.upstream()),
                text("endpoint", exchange -> exchange.endpoint == null ? null : exchange.endpoint.id()),
                text("consumer", exchange -> exchange.consumer == null ? null : exchange.consumer.name()),
                text("apiKey", exchange -> exchange.apiKey),
                number("status", exchange -> exchange.status),
                text("grpcCode", exchange -> exchange.grpcCode == null ? null : exchange.grpcCode.name()),
                text("operation", exchange -> exchange.operation),
                text("problem", exchange -> exchange.problemType),
                text("reason", ExchangeRecord::reason),
                text("policy", exchange -> exchange.policy),
                text("detail", exchange -> exchange.headFault),
                text("waf", exchange -> exchange.ruleMatches == null ? null : exchange.ruleMatches.outcome()),
                new Field("wafRules", exchange -> {
                    String rules = exchange.ruleMatches == null ? null : exchange.ruleMatches.rules();
                    if (rules != null) {
                        line.text(rules, JsonLine.MAX_LONG);
                    }
                }),
                text("wafTargets", exchange -> exchange.ruleMatches == null ? null : exchange.ruleMatches.targets()),
                new Field(
                        "requestId",
                        exchange -> line.text(exchange.requestId, 0, exchange.requestIdLength, JsonLine.MAX_SHORT)),
                id("traceId", trace -> {
                    line.hex16(trace.parent.traceHigh);
                    line.hex16(trace.parent.traceLow);
                }),
                id("spanId", trace -> line.hex16(trace.spanId)),
                number("durationMicros", exchange -> micros(exchange.startNanos, exchange.endNanos)),
                number("upstreamMicros", exchange -> micros(exchange.upstreamStartNanos, exchange.upstreamHeadNanos)),
                number("bytesIn", exchange -> exchange.bytesIn),
                number("bytesOut", exchange -> exchange.bytesOut),
                number("retries", exchange -> exchange.retries),
                text("hedge", exchange -> exchange.hedge == null ? null : exchange.hedge.word),
                text("mirror", exchange -> exchange.mirror),
                text("fault", ExchangeRecord::fault),
                text("cache", exchange -> exchange.cache),
                ofModel("model", use -> textIfAny(use.model())),
                ofModel("inputTokens", use -> numberIfAny(use.inputTokens())),
                ofModel("cachedTokens", use -> numberIfAny(use.cachedTokens())),
                ofModel("outputTokens", use -> numberIfAny(use.outputTokens())),
                ofModel("cost", use -> textIfAny(use.costText())));
    }

    private List<Field> optionalFields() {
        List<Field> all = new ArrayList<>(List.of(
                header("userAgent", "user-agent"),
                header("referer", "referer"),
                ofHead("query", this::query),
                ofHead("country", head -> textIfAny(head.clientLocation().country())),
                ofHead(
                        "asn",
                        head -> numberIfAny(
                                head.clientLocation().asn() == 0
                                        ? -1
                                        : head.clientLocation().asn())),
                text("commonTime", _ -> commonTime())));
        if (!json) {
            all.add(new Field("requestLine", this::requestLine));
        }
        return all;
    }

    /**
     * @param changes the names of fields to add, or with a minus to remove
     * @throws IllegalArgumentException naming the setting that is wrong
     */
    AccessLogFormatter(String format, List<String> changes) {
        json = format.equals("json");
        withQuery = changes.contains("query");
        line = new JsonLine(json);
        List<Field> chosen = new ArrayList<>(json ? usualFields() : List.of());
        List<String> texts = new ArrayList<>();
        if (json) {
            for (String change : changes) {
                Field field = field("fields", change.replaceFirst("^-", ""));
                chosen.removeIf(known -> known.isCalled(field.name));
                if (!change.startsWith("-")) {
                    chosen.add(field);
                }
            }
            chosen.forEach(field -> texts.add(",\"" + field.name + "\":"));
            texts.add("}\n");
        } else {
            String template = template(format, changes);
            PLACEHOLDER.matcher(template).results().forEach(name -> chosen.add(field("format", name.group(1))));
            texts.addAll(List.of(PLACEHOLDER.split(template + "\n", -1)));
        }
        if (chosen.size() > MAX_FIELDS) {
            throw wrong("fields", "a line has " + chosen.size() + " fields", "at most " + MAX_FIELDS);
        }
        fields = chosen.toArray(Field[]::new);
        before = texts.stream()
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .toArray(byte[][]::new);
    }

    /** Further fields follow in quotes, as is usual with nginx and Apache. */
    private String template(String format, List<String> changes) {
        String template = format.equals("common") ? COMMON : format.equals("combined") ? COMBINED : format;
        if (!PLACEHOLDER.matcher(template).find()
                || template.length() > MAX_TEMPLATE
                || template.lines().count() > 1) {
            throw wrong(
                    "format",
                    "is \"" + format + "\"",
                    "json, common, combined, or one line such as \"{client} {status}\"");
        }
        for (String change : changes) {
            if (change.startsWith("-")) {
                throw wrong("fields", "removes " + change + " from a text format", "a template without that field");
            }
            String placeholder = "{" + field("fields", change).name + "}";
            boolean has =
                    template.contains(placeholder) || change.equals("query") && template.contains("{requestLine}");
            template += has ? "" : " \"" + placeholder + "\"";
        }
        return template;
    }

    private Field field(String setting, String name) {
        Matcher header = HEADER.matcher(name);
        if (header.matches()) {
            if (CREDENTIALS.contains(header.group(1).toLowerCase(Locale.ROOT))) {
                throw wrong(setting, name + " would write credentials to the log", "another header");
            }
            return header(name, header.group(1));
        }
        List<Field> all =
                Stream.concat(usualFields().stream(), optionalFields().stream()).toList();
        return all.stream()
                .filter(field -> field.isCalled(name))
                .findFirst()
                .orElseThrow(() -> wrong(
                        setting,
                        "there is no field \"" + name + "\"",
                        "header:NAME or one of " + all.stream().map(Field::name).collect(Collectors.joining(", "))));
    }

    private static IllegalArgumentException wrong(String setting, String cause, String expected) {
        return new IllegalArgumentException(
                "weir.access-log." + setting + ": " + cause + " (expected " + expected + ")");
    }

    /** @param endMillis when the exchange ended, in Unix time */
    JsonLine of(ExchangeRecord exchange, long endMillis) {
        epochMillis = endMillis;
        line.truncate(0);
        for (int i = 0; i < fields.length; i++) {
            int start = line.length();
            line.raw(before[i]);
            fields[i].writer.accept(exchange);
            if (line.length() == start + before[i].length) {
                if (json) {
                    line.truncate(start);
                } else {
                    line.put('-');
                }
            }
        }
        if (json) {
            line.truncate(Math.max(1, line.length()));
            line.bytes()[0] = '{'; // in place of the first comma
        }
        line.raw(before[fields.length]);
        return line;
    }

    private interface Text {
        @Nullable
        String of(ExchangeRecord exchange);
    }

    private Field text(String name, Text value) {
        return new Field(name, exchange -> {
            String text = value.of(exchange);
            if (text != null) {
                line.text(text);
            }
        });
    }

    private Field number(String name, ToLongFunction<ExchangeRecord> value) {
        return new Field(name, exchange -> numberIfAny(value.applyAsLong(exchange)));
    }

    private static Field ofModel(String name, Consumer<ModelUse> writer) {
        return new Field(name, exchange -> {
            if (exchange.model != null) {
                writer.accept(exchange.model);
            }
        });
    }

    /** A negative value is absent. */
    private void numberIfAny(long number) {
        if (number >= 0) {
            line.number(number);
        }
    }

    private void textIfAny(String text) {
        if (!text.isEmpty()) {
            line.text(text);
        }
    }

    static long micros(long startNanos, long endNanos) {
        return startNanos == 0 || endNanos == 0 ? -1 : (endNanos - startNanos) / 1000;
    }

    private Field id(String name, Consumer<RequestTrace> digits) {
        return new Field(name, exchange -> {
            if (exchange.trace != null) {
                line.quote();
                digits.accept(exchange.trace);
                line.quote();
            }
        });
    }

    /** Also for a request whose head could not be read. */
    private static Field ofSender(String name, Consumer<RequestHead> writer) {
        return new Field(name, exchange -> {
            RequestHead sender = exchange.sender();
            if (sender != null) {
                writer.accept(sender);
            }
        });
    }

    private static Field ofHead(String name, Consumer<RequestHead> writer) {
        return new Field(name, exchange -> {
            if (exchange.head != null) {
                writer.accept(exchange.head);
            }
        });
    }

    /** The query of a referer may have secrets, as that of the request may. */
    private Field header(String name, String header) {
        HeaderName wanted = HeaderName.of(header);
        boolean cutsQuery = header.equalsIgnoreCase("referer") && !withQuery;
        return ofHead(name, head -> {
            int index = head.indexOf(wanted, 0);
            if (index >= 0) {
                int end = cutsQuery ? head.valueStart(index) : head.valueEnd(index);
                while (end < head.valueEnd(index) && head.buffer()[end] != '?') {
                    end++;
                }
                line.text(head.buffer(), head.valueStart(index), end, JsonLine.MAX_SHORT);
            }
        });
    }

    private void method(RequestHead head) {
        line.text(
                head.method() == Method.OTHER
                        ? head.methodText()
                        : head.method().name());
    }

    private void path(RequestHead head) {
        line.text(head.buffer(), head.pathStart(), head.pathEnd(), JsonLine.MAX_LONG);
    }

    private void query(RequestHead head) {
        if (head.queryEnd() > head.queryStart()) {
            line.text(head.buffer(), head.queryStart(), head.queryEnd(), JsonLine.MAX_LONG);
        }
    }

    private void requestLine(ExchangeRecord exchange) {
        RequestHead head = exchange.head;
        if (head == null) {
            return;
        }
        method(head);
        line.put(' ');
        path(head);
        if (withQuery && head.hasQuery()) {
            line.put('?');
            query(head);
        }
        line.text(
                switch (exchange.protocol) {
                    case "h2" -> " HTTP/2.0";
                    case "h3" -> " HTTP/3.0";
                    case "http/1.0" -> " HTTP/1.0";
                    default -> " HTTP/1.1";
                });
    }

    private String commonTime() {
        if (epochMillis / 1000 != commonSecond) {
            commonSecond = epochMillis / 1000;
            commonTime = COMMON_TIME.format(Instant.ofEpochSecond(commonSecond));
        }
        return commonTime;
    }
}
