package io.weir.config.parse;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.CertificateUses;
import io.weir.config.model.GatewayConfig;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificateUsesTest {
    private static GatewayConfig read(String text) {
        return ConfigReader.read("weir: 1\n" + text, "test.yaml").orThrow();
    }

    @Test
    void findsEachTrustFileAndWhatEachCertificateIsFor() {
        String text = """
                certificates:
                  - { name: own, uploaded: true }
                  - name: site
                    acme:
                      directory: https://acme.test/
                      hosts: [a.test]
                      trust: file:acme
                      dns: { webhook: { url: "https://dns.test", trust: "file:dns" } }
                listeners:
                  - { name: public, address: "127.0.0.1:0", tls: { certificates: [site], client: { mode: required, trust: "file:clients" } } }
                upstreams:
                  - name: bank
                    endpoints: ["bank.test:443"]
                    tls: { certificate: own, trust: "file:bank" }
                    credentials:
                      oauth2: { token-url: "https://id.test/token", client-id: a, client-secret: "env:S", trust: "file:token" }
                policies:
                  - name: who
                    authenticate:
                      any-of:
                        - jwt: { issuer: "https://id.test", audience: a, trust: "file:jwt" }
                  - name: ask
                    authenticate:
                      any-of: [{ forward-auth: { url: "https://ask.test/", trust: "file:ask" } }]
                alerts:
                  - { name: soon, when: "expiry(*) < 14d", to: { webhook: "env:HOOK", trust: "file:hook" } }
                """;

        CertificateUses uses = CertificateUses.of(read(text));

        assertThat(uses.asServer()).isEqualTo(Map.of("site", List.of("listener public")));
        assertThat(uses.asClient()).isEqualTo(Map.of("own", List.of("upstream bank")));
        assertThat(uses.trusted()).hasSize(text.split("trust:", -1).length - 1);
    }

    @ParameterizedTest
    @CsvSource({
        "acme-v02.api.letsencrypt.org, shortlived, 25, false,",
        "acme-v02.api.letsencrypt.org, shortlived, 26, false, allows 25",
        "acme-staging-v02.api.letsencrypt.org, tlsserver, 30, false, allows 25",
        "acme-v02.api.letsencrypt.org, classic, 30, false,",
        "acme-v02.api.letsencrypt.org, classic, 1, true, only for servers",
        "acme.test, shortlived, 30, true,"
    })
    void warnsOfWhatLetsEncryptDoesNotIssue(
            String server, String profile, int names, boolean asClient, String warning) {
        String hosts =
                IntStream.range(0, names).mapToObj(i -> "h" + i + ".test").collect(Collectors.joining(", "));
        List<String> warnings =
                Warnings.of(read("""
                certificates: [{ name: site, acme: { directory: "https://%s/directory", profile: %s, hosts: [%s] } }]
                upstreams: [{ name: bank, host: client, endpoints: ["bank.test:443"], tls: { %s } }]
                """.formatted(server, profile, hosts, asClient ? "certificate: site" : "")));

        assertThat(warnings).hasSize(warning == null ? 0 : 1).allMatch(line -> line.contains(warning));
    }
}
