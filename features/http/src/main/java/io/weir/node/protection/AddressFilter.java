package io.weir.node.protection;

import io.weir.config.model.AddressPolicy;
import io.weir.config.model.Policy;
import io.weir.config.parse.ValueParsers;
import io.weir.node.networks.ListOpener;
import io.weir.node.state.AddressLists.Networks;
import io.weir.node.state.CoreContext;
import io.weir.node.state.CoreModule;
import io.weir.node.state.decide.AddressSet.IpNetwork;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.StagingException;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.IpAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Rejects client addresses on the deny list and, if there is an allow list, those not on it. */
public final class AddressFilter implements Filter {
    private static final Logger LOG = LoggerFactory.getLogger(AddressFilter.class);

    /** Lists such as FireHOL's level 1 have them, because they never occur on the internet. */
    private static final List<String> PRIVATE = List.of("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "127.0.0.0/8");

    private static final Problem DENIED = Problem.of(403, "address-denied", "Address not allowed");

    private static final Problem UNKNOWN =
            Problem.of(503, "list-unavailable", "This node lacks a list of denied addresses");

    private final Networks deny;
    private final Networks except;
    private final Networks allow;
    private final boolean everybody;

    public AddressFilter(AddressPolicy policy, CoreModule.CoreGateway gateway) {
        deny = gateway.service(ListOpener.class).openDenied(valid(policy.deny()), policy.refresh());
        allow = open(policy.allow(), policy.refresh(), gateway);
        except = open(policy.except(), policy.refresh(), gateway);
        everybody = policy.allow().isEmpty();
        for (String network : PRIVATE) {
            byte[] address = Objects.requireNonNull(IpAddress.parse(network.substring(0, network.indexOf('/'))));
            if (policy.except().isEmpty() && deny.isListed(address)) {
                LOG.warn(
                        "policy {}: a list in deny has the private network {}; to serve your own clients, name them in except",
                        policy.name(),
                        network);
                break;
            }
        }
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        RequestHead head = exchange.head();
        if (!deny.isKnown() && !except.contains(head)) {
            return exchange.deny(UNKNOWN);
        }
        return (!deny.contains(head) || except.contains(head)) && (everybody || allow.contains(head))
                ? Outcome.CONTINUE
                : exchange.deny(DENIED);
    }

    private static Networks open(List<String> entries, Duration refresh, CoreModule.CoreGateway gateway) {
        return gateway.service(ListOpener.class).open(valid(entries), refresh);
    }

    private static List<String> valid(List<String> entries) {
        for (String entry : entries) {
            // The reader accepts a prefix that cuts through the IPv4-mapped range.
            if (ValueParsers.network(entry).isPresent()
                    && IpNetwork.parse(entry).isEmpty()) {
                throw new StagingException("\"" + entry + "\" is not an address or network");
            }
        }
        return entries;
    }

    /** While its policy is on, responds with 503 to all addresses but the allowed ones. */
    public static final class MaintenanceFilter implements Filter {
        private final Policy.Maintenance policy;
        private final Networks allow;
        private final Problem problem;

        public MaintenanceFilter(Policy.Maintenance policy, CoreModule.CoreGateway gateway) {
            this.policy = policy;
            allow = open(policy.allow(), AddressPolicy.REFRESH, gateway);
            problem = Problem.of(503, "maintenance", "Down for maintenance").withDetail(policy.message());
        }

        @Override
        public Outcome onRequest(FilterContext exchange) {
            if (!CoreContext.of(exchange).isOn(policy) || allow.contains(exchange.head())) {
                return Outcome.CONTINUE;
            }
            if (!policy.retryAfter().isZero()) {
                exchange.response()
                        .addHeader(
                                "Retry-After",
                                String.valueOf(policy.retryAfter().toSeconds()));
            }
            return exchange.deny(problem);
        }

        /** The same for the requests of one listener only. */
        public Filter on(String listener) {
            return exchange -> listener.equals(exchange.head().listener()) ? onRequest(exchange) : Outcome.CONTINUE;
        }
    }
}
