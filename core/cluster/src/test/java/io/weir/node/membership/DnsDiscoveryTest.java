package io.weir.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.HostPort;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import org.apache.pekko.actor.Address;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DnsDiscoveryTest {
    @Test
    void aCoreNodeAlsoContactsTheCoreNodesThatAreNotBehindTheName() {
        HostPort self = new HostPort("10.0.0.1", 7400);
        HostPort edge = new HostPort("10.0.0.2", 7400);
        Address core = Membership.addressOf(new HostPort("10.0.0.9", 7400));
        assertThat(DnsDiscovery.seeds(self, List.of(self, edge), List.of(Membership.addressOf(self), core), true))
                .containsExactly(Membership.addressOf(edge), core);
        assertThat(DnsDiscovery.seeds(self, List.of(self, edge), List.of(), false))
                .as("the founder")
                .containsExactly(Membership.addressOf(self), Membership.addressOf(edge));
    }

    /** RFC 5952; the second of two runs of the same length stays. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "10.0.0.1",
                "::",
                "::1",
                "fd00::12",
                "fd00::",
                "2001:db8:0:1:1:1:1:1",
                "2001:db8::1:0:0:1",
                "2001:0:0:1::1",
                "1:2:3:4:5:6:7:8",
                "fd00:10:244:0:10::a0"
            })
    void addressesAreWrittenAsNodesCallThemselves(String address) throws UnknownHostException {
        assertThat(DnsDiscovery.text(InetAddress.getByName(address))).isEqualTo(address);
    }
}
