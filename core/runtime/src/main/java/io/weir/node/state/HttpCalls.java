package io.weir.node.state;

import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** An HTTP client for identity providers and authorization services. Not used on the hot path. Thread-safe. */
public interface HttpCalls {
    /** Never blocks. Completes on any thread, exceptionally on timeout or with {@link ResponseTooLarge}. */
    CompletionStage<Reply> send(Call call);

    /** The body of the response exceeds the call's limit. */
    final class ResponseTooLarge extends IOException {
        private static final long serialVersionUID = 1L;
        private final transient Reply head;

        public ResponseTooLarge(Reply head, int maxBytes) {
            super("the response has more than " + maxBytes + " bytes");
            this.head = head;
        }

        /** The status and the headers, with an empty body. */
        public Reply head() {
            return head;
        }
    }

    /** The same for responses that are too large for the heap. */
    interface Downloads {
        /** @param body gets the body, which the reply then lacks. The caller closes it */
        CompletionStage<Reply> download(Call call, OutputStream body);
    }

    /**
     * @param fields headers, possibly empty; {@code Host} and the length are added
     * @param body may be empty
     * @param timeout for the whole call
     * @param maxBytes the response size limit
     * @param trust the only trusted CAs; empty for the system's
     * @param verifies false accepts any certificate
     * @param isRepeatable it is sent once more if the connection ends without a response
     */
    record Call(
            String method,
            URI uri,
            Map<String, String> fields,
            byte[] body,
            Duration timeout,
            int maxBytes,
            List<X509Certificate> trust,
            boolean verifies,
            boolean hasConfiguredTimeout,
            boolean isRepeatable) {
        public Call(
                String method,
                URI uri,
                Map<String, String> fields,
                byte[] body,
                Duration timeout,
                int maxBytes,
                List<X509Certificate> trust,
                boolean verifies) {
            this(method, uri, fields, body, timeout, maxBytes, trust, verifies, false, false);
        }

        public Call(
                String method,
                URI uri,
                Map<String, String> fields,
                byte[] body,
                Duration timeout,
                int maxBytes,
                List<X509Certificate> trust) {
            this(method, uri, fields, body, timeout, maxBytes, trust, true);
        }

        public Call {
            fields = Map.copyOf(fields);
            trust = List.copyOf(trust);
        }

        public Call withFields(Map<String, String> others) {
            return new Call(
                    method, uri, others, body, timeout, maxBytes, trust, verifies, hasConfiguredTimeout, isRepeatable);
        }

        public Call withTrust(List<X509Certificate> others) {
            return new Call(
                    method, uri, fields, body, timeout, maxBytes, others, verifies, hasConfiguredTimeout, isRepeatable);
        }

        /** Marks the timeout as one that the user has set. */
        public Call withConfiguredTimeout() {
            return new Call(method, uri, fields, body, timeout, maxBytes, trust, verifies, true, isRepeatable);
        }

        /** Marks the call as one that the server may get twice. */
        public Call repeatable() {
            return new Call(method, uri, fields, body, timeout, maxBytes, trust, verifies, hasConfiguredTimeout, true);
        }

        public static Call get(URI uri, Duration timeout, int maxBytes, List<X509Certificate> trust) {
            return new Call("GET", uri, Map.of(), new byte[0], timeout, maxBytes, trust);
        }

        @Override
        public String toString() {
            return method + " " + uri.getScheme() + "://" + uri.getAuthority() + uri.getPath();
        }
    }

    /**
     * A response; redirects are not followed.
     *
     * @param fields headers by lower-case name
     */
    record Reply(int status, Map<String, List<String>> fields, byte[] body) {
        public Reply {
            fields = Map.copyOf(fields);
        }
    }
}
