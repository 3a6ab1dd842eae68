package io.weir.node.waf;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Optional;
import java.util.Set;

/** Runs the phases of a transaction in libmodsecurity. Only an engine process uses it, on one thread. */
final class Inspector {
    /** The layout of {@code ModSecurityIntervention} with addresses of 64 bits. It begins with the status. */
    private static final int URL_OFFSET = 8;

    private static final int LOG_OFFSET = 16;
    private static final int INTERVENTION_BYTES = 32;

    private final LibModSecurity library;
    private final MatchLines lines;
    private final long engine;
    private final MemorySegment intervention = Arena.global().allocate(INTERVENTION_BYTES, Long.BYTES);

    /** Of the first denial; 0 if there is none. */
    private int status;

    private String location = "";

    Inspector(LibModSecurity library, MatchLines lines) {
        this.library = library;
        this.lines = lines;
        engine = library.msc_init();
        library.msc_set_log_cb(engine, NativeCalls.callback((_, line) -> lines.add(NativeCalls.text(line))));
    }

    /** Such as {@code ModSecurity v3.0.9}. */
    String version() {
        return NativeCalls.text(library.msc_who_am_i(engine)).replaceFirst(" \\(.*", "");
    }

    /**
     * With a response, the request's phases run again, because rules for responses need their variables. Only the response is judged then.
     *
     * @param allPhases whether later phases run after a denial
     */
    Verdict check(long rules, boolean allPhases, Transaction checked) {
        forget();
        for (String target : checked.targets()) {
            long transaction = library.msc_new_transaction_with_id(engine, rules, checked.id(), 0);
            request(transaction, checked, target, allPhases);
            checked.response().ifPresent(response -> response(transaction, checked, response, allPhases));
            if (status != 0) {
                library.msc_update_status_code(transaction, status);
            }
            library.msc_process_logging(transaction);
            library.msc_transaction_cleanup(transaction);
            if (checked.response().isPresent() || (status != 0 && !allPhases)) {
                break;
            }
        }
        Verdict.Kind passed = checked.request().cut ? Verdict.Kind.PARTIAL : Verdict.Kind.PASSED;
        return new Verdict(status == 0 ? passed : Verdict.Kind.DENIED, status, location, lines.matches());
    }

    private void forget() {
        lines.clear();
        status = 0;
        location = "";
    }

    private void request(long transaction, Transaction checked, String target, boolean allPhases) {
        Message request = checked.request();
        library.msc_process_connection(transaction, checked.client(), 0, "0.0.0.0", checked.port());
        library.msc_process_uri(transaction, terminated(target), checked.method(), checked.version());
        for (Message.Header header : request.headers) {
            library.msc_add_n_request_header(
                    transaction,
                    terminated(header.name()),
                    header.name().length(),
                    terminated(header.value()),
                    header.value().length());
        }
        library.msc_process_request_headers(transaction);
        takeIntervention(transaction, Set.of());
        if (status == 0 || allPhases) {
            if (request.body.length > 0) {
                library.msc_append_request_body(transaction, request.body, request.body.length);
                takeIntervention(transaction, Set.of());
            }
            library.msc_process_request_body(transaction);
            takeIntervention(transaction, PolicyRules.waived(request));
        }
    }

    private void response(long transaction, Transaction checked, Message response, boolean allPhases) {
        forget();
        for (Message.Header header : response.headers) {
            library.msc_add_n_response_header(
                    transaction,
                    terminated(header.name()),
                    header.name().length(),
                    terminated(header.value()),
                    header.value().length());
        }
        library.msc_process_response_headers(transaction, checked.status(), "HTTP " + checked.version());
        takeIntervention(transaction, Set.of());
        if (status == 0 || allPhases) {
            if (response.body.length > 0) {
                library.msc_append_response_body(transaction, response.body, response.body.length);
            }
            library.msc_process_response_body(transaction);
            takeIntervention(transaction, Set.of());
        }
    }

    private static byte[] terminated(String text) {
        return (text + '\0').getBytes(ISO_8859_1);
    }

    /** @param waived the rules whose denial does not count */
    private void takeIntervention(long transaction, Set<Integer> waived) {
        intervention.fill((byte) 0);
        if (library.msc_intervention(transaction, intervention) == 0) {
            return;
        }
        String url = takeText(URL_OFFSET);
        String line = takeText(LOG_OFFSET);
        Optional<Integer> meaningless = lines.ruleOf(line).filter(waived::contains);
        if (meaningless.isPresent()) {
            lines.remove(meaningless.get());
            return;
        }
        lines.add(line);
        if (status == 0) {
            status = Math.max(1, intervention.get(ValueLayout.JAVA_INT, 0));
            location = url;
        }
    }

    private String takeText(int offset) {
        MemorySegment string = intervention.get(ValueLayout.ADDRESS, offset);
        if (string.address() == 0) {
            return "";
        }
        String text = NativeCalls.text(string);
        library.free(string);
        return text;
    }
}
