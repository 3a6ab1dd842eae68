package io.weir.node.waf;

import jnr.ffi.Pointer;
import jnr.ffi.annotations.Delegate;
import jnr.ffi.annotations.In;
import jnr.ffi.byref.PointerByReference;

/** The C interface of libmodsecurity 3. A {@code long} is an address or a size. Public, because jnr-ffi implements it. */
public interface LibModSecurity {
    /** Takes the log line of a rule that has matched. */
    interface LogCallback {
        @Delegate
        void log(Pointer data, Pointer line);
    }

    long msc_init();

    String msc_who_am_i(long engine);

    void msc_set_log_cb(long engine, LogCallback callback);

    long msc_create_rules_set();

    int msc_rules_add_file(long rules, String file, PointerByReference error);

    int msc_rules_merge(long rules, long from, PointerByReference error);

    int msc_rules_cleanup(long rules);

    long msc_new_transaction_with_id(long engine, long rules, String id, long logData);

    int msc_process_connection(long transaction, String client, int clientPort, String server, int serverPort);

    int msc_process_uri(long transaction, @In byte[] target, String method, String version);

    int msc_add_n_request_header(
            long transaction, @In byte[] name, long nameLength, @In byte[] value, long valueLength);

    int msc_process_request_headers(long transaction);

    int msc_append_request_body(long transaction, @In byte[] body, long length);

    int msc_process_request_body(long transaction);

    int msc_add_n_response_header(
            long transaction, @In byte[] name, long nameLength, @In byte[] value, long valueLength);

    int msc_process_response_headers(long transaction, int status, String protocol);

    int msc_append_response_body(long transaction, @In byte[] body, long length);

    int msc_process_response_body(long transaction);

    int msc_update_status_code(long transaction, int status);

    int msc_process_logging(long transaction);

    int msc_intervention(long transaction, Pointer intervention);

    void msc_transaction_cleanup(long transaction);

    /** This and the following are of the C library, on which libmodsecurity depends. */
    void free(Pointer memory);

    int dup2(int from, int to);

    int nice(int increment);

    int fcntl(int descriptor, int command, int argument);
}
