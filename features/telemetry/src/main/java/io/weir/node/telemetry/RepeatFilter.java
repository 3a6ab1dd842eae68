package io.weir.node.telemetry;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Limits selected loggers to one copy of a message per minute, ignoring numbers in it, because libraries log every
 * failed attempt. An operator's Logback file may name it.
 */
public final class RepeatFilter extends Filter<ILoggingEvent> {
    private static final long PAUSE_MILLIS = 60_000;
    private static final int MAX_KNOWN = 1_000;
    private static final Pattern NUMBERS = Pattern.compile("\\d+");

    private final List<String> loggers = new ArrayList<>();
    private final Map<String, Long> logged = new LinkedHashMap<>();

    /** @param prefix a logger name prefix */
    public void addLogger(String prefix) {
        loggers.add(prefix);
    }

    @Override
    public FilterReply decide(ILoggingEvent event) {
        if (loggers.stream().noneMatch(event.getLoggerName()::startsWith)) {
            return FilterReply.NEUTRAL;
        }
        String key = event.getLoggerName()
                + NUMBERS.matcher(event.getFormattedMessage()).replaceAll("");
        return isDue(key, event.getTimeStamp()) ? FilterReply.NEUTRAL : FilterReply.DENY;
    }

    private synchronized boolean isDue(String key, long nowMillis) {
        Long last = logged.get(key);
        if (last != null && Math.abs(nowMillis - last) < PAUSE_MILLIS) {
            return false;
        }
        logged.remove(key);
        logged.put(key, nowMillis);
        if (logged.size() > MAX_KNOWN) {
            logged.remove(logged.keySet().iterator().next());
        }
        return true;
    }
}
