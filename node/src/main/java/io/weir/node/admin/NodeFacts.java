package io.weir.node.admin;

import io.weir.protocol.admin.NodeReport;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Information about this node.
 *
 * @param profile {@code local}, {@code static} or {@code kubernetes}
 * @param transport {@code io_uring}, {@code epoll} or {@code nio}
 * @param tls the TLS provider (BoringSSL or the JDK) and its version
 * @param startedNanos {@link System#nanoTime} at startup
 * @param listeners those currently bound
 * @param listening whether all configured listeners are bound
 * @param limitsPlaced whether all configured rate limits have owners
 */
public record NodeFacts(
        String name,
        String version,
        String profile,
        String transport,
        String tls,
        long startedNanos,
        Supplier<List<NodeReport.Listener>> listeners,
        BooleanSupplier listening,
        BooleanSupplier limitsPlaced) {}
