package io.weir.node.dataplane.exchange;

import io.weir.node.state.Certificates;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.ParsedRequest;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Serves pending ACME HTTP-01 challenges (RFC 8555 §8.3). Runs before routing on every listener, since the CA follows
 * redirects. Usually inspects only one byte of the path.
 */
final class ChallengeAnswers {
    static final String CONTENT_TYPE = "application/octet-stream";
    private static final byte[] FOLDER = Octets.ascii("/.well-known/acme-challenge/");

    private final Certificates certificates;

    ChallengeAnswers(Certificates certificates) {
        this.certificates = certificates;
    }

    /** The response body, or null if the request is not for a pending challenge. */
    byte @Nullable [] to(ParsedRequest request) {
        int start = request.pathStart();
        int token = start + FOLDER.length;
        byte[] buffer = request.buffer();
        if (request.pathEnd() <= token || buffer[start + 1] != '.') {
            return null;
        }
        boolean asks = request.method() == Method.GET || request.method() == Method.HEAD;
        if (!asks || !Arrays.equals(buffer, start, token, FOLDER, 0, FOLDER.length)) {
            return null;
        }
        String answer = certificates.httpChallenge(request.text(token, request.pathEnd()));
        return answer == null ? null : answer.getBytes(StandardCharsets.US_ASCII);
    }
}
