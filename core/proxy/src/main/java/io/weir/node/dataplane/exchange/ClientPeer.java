package io.weir.node.dataplane.exchange;

import io.netty.channel.Channel;
import io.netty.util.NetUtil;
import io.weir.node.state.AddressLists.Networks;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The remote end of a client connection.
 *
 * @param address 4 or 16 bytes
 * @param text the IP literal
 * @param trusted whether it is a trusted proxy
 * @param secure whether it uses TLS
 */
public record ClientPeer(byte[] address, byte[] text, boolean trusted, boolean secure) {
    /** Caches a connection's {@link ClientPeer} for the live revision's trusted networks. Confined to its loop. */
    public static final class PeerResolver {
        private final ListenerState gate;
        private final boolean secure;
        private @Nullable ClientPeer peer;
        private @Nullable Networks peerTrust;

        /** @param secure whether the connection is over TLS */
        public PeerResolver(ListenerState gate, boolean secure) {
            this.gate = gate;
            this.secure = secure;
        }

        @SuppressWarnings("ReferenceEquality") // recomputed when a revision changes the trusted networks
        public ClientPeer of(Channel channel) {
            Networks trust = gate.settings().trust();
            ClientPeer known = peer;
            if (known == null
                    || peerTrust != trust
                    || trust.hasLists() && trust.contains(known.address) != known.trusted) {
                InetAddress address = address(channel);
                byte[] figures = NetUtil.toAddressString(address).getBytes(StandardCharsets.US_ASCII);
                known = new ClientPeer(address.getAddress(), figures, trust.contains(address.getAddress()), secure);
                peer = known;
                peerTrust = trust;
            }
            return known;
        }

        private static InetAddress address(Channel channel) {
            if (ProxiedAddresses.client(channel) instanceof InetSocketAddress client) {
                return client.getAddress();
            }
            throw new IllegalStateException("the connection is gone");
        }
    }
}
