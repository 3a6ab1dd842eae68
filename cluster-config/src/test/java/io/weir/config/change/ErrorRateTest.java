package io.weir.config.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.OwnKinds;
import io.weir.config.parse.Configuration;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@ExtendWith(OwnKinds.class)
class ErrorRateTest {
    @ParameterizedTest(name = "{0} of {1}, then {2} of {3}: {4}")
    @CsvSource({
        "0, 0, 5, 5, true",
        "0, 1000, 4, 4, false",
        "0, 1000, 5, 100, false",
        "0, 1000, 50, 1000, true",
        "0, 100000, 1000, 100000, false",
        "300, 1000, 40, 100, false",
        "300, 1000, 70, 100, true",
        "100, 100, 500, 500, false",
        "1, 10, 300, 1000, false",
        "5, 10, 0, 0, false"
    })
    void onlyAClearRiseCounts(long errorsBefore, long before, long errors, long requests, boolean clear) {
        assertThat(new ErrorRate(requests, errors).isClearlyAbove(new ErrorRate(before, errorsBefore)))
                .isEqualTo(clear);
    }

    @ParameterizedTest
    @CsvSource({"9001, 9002, a shop/v1", "1/s, 2/s, b", "/b, /c, b", "8080, 8081, *", "ann, bob, ''"})
    void watchesTheRoutesThatAChangeAffects(String from, String to, String routes) {
        String text = """
        weir: 1
        listeners: [{name: l, address: "127.0.0.1:8080"}]
        upstreams: [{name: u, endpoints: ["127.0.0.1:9001"]}]
        policies: [{name: p, rate-limit: {key: address, rate: 1/s}}]
        apis: [{name: shop, path: /shop, versioning: {by: path}, versions: [{name: v1, to: u}]}]
        routes: [{name: a, match: {path: /a}, to: u}, {name: b, match: {path: /b}, policies: [p], respond: {body: x}}]
        consumers: [{name: ann}]
        """;
        assertThat(String.join(
                        " ",
                        AffectedRoutes.between(
                                Configuration.of(text).document(),
                                Configuration.of(text.replace(from, to)).document())))
                .isEqualTo(routes);
    }
}
