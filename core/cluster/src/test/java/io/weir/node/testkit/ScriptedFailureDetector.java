package io.weir.node.testkit;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.Address;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.remote.FailureDetector;
import org.apache.pekko.remote.FailureDetectorWithAddress;

/** Suspects exactly the members that have ended. So a busy machine looks like no crash, and a crash takes no time to notice. */
public final class ScriptedFailureDetector implements FailureDetector, FailureDetectorWithAddress {
    private static final Map<String, Long> UNREACHABLE_FROM = new ConcurrentHashMap<>();

    private volatile String address = "";
    private volatile boolean monitoring;

    /** Pekko calls it. */
    public ScriptedFailureDetector(Config settings, EventStream events) {}

    public static void started(Address member) {
        UNREACHABLE_FROM.remove(member.toString());
    }

    public static void ended(Address member, Duration unnoticed) {
        UNREACHABLE_FROM.putIfAbsent(member.toString(), System.nanoTime() + unnoticed.toNanos());
    }

    @Override
    public void setAddress(String monitored) {
        address = monitored;
    }

    @Override
    public boolean isAvailable() {
        Long from = UNREACHABLE_FROM.get(address);
        return from == null || System.nanoTime() - from < 0;
    }

    @Override
    public boolean isMonitoring() {
        return monitoring;
    }

    @Override
    public void heartbeat() {
        monitoring = true;
    }
}
