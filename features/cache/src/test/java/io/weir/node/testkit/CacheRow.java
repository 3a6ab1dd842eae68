package io.weir.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A rule about caches as a row of a table, over real sockets: a first request and its answer, a second request and the answer that
 * the backend would give to it, and what the client then gets: {@code stored}, {@code asked} (the backend's new answer, without
 * conditions of the gateway), {@code validated} (the backend was asked whether what is stored still holds), {@code replaced} (and
 * it did not), or {@code none}; with the status where that is not 200. The rule begins with its section: docs/dev/rfc9111.md has them all.
 */
public final class CacheRow {
    private CacheRow() {}

    /** Each as {@link CacheScripts} reads it; null: empty. */
    public static void check(
            CacheScripts scripts,
            @Nullable String first,
            String response,
            @Nullable String second,
            @Nullable String next,
            String expected,
            String rule) {
        CacheScripts.Script script = scripts.script(text(response), text(next).isEmpty() ? text(response) : text(next));
        WireMessage before = script.ask(text(first));
        WireMessage after = script.ask(text(second));
        String[] words = expected.split(" ");
        int status = words.length > 1 ? Integer.parseInt(words[1]) : 200;

        assertThat(outcome(script.asked(), after))
                .as("%s: %s then %s", rule, before, after)
                .isEqualTo(words[0]);
        assertThat(after.status()).as(rule).isEqualTo(words[0].equals("none") ? 504 : status);
    }

    private static String text(@Nullable String column) {
        return column == null ? "" : column;
    }

    private static String outcome(List<WireMessage> asked, WireMessage after) {
        if (after.problem().equals("not-cached")) {
            return asked.size() == 1 ? "none" : "none, and asked";
        }
        if (asked.size() == 1) {
            return "stored";
        }
        String status = after.values("Cache-Status").toString();
        if (after.body().equals("body-1") && status.contains("fwd-status=5")) {
            return "stored";
        }
        if (status.contains("fwd=stale; fwd-status=304") || status.contains("fwd=request; fwd-status=304")) {
            return "validated";
        }
        WireMessage last = asked.getLast();
        boolean condition = last.field("If-None-Match").isPresent()
                || last.field("If-Modified-Since").isPresent();
        return status.contains("fwd=stale") && condition && after.body().equals("body-2") ? "replaced" : "asked";
    }
}
