package io.weir.node.bans.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.policy.api.testkit.Seeds;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BanTableTest {
    @ParameterizedTest
    @CsvSource({
        "203.0.113.7, 203.0.113.7",
        "203.0.113.7/24, 203.0.113.0/24",
        "::ffff:203.0.113.7, 203.0.113.7",
        "::ffff:203.0.113.7/120, 203.0.113.0/24",
        "64:ff9b::cb00:7107, 203.0.113.7",
        "2001:DB8:0:1:a:b:c:d, 2001:db8:0:1::/64",
        "2001:db8::1/128, 2001:db8::/64",
        "2001:db8:1:2::/48, 2001:db8:1::/48",
        "::1, ::/64",
        "128.0.0.0/1, 128.0.0.0/1",
        "0.0.0.0/0,",
        "1.2.3.4/33,",
        "1.2.3,",
        "example.com,"
    })
    void aNetworkHasOneSpelling(String text, String expected) {
        assertThat(Prefix.parse(text).map(Prefix::toString)).isEqualTo(Optional.ofNullable(expected));
        Prefix.parse(text)
                .ifPresent(
                        network -> assertThat(Prefix.parse(network.toString())).contains(network));
    }

    @Test
    void findsWhatASearchOfAllBansFinds() {
        Seeds.ofCommit(5).forEach(seed -> {
            Random random = new Random(seed);
            BanTable table = new BanTable(seed);
            for (int step = 0; step < 500; step++) {
                Prefix host = Prefix.of(address(random));
                BanKey key = BanKey.of(
                        random.nextBoolean() ? "p" : "other",
                        new Prefix(
                                host.v4(),
                                host.value(),
                                List.of(8, 31, 32, host.bits()).get(random.nextInt(4))));
                table.set(
                        key.id(),
                        random.nextBoolean()
                                ? null
                                : new Ban(key, 0, step, step, 1, "", "", random.nextInt(4) == 0, List.of()));
                byte[] client = address(random);
                assertThat(Optional.ofNullable(table.ofAddress("p", false, client)))
                        .isEqualTo(table.all()
                                .filter(ban -> ban.key().policy().equals("p")
                                        && !ban.shadow()
                                        && ban.key().network().orElseThrow().covers(Prefix.of(client)))
                                .max(Comparator.comparingLong(Ban::until)));
            }
        });
    }

    private static byte[] address(Random random) {
        byte[] address = new byte[random.nextBoolean() ? 4 : 16];
        address[0] = (byte) (127 + random.nextInt(2));
        for (int i = 3; i < address.length; i += 4) {
            address[i] = (byte) random.nextInt(3);
        }
        return address;
    }

    @Test
    void theSameSubjectOfAnotherIssuerIsNotBanned() {
        BanTable table = new BanTable(1);
        for (BanKey key : List.of(new BanKey("p", true, "one", "a"), new BanKey("p", true, "two", ""))) {
            table.set(key.id(), new Ban(key, 0, 1, 1, 1, "", "", false, List.of()));
        }
        assertThat(table.ofConsumer("p", false, "one", "a")).isNotNull();
        assertThat(table.ofConsumer("p", false, "one", "b")).isNull();
        assertThat(table.ofConsumer("p", false, "one", "")).isNull();
        assertThat(table.ofConsumer("p", false, "two", "b")).isNotNull();
    }
}
