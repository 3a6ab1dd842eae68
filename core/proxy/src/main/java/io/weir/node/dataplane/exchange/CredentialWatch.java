package io.weir.node.dataplane.exchange;

import io.weir.node.state.ExchangeRecord;
import io.weir.policy.api.DenialReason;
import io.weir.policy.api.Identity;
import io.weir.policy.api.Identity.CredentialLifetime;
import io.weir.protocol.grpc.GrpcCode;

/** Ends a request whose credential is revoked or expires while it runs. Reused; confined to its loop. */
final class CredentialWatch {
    private static final long UNKNOWN = -1;

    private final Exchange exchange;
    private final LoopExchanges traffic;

    /** The version of the revocations against which the credential was checked. */
    private long checkedVersion;

    /** The revision against which the credential was checked. */
    private long checkedRevision;

    CredentialWatch(Exchange exchange, LoopExchanges traffic) {
        this.exchange = exchange;
        this.traffic = traffic;
    }

    void clear() {
        checkedVersion = UNKNOWN;
        checkedRevision = UNKNOWN;
    }

    void onCheck(long revocationsVersion) {
        checkedVersion = revocationsVersion;
        checkedRevision = exchange.snapshot.revision();
    }

    /** Watches the credential from now until the exchange ends. */
    @SuppressWarnings("ReferenceEquality")
    void onIdentified(CredentialLifetime lifetime) {
        traffic.identified().leave(exchange);
        if (exchange.phase().isUndecided() && lifetime != CredentialLifetime.ENDLESS && !exchange.isOwnTraffic()) {
            traffic.identified().enter(exchange, lifetime, isCheckOutdated(lifetime));
        }
    }

    private boolean isCheckOutdated(CredentialLifetime lifetime) {
        return lifetime.version() != checkedVersion
                || exchange.loop.snapshots().current().revision() != checkedRevision;
    }

    /** Call before each attempt. It looks nothing up unless something has changed since the credential was checked. */
    boolean isLost() {
        ConnectionAdmission admission = exchange.client().admission();
        if (admission != null && admission.hasLostCertificate()) {
            return true;
        }
        Identity identity = exchange.context.identity;
        if (identity == null) {
            return false;
        }
        CredentialLifetime lifetime = identity.lifetime();
        long end = lifetime.endMillis();
        return end != Long.MAX_VALUE && exchange.loop.clock().millis() >= end
                || isCheckOutdated(lifetime) && traffic.isRevoked(lifetime);
    }

    /** Until when the exchange may continue if its credential expires at {@code end}; Unix milliseconds. */
    long deadline(long end, long now) {
        return switch (exchange.phase()) {
            case TUNNEL -> end;
            case RESPOND -> exchange.forwarding.receiver.endOfResponse(end);
            default -> Math.max(end, now + 1); // a request made in time gets its response
        };
    }

    /** The credential is no longer valid. */
    void onLost() {
        switch (exchange.phase()) {
            case TUNNEL -> exchange.forwarding.receiver.tunnel().closeForPolicy();
            case RESPOND -> {
                exchange.forwarding.abandon();
                exchange.record.resetBy(ExchangeRecord.Reset.CREDENTIAL_ENDED);
                exchange.abortResponse(GrpcCode.UNAUTHENTICATED, "The credential is no longer valid");
            }
            case AWAIT, CONNECT, FORWARD -> {
                exchange.forwarding.abandon();
                deny();
            }
            case READ_HEAD, DECIDE, DRAIN, DONE -> {}
        }
    }

    void deny() {
        exchange.record.denialReason(DenialReason.REVOKED);
        exchange.responder.sendProblem(DataPlaneProblems.UNAUTHENTICATED);
    }
}
