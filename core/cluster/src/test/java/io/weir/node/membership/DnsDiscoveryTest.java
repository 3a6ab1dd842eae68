package io.weir.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DnsDiscoveryTest {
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
