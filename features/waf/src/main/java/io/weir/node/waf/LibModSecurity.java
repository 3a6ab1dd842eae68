package io.weir.node.waf;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;

/** The C interface of libmodsecurity 3. A {@code long} is an address or a size. */
interface LibModSecurity {
    /** @throws IllegalArgumentException if the system has no such library */
    @SuppressWarnings("restricted")
    static LibModSecurity load(String name) {
        return NativeCalls.bind(LibModSecurity.class, SymbolLookup.libraryLookup(name, Arena.global()));
    }

    long msc_init();

    MemorySegment msc_who_am_i(long engine);

    void msc_set_log_cb(long engine, MemorySegment callback);

    long msc_create_rules_set();

    int msc_rules_add_file(long rules, String file, MemorySegment error);

    int msc_rules_merge(long rules, long from, MemorySegment error);

    int msc_rules_cleanup(long rules);

    long msc_new_transaction_with_id(long engine, long rules, String id, long logData);

    int msc_process_connection(long transaction, String client, int clientPort, String server, int serverPort);

    int msc_process_uri(long transaction, byte[] target, String method, String version);

    int msc_add_n_request_header(long transaction, byte[] name, long nameLength, byte[] value, long valueLength);

    int msc_process_request_headers(long transaction);

    int msc_append_request_body(long transaction, byte[] body, long length);

    int msc_process_request_body(long transaction);

    int msc_add_n_response_header(long transaction, byte[] name, long nameLength, byte[] value, long valueLength);

    int msc_process_response_headers(long transaction, int status, String protocol);

    int msc_append_response_body(long transaction, byte[] body, long length);

    int msc_process_response_body(long transaction);

    int msc_update_status_code(long transaction, int status);

    int msc_process_logging(long transaction);

    int msc_intervention(long transaction, MemorySegment intervention);

    void msc_transaction_cleanup(long transaction);

    /** This and the following are of the C library, on which libmodsecurity depends. */
    void free(MemorySegment memory);

    int dup2(int from, int to);

    int nice(int increment);

    int fcntl(int descriptor, int command, int argument);
}
