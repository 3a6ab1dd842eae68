package io.weir.importers;

import java.util.regex.Pattern;

/** Gives a verdict to the directives of nginx that no route has used. */
final class NginxDefaults {
    private static final Pattern TUNING = Pattern.compile(
            "user|pid|env|daemon|events|pcre_jit|timer_resolution|worker_\\w+|load_module|sendfile\\w*|aio\\w*|directio|tcp_no\\w+|types|\\w*hash_\\w*size|server_tokens"
                    + "|\\w+_temp_\\w+|\\w*buffer\\w*|keepalive\\w*|zone|resolver\\w*|proxy_http_version|default_type|(gzip|brotli)_\\w+|brotli|gunzip"
                    + "|ssl_(session_\\w+|ciphers|prefer_server_ciphers|dhparam|protocols|ecdh_curve|stapling\\w*|trusted_certificate|early_data|verify_depth)"
                    + "|http[23]\\w*|quic_(retry|gso|bpf)|open_file_cache\\w*|reset_timedout_connection|chunked_transfer_encoding|lingering_\\w+|etag"
                    + "|(proxy_|grpc_)?send_timeout|client_(body|header)_timeout|proxy_(pass_header|socket_keepalive|next_upstream\\w*|force_ranges|ignore_client_abort|pass_request_\\w+)"
                    + "|proxy_cache_(path|lock\\w*|revalidate|background_update|min_uses)|proxy_ssl_(server_name|session_reuse|protocols)|limit_req_(status|log_level)"
                    + "|(absolute|port_in|server_name_in)_redirect|charset\\w*|if_modified_since|merge_slashes|recursive_error_pages|disable_symlinks|autoindex_\\w+"
                    + "|postpone_output|grpc_socket_keepalive|msie_padding|open_log_file_cache");

    /** The importer has used these wherever they have an effect. */
    private static final Pattern CONVERTED = Pattern.compile(
            "location|root|alias|index|try_files|autoindex|internal|if|set|rewrite|return|break|map|geo|upstream|allow|deny|satisfy|auth_basic\\w*|auth_request|modsecurity(_rules\\w*)?"
                    + "|limit_req(_zone|_dry_run)?|add_header|expires|gzip|client_max_body_size|ssl|ssl_(client_)?certificate(_key)?|real_ip_\\w+|set_real_ip_from|(fastcgi|uwsgi|scgi)_(?!pass$)\\w+"
                    + "|(proxy|grpc)_(pass|set_header|hide_header|redirect|(read|connect)_timeout|intercept_errors|cache\\w*|no_cache|ssl_(verify|name|trusted_certificate))");

    private NginxDefaults() {}

    static void judgeRest(Statement parent) {
        for (Statement child : parent.children) {
            if (!child.isOpen()) {
                judgeRest(child);
            } else if (TUNING.matcher(child.name).matches()) {
                child.notNeeded("Weir's own default applies");
            } else if (child.name.matches("access_log|error_log|log_\\w+|rewrite_log")) {
                child.notNeeded("logs are node settings (weir.access-log)");
            } else if (CONVERTED.matcher(child.name).matches()) {
                child.notNeeded("no route depends on it");
            } else if (child.name.matches("(proxy|grpc)_ignore_headers")) {
                child.notNeeded("no route depends on it");
            } else if (child.name.equals("modsecurity_transaction_id")) {
                child.differs("matches are in the access log, with Weir's request id");
            } else if (child.name.equals("slice")) {
                child.differs(
                        "Weir's cache stores whole responses up to max-entry; the backend serves ranges of larger ones");
            } else if (child.name.equals("max_ranges")) {
                child.differs("Weir sends one range of a file, or the whole file");
            } else if (child.name.equals("error_page")) {
                child.differs("clients get the error itself, not this page");
            }
        }
    }
}
