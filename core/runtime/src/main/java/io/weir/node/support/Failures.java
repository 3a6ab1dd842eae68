package io.weir.node.support;

import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateException;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import javax.net.ssl.SSLException;

/** Failures of asynchronous work. */
public final class Failures {
    private Failures() {}

    /** The failure without the wrappers that futures add. */
    public static Throwable unwrap(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null
                ? unwrap(failure.getCause())
                : failure;
    }

    /**
     * Why a call to another server has failed, without its address or any secret.
     *
     * @param known names further causes
     */
    public static String ofCall(Throwable failure, Function<Throwable, Optional<String>> known) {
        String reason = "";
        Throwable root = failure;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            reason = known.apply(cause).orElse(ofNetwork(cause).orElse(reason));
            root = cause;
        }
        return reason.isEmpty()
                ? "the exchange with the server failed (" + root.getClass().getSimpleName() + ")"
                : reason;
    }

    private static Optional<String> ofNetwork(Throwable cause) {
        return switch (cause) {
            case CertificateException _ ->
                Optional.of("the server's certificate is not trusted, or is for another name");
            case SSLException _ -> Optional.of("the TLS handshake failed");
            case UnknownHostException _, UnresolvedAddressException _ ->
                Optional.of("the server's name cannot be resolved");
            case TimeoutException _, SocketTimeoutException _, HttpTimeoutException _ ->
                Optional.of("the server did not respond in time");
            default -> cause instanceof ConnectException ? Optional.of("the connection failed") : Optional.empty();
        };
    }
}
