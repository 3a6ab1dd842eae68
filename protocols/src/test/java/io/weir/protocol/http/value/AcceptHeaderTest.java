package io.weir.protocol.http.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AcceptHeaderTest {
    private static final List<String> OFFERS = List.of("application/json", "application/xml", "text/csv");

    @ParameterizedTest(name = "{0} -> {1}: {2}")
    @CsvSource(
            delimiter = '|',
            value = {
                "''                                      |  0 | anything",
                "*/*                                     |  0 | anything",
                "application/xml                         |  1 | the one that is named",
                "Application/XML;q=0.5, text/csv;q=0.4   |  1 | by weight",
                "text/*, application/*;q=0.1             |  2 | by weight",
                "*/*;q=0.9, application/json;q=0.1       |  1 | the most definite range says the weight",
                "application/json;q=0, */*               |  1 | 0 is never",
                "application/json;v=1;q=0.2, text/csv    |  2 | parameters do not matter",
                "application/json;q=x, text/csv;q=0.1    |  2 | an unreadable weight is the lowest",
                "application/json;q=x                    |  0 | and no refusal",
                "text/html, image/gif, *; q=.2, */*; q=.2 | 0 | the default of Java",
                "text/html, *                            |  0 | a single asterisk",
                "image/png                               | -1 | none",
            })
    void theClientsWeightsDecide(String accept, int chosen, String why) {
        assertThat(AcceptHeader.choose(accept, OFFERS)).as(why).isEqualTo(chosen);
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(
            delimiter = '|',
            value = {
                "application/grpc-web-text       | true",
                "text/html, Application/GRPC-web | true",
                "application/grpc;q=0.1          | true",
                "application/grpc;q=0            | false",
                "application/grpc;q=0.000        | false",
                "*/*                             | false",
            })
    void aTypeIsNamedByItsBeginning(String accept, boolean named) {
        assertThat(AcceptHeader.names(accept, "application/grpc")).isEqualTo(named);
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(
            delimiter = '|',
            value = {
                "text/csv | true",
                "*/*, text/csv | true",
                "text/csv;q=0 | false",
                "text/csv;q=0.5, application/json | false",
                "*/* | false"
            })
    void anotherTypeThanTheUsualOneMustBeNamed(String accept, boolean preferred) {
        assertThat(AcceptHeader.prefers(accept, "text/csv", "application/json")).isEqualTo(preferred);
    }
}
