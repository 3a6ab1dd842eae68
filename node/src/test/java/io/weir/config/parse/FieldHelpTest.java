package io.weir.config.parse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FieldHelpTest {
    private final Field root = Field.root();

    @Test
    void printsTheTypeTheDefaultAndTheMeaningThatTheReaderStates() {
        assertThat(FieldHelp.text(FieldHelp.find(root, "upstreams.health.active.rise")))
                .isEqualTo("""
                        upstreams[].health.active.rise
                          Type: 1 to 100
                          Default: 2

                          The number of successful probes in a row that make an endpoint healthy.
                        """);
    }

    @Test
    void listsTheFieldsOfAMappingWithTheRequiredOnesFirst() {
        assertThat(FieldHelp.text(FieldHelp.find(root, "routes.mirror")))
                .containsSubsequence(
                        "Fields:",
                        "to  (name of an upstream; required)",
                        "body  (size up to 16MiB; default: 64KiB)",
                        "Requests with a larger body are not copied.");
    }

    @ParameterizedTest
    @CsvSource({
        "upstreams[3].endpoints[0].weight, upstreams[].endpoints[].weight",
        "rate-limit.burst, policies[].rate-limit.burst",
        "plans.rate, plans[].rate",
        "budget.prices.input, policies[].budget.prices.*.input",
        "budget.prices.my-model.input, policies[].budget.prices.*.input",
        "routes.match.not.not.methods, routes[].match.not.not.methods"
    })
    void findsAFieldByAnySpellingOfItsPath(String asked, String path) {
        assertThat(FieldHelp.find(root, asked).path()).isEqualTo(path);
    }

    @Test
    void anEarlierNameLeadsToThePresentOne() {
        assertThat(FieldHelp.text(FieldHelp.find(root, "upstreams.sticky.learned")))
                .contains("This is the earlier name of key.");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "upstreams.ballance | upstreams has no field \"ballance\"; did you mean balance? (expected one of name, endpoints,",
                "rate-limt | the configuration has no field \"rate-limt\"; did you mean rate-limit?",
                "routes.priority.x | routes[].priority has no fields"
            })
    void namesWhatIsPossibleInPlaceOfAnUnknownField(String asked, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> FieldHelp.find(root, asked))
                .withMessageContaining(message);
    }
}
