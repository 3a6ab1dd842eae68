package io.weir.node.invitations;

import io.weir.config.formation.NodeSettings;
import io.weir.config.model.HostPort;
import io.weir.config.parse.ValueParsers;
import java.io.Closeable;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/**
 * Where other nodes reach this one. Blocks on DNS and the system.
 *
 * @param peerPort including the node's port offset
 */
record NodeAddress(String host, int port, int peerPort) {
    private static final int PORT = 7400;
    private static final String ADDRESS_KEY = "weir.cluster.address";
    private static final String PORT_KEY = "weir.cluster.port";
    private static final String PEER_PORT_KEY = "weir.cluster.peer-port";

    /** Networks of containers and virtual machines, which other machines do not reach. */
    private static final Pattern INNER = Pattern.compile("(docker|br-|veth|virbr|cni|podman|lxcbr|lxdbr|flannel).*");

    /** Supplies the host if neither an option nor a setting has it. */
    interface Detector {
        String host() throws IOException;
    }

    /** The options must agree with the operator's settings, which take precedence at the next start. */
    static NodeAddress choose(NodeSettings settings, Optional<String> host, OptionalInt port, Detector detector)
            throws IOException {
        NodeSettings.Cluster cluster = settings.cluster();
        Map<String, String> layer = InvitedFiles.in(settings.dataDir()).layer().read();
        String setHost = cluster.address().host();
        int setPort = cluster.address().port();
        boolean hasHost = cluster.given().contains(ADDRESS_KEY);
        boolean hasPort = cluster.given().contains(PORT_KEY);
        if (hasHost
                && !setHost.equals(layer.get(ADDRESS_KEY))
                && !host.orElse(setHost).equals(setHost)) {
            throw new JoinException(ADDRESS_KEY + " is " + setHost + ". Leave out --address, or remove the setting");
        }
        if (hasPort && !("" + setPort).equals(layer.get(PORT_KEY)) && port.orElse(setPort) != setPort) {
            throw new JoinException(PORT_KEY + " is " + setPort + ". Leave out --port, or remove the setting");
        }
        int own = port.orElse(hasPort ? setPort : PORT + 2 * settings.portOffset());
        boolean hasPeerPort = cluster.given().contains(PEER_PORT_KEY)
                && (port.isEmpty() || !("" + cluster.peerPort()).equals(layer.get(PEER_PORT_KEY)));
        int peer = hasPeerPort ? cluster.peerPort() + settings.portOffset() : own + 1;
        if (own < 1 || Math.max(own, peer) > 65_535 || peer <= settings.portOffset()) {
            throw new JoinException("the ports " + own + " and " + peer + " cannot be used (expected fixed ones up to"
                    + " 65535, above weir.node.port-offset). Choose others with --port, and remove " + PORT_KEY
                    + " and "
                    + PEER_PORT_KEY + " from the settings");
        }
        return new NodeAddress(host.isPresent() ? host.get() : hasHost ? setHost : detector.host(), own, peer);
    }

    /** @throws JoinException unless it is a host name or an address of one machine */
    static String checked(String host) throws JoinException {
        return ValueParsers.host(host)
                .filter(valid -> valid.length() < 254 && !valid.equals("0.0.0.0") && !valid.equals("::"))
                .orElseThrow(
                        () -> new JoinException(
                                "the address is invalid (expected a host name or an IP address of one machine, without a port)"));
    }

    HostPort clusterAddress() {
        return new HostPort(host, port);
    }

    /** The entries for the layer of settings. */
    Map<String, String> settings(int portOffset) {
        return Map.of(ADDRESS_KEY, host, PORT_KEY, "" + port, PEER_PORT_KEY, "" + (peerPort - portOffset));
    }

    /** Listens on both ports until the result is closed. The system completes connections to them. */
    Closeable listen() throws IOException {
        ServerSocket first = bind(port);
        try {
            ServerSocket second = bind(peerPort);
            return () -> {
                first.close();
                second.close();
            };
        } catch (IOException e) {
            first.close();
            throw e;
        }
    }

    private ServerSocket bind(int number) throws IOException {
        InetAddress address;
        try {
            address = InetAddress.getByName(host);
        } catch (UnknownHostException e) {
            throw new JoinException("the name " + host + " cannot be resolved. Choose another with --address", e);
        }
        ServerSocket socket = new ServerSocket();
        try {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(address, number));
            return socket;
        } catch (IOException e) {
            socket.close();
            throw new JoinException(
                    isLocal(address)
                            ? new HostPort(host, number) + " cannot be opened (" + e.getMessage()
                                    + "). Stop the program that has it, or choose two other ports with --port"
                            : host + " is no address of this machine. Choose one with --address"
                                    + among(privateAddresses()),
                    e);
        }
    }

    static String onlyPrivateAddress() throws IOException {
        List<String> all = privateAddresses();
        if (all.size() != 1) {
            throw new JoinException(
                    "this machine has " + (all.isEmpty() ? "no private address" : "several private addresses")
                            + ". Name the one at which the other nodes reach it with --address" + among(all));
        }
        return all.getFirst();
    }

    private static String among(List<String> addresses) {
        return addresses.isEmpty() ? "" : ": " + String.join(", ", addresses);
    }

    /** Those of IPv4 (RFC 1918), or else those of IPv6 (RFC 4193). */
    private static List<String> privateAddresses() throws SocketException {
        List<InetAddress> all = interfaces().stream()
                .map(InterfaceAddress::getAddress)
                .filter(one ->
                        one instanceof Inet4Address ? one.isSiteLocalAddress() : (one.getAddress()[0] & 0xFE) == 0xFC)
                .toList();
        boolean hasV4 = all.stream().anyMatch(Inet4Address.class::isInstance);
        return all.stream()
                .filter(one -> !hasV4 || one instanceof Inet4Address)
                .map(NodeAddress::text)
                .toList();
    }

    /** For a container that gets another address with each start: the only one in the same network, if the former is gone. */
    static Optional<String> successorOf(String host) throws IOException {
        if (!host.matches("[\\d.]+|.*:.*") || isLocal(InetAddress.getByName(host))) {
            return Optional.empty();
        }
        byte[] former = InetAddress.getByName(host).getAddress();
        List<String> found = interfaces().stream()
                .filter(one -> Arrays.equals(
                        network(one.getAddress().getAddress(), one.getNetworkPrefixLength()),
                        network(former, one.getNetworkPrefixLength())))
                .map(one -> text(one.getAddress()))
                .toList();
        return found.size() == 1 ? Optional.of(found.getFirst()) : Optional.empty();
    }

    private static byte[] network(byte[] address, int prefix) {
        byte[] network = address.clone();
        for (int bit = prefix; bit < 8 * network.length; bit++) {
            network[bit / 8] &= (byte) ~(0x80 >> (bit % 8));
        }
        return network;
    }

    private static List<InterfaceAddress> interfaces() throws SocketException {
        List<InterfaceAddress> all = new ArrayList<>();
        for (NetworkInterface one : Collections.list(NetworkInterface.getNetworkInterfaces())) {
            if (one.isUp() && !one.isLoopback() && !INNER.matcher(one.getName()).matches()) {
                all.addAll(one.getInterfaceAddresses());
            }
        }
        return all;
    }

    private static boolean isLocal(InetAddress address) throws SocketException {
        return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    }

    /** In the form that {@code weir.cluster.address} needs. */
    static String text(InetAddress address) {
        return new HostPort(address.getHostAddress().replaceFirst("%.*", ""), 0)
                .canonical()
                .host();
    }
}
