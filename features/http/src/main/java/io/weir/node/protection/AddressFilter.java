package io.weir.node.protection;

import io.weir.config.model.AddressPolicy;
import io.weir.config.model.Policy;
import io.weir.node.state.CoreContext;
import io.weir.node.state.decide.AddressSet;
import io.weir.node.state.decide.AddressSet.IpNetwork;
import io.weir.policy.api.ConfigFiles;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.StagingException;
import io.weir.protocol.http.Problem;
import java.util.ArrayList;
import java.util.List;

/** Rejects client addresses on the deny list and, if there is an allow list, those not on it. */
public final class AddressFilter implements Filter {
    private static final Problem DENIED = Problem.of(403, "address-denied", "Address not allowed");
    private static final int MAX_FILE_BYTES = 64 * 1024 * 1024;

    private final AddressSet deny;
    private final AddressSet allow;
    private final boolean everybody;

    public AddressFilter(AddressPolicy policy, ConfigFiles files) {
        deny = readNetworks(policy.deny(), files);
        allow = readNetworks(policy.allow(), files);
        everybody = policy.allow().isEmpty();
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        byte[] address = exchange.head().clientAddress();
        if (!deny.contains(address) && (everybody || allow.contains(address))) {
            return Outcome.CONTINUE;
        }
        return exchange.deny(DENIED);
    }

    /**
     * Reads networks given inline or in a file, one per line ({@code #} starts a comment).
     *
     * @throws StagingException with file and line where something is no network
     */
    private static AddressSet readNetworks(List<String> entries, ConfigFiles files) {
        List<IpNetwork> networks = new ArrayList<>();
        for (String entry : entries) {
            if (entry.startsWith("file:")) {
                String text = files.text(entry, MAX_FILE_BYTES);
                readLines(text, entry, networks);
            } else {
                networks.add(network(entry, entry));
            }
        }
        return new AddressSet(networks);
    }

    private static void readLines(String text, String file, List<IpNetwork> networks) {
        int number = 0;
        for (String line :
                text.replace('\u00a0', ' ').replace('\ufeff', ' ').lines().toList()) {
            number++;
            int comment = line.indexOf('#');
            String entry = (comment < 0 ? line : line.substring(0, comment)).strip();
            if (!entry.isEmpty()) {
                networks.add(network(entry, file + ":" + number));
            }
        }
    }

    private static IpNetwork network(String text, String where) {
        return IpNetwork.parse(text).orElseThrow(() -> {
            String shown = text.length() > 50 ? text.substring(0, 50) + "..." : text;
            return new StagingException(where + ": \"" + shown + "\" is not an address or network");
        });
    }

    /** While its policy is on, responds with 503 to all addresses but the allowed ones. */
    public static final class MaintenanceFilter implements Filter {
        private final Policy.Maintenance policy;
        private final AddressSet allow;
        private final Problem problem;

        public MaintenanceFilter(Policy.Maintenance policy, ConfigFiles files) {
            this.policy = policy;
            allow = readNetworks(policy.allow(), files);
            problem = Problem.of(503, "maintenance", "Down for maintenance").withDetail(policy.message());
        }

        @Override
        public Outcome onRequest(FilterContext exchange) {
            if (!CoreContext.of(exchange).isOn(policy)
                    || allow.contains(exchange.head().clientAddress())) {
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
