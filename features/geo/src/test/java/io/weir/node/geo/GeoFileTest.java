package io.weir.node.geo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Geo;
import io.weir.node.state.DataSource;
import io.weir.node.state.DataSources;
import io.weir.node.testkit.Repository;
import io.weir.policy.api.ConfigFiles;
import io.weir.protocol.http.ClientLocation;
import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.value.IpAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class GeoFileTest {
    @TempDir
    Path folder;

    private static byte[] published(String name) throws IOException {
        return Files.readAllBytes(Repository.path("features/geo/src/test/resources/mmdb/" + name + ".mmdb"));
    }

    private GeoFile open(byte[] content, DataSource.Purpose purpose) throws IOException {
        GeoFile file = new GeoFile("db", Files.write(folder.resolve("db"), content), folder.resolve("copy"));
        file.open(purpose);
        return file;
    }

    private void overwrite(GeoFile file, byte[] content) throws IOException {
        Files.write(folder.resolve("db"), content);
        for (int i = 0; i < 70; i++) {
            file.poll(Instant.EPOCH, Duration.ZERO);
        }
    }

    private static String locate(GeoFile file, String address) {
        ClientLocation found = file.locate(Objects.requireNonNull(IpAddress.parse(address)));
        return found.countryText() + " " + found.asnText();
    }

    /** A database of IPv4 that has these names and values for 0.0.0.0/1. */
    private static byte[] flat(String... texts) {
        String tree = "\0\0\21\0\0\1" + "\0".repeat(16);
        String record = (char) (0xe0 + texts.length / 2)
                + Stream.of(texts).map(GeoFileTest::text).collect(Collectors.joining());
        String metadata = "\253\315\357MaxMind.com\351" + number("node_count", 1) + number("record_size", 24)
                + number("ip_version", 4)
                + number("binary_format_major_version", 2) + number("binary_format_minor_version", 0)
                + text("build_epoch") + "\1\2\1"
                + text("database_type") + text("test") + text("languages") + "\0\4" + text("description") + "\340";
        return (tree + record + metadata).getBytes(StandardCharsets.ISO_8859_1);
    }

    private static String text(String text) {
        return (char) (0x40 + text.length()) + text;
    }

    private static String number(String name, int value) {
        return text(name) + "\241" + (char) value;
    }

    @ParameterizedTest
    @CsvSource({
        "GeoLite2-Country-Test, 81.2.69.142, GB unknown",
        "GeoLite2-Country-Test, ::ffff:81.2.69.142, GB unknown",
        "GeoLite2-City-Test, 2001:218::1, JP unknown",
        "GeoLite2-City-Test, 10.0.0.1, unknown unknown",
        "GeoLite2-ASN-Test, 1.128.0.1, unknown 1221",
        "GeoIP2-Enterprise-Test, 74.209.24.1, US 14671"
    })
    void readsThePublishedDatabases(String name, String address, String expected) throws IOException {
        assertThat(locate(open(published(name), DataSource.Purpose.CHANGE), address))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "country Norway country_code NO asn AS4200000000, NO 4200000000",
        "country NO country_name Norway, NO unknown",
        "country ZZ asn AS7, unknown 7"
    })
    void readsFlatLayouts(String fields, String expected) throws IOException {
        GeoFile file = open(flat(fields.split(" ")), DataSource.Purpose.CHANGE);
        assertThat(locate(file, "1.2.3.4")).isEqualTo(expected);
        assertThat(locate(file, "2001:db8::1")).isEqualTo("unknown unknown");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GeoIP2-City-Test-Invalid-Node-Count",
                "MaxMind-DB-test-broken-pointers-24",
                "MaxMind-DB-test-broken-search-tree-24",
                "MaxMind-DB-test-ipv4-24",
                "cyclic-data-structure",
                "libmaxminddb-offset-integer-overflow",
                "GeoLite2-ASN-Test"
            })
    void aBrokenOrDifferentDatabaseDoesNotReplaceAGoodOne(String name) throws IOException {
        GeoFile file = open(published("GeoLite2-Country-Test"), DataSource.Purpose.CHANGE);
        overwrite(file, published(name));
        assertThat(locate(file, "81.2.69.142")).isEqualTo("GB unknown");
        assertThat(file.status().problem()).isPresent();

        overwrite(file, flat("country", "NO"));
        assertThat(locate(file, "81.2.69.142")).isEqualTo("NO unknown");
        assertThat(file.status().problem()).isEmpty();
    }

    @Test
    void aDatabaseWithAnyBlockOfZerosIsRejected() throws IOException {
        byte[] whole = published("GeoLite2-Country-Test");
        for (int start = 0; start + 512 <= whole.length; start += 512) {
            byte[] torn = whole.clone();
            Arrays.fill(torn, start, start + 512, (byte) 0);
            assertThatThrownBy(() -> open(torn, DataSource.Purpose.CHANGE)).hasMessageContaining("damaged");
        }
    }

    @Test
    void aDatabaseThatHasLostMostAddressesDoesNotReplaceAGoodOne() throws IOException {
        GeoFile file = open(flat("country", "NO"), DataSource.Purpose.CHANGE);
        overwrite(file, published("GeoLite2-Country-Test"));
        assertThat(locate(file, "1.2.3.4")).isEqualTo("NO unknown");
        assertThat(file.status().problem()).get().asString().contains("no longer has most IPv4 addresses");
        GeoFile restarted = open(published("GeoLite2-Country-Test"), DataSource.Purpose.DECIDED);
        assertThat(locate(restarted, "1.2.3.4")).isEqualTo("NO unknown");
        assertThat(restarted.status().problem()).isPresent();
    }

    @Test
    void aNodeStartsWithItsCopyWhileTheFileIsHalfWritten() throws IOException {
        byte[] whole = published("GeoLite2-Country-Test");
        byte[] half = Arrays.copyOf(whole, whole.length / 2);
        open(whole, DataSource.Purpose.CHANGE);
        assertThatThrownBy(() -> open(half, DataSource.Purpose.CHANGE)).hasMessageContaining("db: is incomplete");
        assertThat(locate(open(half, DataSource.Purpose.DECIDED), "81.2.69.142"))
                .isEqualTo("GB unknown");
    }

    @Test
    void aConnectionLooksUpAgainOnlyForAnotherClientOrDatabase() throws IOException {
        Files.write(folder.resolve("db"), flat("country", "NO"));
        DataSources.OfRevision sources = new DataSources(folder).of(GatewayConfig.EMPTY);
        ParsedRequest request = new ParsedRequest(16);
        request.locateWith(Optional.of(GeoLocator.open(
                new Geo(List.of("file:db"), false, false, Set.of()), new ConfigFiles(folder), sources)));
        request.from(new byte[] {1, 2, 3, 4}, "");
        ClientLocation first = request.clientLocation();
        request.from(new byte[] {1, 2, 3, 4}, "");
        assertThat(request.clientLocation()).isSameAs(first);

        overwrite((GeoFile) sources.used().values().iterator().next().source(), flat("country_code", "SE"));
        assertThat(request.clientLocation()).as("within a request").isSameAs(first);
        request.from(new byte[] {1, 2, 3, 4}, "");
        assertThat(request.clientLocation().country()).isEqualTo("SE");
        request.forwardedFor(new byte[] {-1, 2, 3, 4});
        assertThat(request.clientLocation().country()).isEmpty();
    }
}
