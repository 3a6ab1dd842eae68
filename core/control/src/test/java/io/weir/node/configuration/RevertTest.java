package io.weir.node.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.parse.PartText;
import io.weir.config.parse.Parts;
import io.weir.node.admin.AdminException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RevertTest {
    private static Parts upstreams(String items) {
        return Parts.of("weir: 1 # mine\nupstreams: [" + (items == null ? "" : items) + "]\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {name: a, host: x}           | {name: a, host: y}              | {name: a, host: y}, {name: b}      | {name: a, host: x}, {name: b}
            {name: a, host: x}           | {name: a, host: y}              | {name: a, host: y, protocol: h2}   | {name: a, host: x, protocol: h2}
            {name: a}                    | {name: a, host: y}              | {name: a, host: y, protocol: h2}   | {name: a, protocol: h2}
            {name: a}                    | {name: a}, {name: b}            | {name: a}, {name: b}, {name: c}    | {name: a}, {name: c}
            {name: a}, {name: b}         | {name: a}                       | {name: a, host: y}                 | {name: a, host: y}, {name: b}
            {name: a, endpoints: [p, q]} | {name: a, endpoints: [q, r]}    | {name: a, endpoints: [q, r, s]}    | {name: a, endpoints: [p, q, s]}
            {name: a, host: x}           | {name: a, host: y}              | {name: a, host: x}, {name: b}      | {name: a, host: x}, {name: b}
            {name: a, host: x}           | {name: a, host: y}              | {name: a, host: z}                 | conflict upstreams/a.host
            {name: a}                    | {name: a}, {name: b}            | {name: a}, {name: b, host: y}      | conflict upstreams/b
            {name: a, host: x}           | {name: a, host: y}              | {name: b}                          | conflict upstreams/a
            {name: a, endpoints: [p]}    | {name: a, endpoints: [q]}       | {name: a, endpoints: [r]}          | conflict upstreams/a.endpoints
            {name: a, host: x, v: 1.10}  | {name: a, host: y, v: 1.10}     | {name: a, host: y, v: 1.10}, {name: b} | {name: a, host: x, v: 1.10}, {name: b}
            {name: a, v: 20.0}           | {name: a, v: 20.00}             | {name: a, v: 20.00}, {name: b}     | {name: a, v: 20.0}, {name: b}
            {name: a, endpoints: [p, q]} | {name: a, endpoints: [p]}       | {name: a, endpoints: [r, s, p]}    | {name: a, endpoints: [r, s, p, q]}
            {name: a, endpoints: [p, q]} | {name: a, endpoints: [q, p, r]} | {name: a, endpoints: [q, p, r, s]} | conflict upstreams/a.endpoints
            {name: a, endpoints: [p, p]} | {name: a, endpoints: [p, q]}    | {name: a, endpoints: [p, q, r]}    | conflict upstreams/a.endpoints
            """)
    void onlyTheRevisionsOwnChangeIsUndone(String before, String after, String live, String expected) {
        Revert revert = new Revert("4", upstreams(before), upstreams(after));
        if (expected.startsWith("conflict ")) {
            assertThatThrownBy(() -> revert.applyTo(upstreams(live)))
                    .isInstanceOfSatisfying(
                            AdminException.class,
                            e -> assertThat(e.report().toString()).contains(expected.split(" ")[1] + ". Revert"));
        } else {
            String text = revert.applyTo(upstreams(live)).text(Parts.MAIN);
            assertThat(text).contains("# mine");
            assertThat(PartText.of(text).items("upstreams"))
                    .isEqualTo(PartText.of(upstreams(expected).text(Parts.MAIN)).items("upstreams"));
        }
    }

    @Test
    void aPartThatNobodyHasChangedSinceGetsItsTextBack() {
        Parts before = upstreams("{name: a}");
        Parts after = before.with(Parts.MAIN, "weir: 1\ndefaults: { authorize: deny }\n")
                .with("added", "weir: 1\n");
        Revert revert = new Revert("4", before, after);
        assertThat(revert.applyTo(after.with("later", "weir: 1\n")).texts())
                .isEqualTo(before.with("later", "weir: 1\n").texts());
        assertThatThrownBy(() -> revert.applyTo(after.with(Parts.MAIN, after.text(Parts.MAIN) + "# later\n")))
                .isInstanceOfSatisfying(
                        AdminException.class,
                        e -> assertThat(e.report().toString()).contains("defaults"));
    }
}
