package io.weir.config.parse;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServerUrlsTest {
    @ParameterizedTest
    @CsvSource({
        "http://list_mirror/list.txt,      list_mirror,   -1",
        "https://Shop_Auth.internal:8443/, Shop_Auth.internal, 8443",
        "http://list_mirror.:80,           list_mirror.,  80",
        "http://list_mirror:/,             list_mirror,   -1",
        "http://web.1st/,                  web.1st,       -1",
        "http://example.com:8080/a,        example.com,   8080",
        "http://[::1]:81/,                 [::1],         81"
    })
    void aUrlCanHaveEveryHostThatAnEndpointCanHave(String text, String host, int port) {
        URI url = ServerUrls.any(text).orElseThrow();
        assertThat(ServerUrls.host(url)).isEqualTo(host);
        assertThat(ServerUrls.port(url)).isEqualTo(port);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://user@a_b/",
                "http://a_b:65536/",
                "http://a_b:+1/",
                "http://a_b:c/",
                "http://a_b..c/",
                "http://a_b%2e/",
                "http://a;b/",
                "http://127.1/",
                "http:///a"
            })
    void otherAuthoritiesAreRejected(String text) {
        assertThat(ServerUrls.any(text)).isEmpty();
    }
}
