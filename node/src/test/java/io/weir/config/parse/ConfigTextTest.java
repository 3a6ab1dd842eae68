package io.weir.config.parse;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigText.Secrets;
import io.weir.node.testkit.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConfigTextTest {
    private static final String TEXT = """
            # ours
            weir: 1
            consumers:
              - name: acme
                groups: &groups [ "007", 'it''s' ]
                basic: { username: "no", password: "$2y$05$abcdefghijklmnopqrstuuJ0yR6Xl5oDqkD0nUjP5xZtDq0a1b2c3" }
              - { name: other, groups: *groups }
            policies:
              - { name: caps, validate: { body: { schema: { maximum: 1.50, enum: [ "1", 1, true, null ] } } } }
            routes:
              - { name: text, match: { path: /a }, respond: { body: "a: b # c\\n- d\\u0007\\n" } }
            """;

    @Test
    void copiesMeanTheSame() throws IOException {
        try (Stream<Path> files = Files.walk(Repository.path("examples"))) {
            List<Path> all =
                    files.filter(file -> file.toString().endsWith("weir.yaml")).toList();
            assertThat(all).isNotEmpty();
            for (Path file : all) {
                assertCopies(Files.readString(file));
            }
        }
        assertCopies(TEXT);
    }

    private static void assertCopies(String text) {
        ParseResult meant = ConfigReader.read(text, "t.yaml");
        for (String copy : List.of(ConfigText.json(text, Secrets.SHOWN), ConfigText.yaml(text, Secrets.SHOWN))) {
            assertThat(ConfigReader.read(copy, "t.yaml").document()).as(copy).isEqualTo(meant.document());
        }
    }

    @Test
    void writesJsonOnOneLineAndYamlInBlocks() {
        String text =
                "weir: 1 # one\nupstreams: [ { name: a, endpoints: [ '[::1]:80', b:81 ], timeouts: { idle: 010 } } ]\n";
        assertThat(ConfigText.json(text, Secrets.SHOWN))
                .isEqualTo("{\"weir\":1,\"upstreams\":[{\"name\":\"a\",\"endpoints\":[\"[::1]:80\",\"b:81\"],"
                        + "\"timeouts\":{\"idle\":\"010\"}}]}");
        assertThat(ConfigText.yaml(ConfigText.json(text, Secrets.SHOWN), Secrets.SHOWN))
                .isEqualTo("""
                        weir: 1
                        upstreams:
                          - name: a
                            endpoints:
                              - '[::1]:80'
                              - b:81
                            timeouts:
                              idle: '010'
                        """);
    }

    @Test
    void hidesHashesOfPasswordsAlsoWhereAnAliasStandsForTheList() {
        String aliased = "weir: 1\nx: &all\n  - { name: acme, basic: { password: GUESS } }\nconsumers: *all\n";
        for (String text : List.of(
                TEXT.replace("$2y", "GUESS"),
                aliased.replace("x: &all", "consumers: &all").replace("consumers: *all\n", ""))) {
            assertThat(ConfigText.json(text, Secrets.HIDDEN))
                    .doesNotContain("GUESS")
                    .contains(ConfigText.HIDDEN);
            assertThat(ConfigText.yaml(text, Secrets.HIDDEN))
                    .doesNotContain("GUESS")
                    .contains(ConfigText.HIDDEN);
        }
    }

    @Test
    void aFieldForTextIsAString() {
        String route =
                "{ name: 2024, priority: 10, response-headers: { set: { X-Release: 1.10, X-Id: 12e3, X-On: true } } }";
        String text = "weir: 1\npolicies: [{ name: p, validate: { schema: { maximum: 1.10 }, required: true } },"
                + " { name: b, budget: { amount: 2.50 } }]\nroutes: [" + route + "]";
        String exported =
                "{'name':'2024','priority':10,'response-headers':{'set':{'X-Release':'1.10','X-Id':'12e3','X-On':'true'}}}"
                        .replace('\'', '"');

        assertThat(ConfigText.json(text, Secrets.SHOWN))
                .contains(exported, "{\"maximum\":1.10},\"required\":true", "\"amount\":2.50", "\"weir\":1");
        assertThat(PartText.of(text)
                        .with("routes", "2024", Optional.of(SyntaxNodes.fromJson(exported.replace(":10,", ":11,"))))
                        .map(PartText::text))
                .as("writing it back changes only the other field")
                .contains(text.replace("priority: 10", "priority: 11"));
    }
}
