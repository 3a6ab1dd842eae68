package io.weir.importers;

import static io.weir.node.testkit.NeedsFeature.Feature.MODELS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.importers.Conversion.Format;
import io.weir.importers.Conversion.Verdict;
import io.weir.node.auth.AuthFakes;
import io.weir.node.auth.Revocations;
import io.weir.node.outbound.OutboundCalls;
import io.weir.node.testkit.NeedsFeature;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The imports of prices and of a LiteLLM proxy. The files have the formats of the public ones, with made-up prices. */
@Tag("wire")
@NeedsFeature(MODELS)
class ImportModelsTest {
    private static final String LITELLM_PRICES = """
            {"sample_spec": {"litellm_provider": "one of the providers", "input_cost_per_token": 0.0},
             "gpt-a": {"litellm_provider": "openai", "mode": "chat", "max_input_tokens": 400000, "max_output_tokens": 128000,
               "input_cost_per_token": 2.5e-06, "output_cost_per_token": 1.5e-05, "cache_read_input_token_cost": 2.5e-07,
               "input_cost_per_token_above_272k_tokens": 5e-06, "output_cost_per_token_above_272k_tokens": 2.25e-05,
               "input_cost_per_token_flex": 1.25e-06, "output_cost_per_token_flex": 7.5e-06, "input_cost_per_token_batches": 1e-06},
             "gpt-old": {"litellm_provider": "openai", "max_input_tokens": 8192, "max_output_tokens": 8192,
               "input_cost_per_token": 0.00003, "output_cost_per_token": 0.00006, "citation_cost_per_token": 1e-06},
             "claude-a": {"litellm_provider": "anthropic", "input_cost_per_token": 5e-06, "output_cost_per_token": 2.5e-05,
               "search_context_cost_per_query": {"search_context_size_medium": 0.01}, "provider_specific_entry": {"us": 1.1}},
             "paint": {"litellm_provider": "openai", "mode": "image_generation", "input_cost_per_image": 0.04},
             "hd/1024-x-1024/paint": {"litellm_provider": "openai", "mode": "image_generation", "input_cost_per_pixel": 7.629e-08},
             "listen": {"litellm_provider": "openai", "mode": "audio_transcription", "input_cost_per_second": 0.0001},
             "film": {"litellm_provider": "openai", "mode": "video_generation", "output_cost_per_second": 0.1},
             "groq/open/small": {"litellm_provider": "groq", "input_cost_per_token": 1e-07, "output_cost_per_token": 2e-07}}
            """;
    private static final String MODELS_DEV = """
            {"google":{"models":{"gem":{"cost":{"input":1.25,"output":10,"cache_read":0.125,"context_over_200k":{"input":2.5,"output":15}},
            "limit":{"context":1048576,"output":8192},"experimental":{"modes":{"fast":{"cost":{"input":2.5,"output":20}}}}},"no-cost":{}}}}
            """;
    private static final String PROXY = """
            model_list:
              - model_name: smart
                litellm_params: { model: azure/prod, api_base: "http://%s/", api_key: os.environ/AZURE, api_version: "2024-10-21" }
                model_info: { base_model: azure/gpt-a, input_cost_per_token: 0.000001, output_cost_per_token: 0.000002 }
              - model_name: "groq/*"
                litellm_params: { model: "groq/*", api_base: "http://%s/openai/v1", api_key: s3cret }
              - model_name: aws
                litellm_params: { model: bedrock/titan }
              - model_name: unknown
                litellm_params: { model: gpt-new }
            litellm_settings:
              max_budget: 0.02
              budget_duration: 30d
              fallbacks: [{ smart: [groq/open/small] }]
            router_settings:
              model_group_alias: { default: smart }
              redis_host: cache
            general_settings:
              master_key: sk-the-master-key
            """;

    @TempDir
    private Path folder;

    private Conversion convert(Format format, String source, ImportOptions.Prices prices) throws IOException {
        return Conversion.of(
                format,
                Files.writeString(folder.resolve("source"), source),
                new ImportOptions(Optional.empty(), "", "", "", false, false, prices));
    }

    private static String flat(Conversion result) {
        return result.yaml().replaceAll("[\\s{}]+", " ");
    }

    private static List<String> reasons(Conversion result, Verdict verdict) {
        return result.report().stream()
                .filter(line -> line.verdict() == verdict)
                .map(line -> line.statement() + ": " + line.reason())
                .toList();
    }

    @Test
    void readsTheCatalogueOfLitellm() throws IOException {
        Conversion result = convert(Format.PRICES, LITELLM_PRICES, ImportOptions.Prices.NONE);

        assertThat(flat(result))
                .contains(
                        "currency: USD",
                        "gpt-a: input: 2.5 output: 15 cached-input: 0.25 long-context: - above: 272000, input: 5, output: 22.5, cached-input: 0.5"
                                + " tiers: flex: input: 1.25, output: 7.5, cached-input: 0.125 max-input: 400000 max-output: 32768",
                        "gpt-old: input: 30, output: 60, max-input: 8192, max-output: 4096",
                        "fees: server_tool_use.web_search_requests: 0.01 factors: us: 1.1",
                        "per-image: '*': 0.08, hd/1024x1024: 0.08, hd/auto: 0.08",
                        "listen: per-minute: 0.006")
                .doesNotContain("film", "small", "sample");
        assertThat(reasons(result, Verdict.DIFFERENT))
                .containsExactly("gpt-old: Weir does not count citation_cost_per_token");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"0,00001\"", "\"n/a\"", "null", "NaN", "-1"})
    void aModelWhosePriceCannotBeReadIsLeftOut(String price) throws IOException {
        Conversion result = convert(Format.PRICES, LITELLM_PRICES.replace("1.5e-05", price), ImportOptions.Prices.NONE);

        assertThat(flat(result)).contains("gpt-old").doesNotContain("gpt-a");
        assertThat(reasons(result, Verdict.NOT_POSSIBLE))
                .singleElement()
                .asString()
                .startsWith("gpt-a: it is left out, because output_cost_per_token cannot be read");
    }

    @Test
    void takesTheChosenProvidersAndModels() throws IOException {
        assertThat(flat(convert(
                        Format.PRICES,
                        LITELLM_PRICES,
                        new ImportOptions.Prices(
                                Optional.empty(), List.of("groq", "openai"), List.of("open/*", "listen")))))
                .endsWith("prices: open/small: input: 0.1, output: 0.2 listen: per-minute: 0.006 ");
        assertThatThrownBy(() -> convert(
                        Format.PRICES,
                        LITELLM_PRICES,
                        new ImportOptions.Prices(Optional.empty(), List.of("grok"), List.of())))
                .hasMessage("--provider is 'grok' (expected one of anthropic, groq, openai)");
        assertThatThrownBy(() -> convert(Format.PRICES, PROXY, ImportOptions.Prices.NONE))
                .hasMessageContaining("is no list of prices");
    }

    @Test
    void readsTheCatalogueOfModelsDev() throws IOException {
        assertThat(flat(convert(Format.PRICES, MODELS_DEV, ImportOptions.Prices.NONE)))
                .endsWith(
                        "gem: input: 1.25 output: 10 cached-input: 0.125 long-context: - above: 200000, input: 2.5, output: 15, cached-input: 0.25"
                                + " tiers: fast: input: 2.5, output: 20, cached-input: 0.25 max-input: 1048576 max-output: 8192 ");
    }

    @Test
    void aProxyKeepsItsKeyItsFallbacksAndItsBudget() throws IOException {
        ImportOptions.Prices prices = new ImportOptions.Prices(
                Optional.of(Files.writeString(folder.resolve("prices"), LITELLM_PRICES)), List.of(), List.of());
        try (TestBackend azure = TestBackend.answering(_ -> "HTTP/1.1 500 X\r\nContent-Length: 0\r\n\r\n");
                TestBackend groq =
                        TestBackend.saying("{\"usage\":{\"prompt_tokens\":100000,\"completion_tokens\":50000}}")) {
            Conversion result = convert(Format.LITELLM, PROXY.formatted(azure.address(), groq.address()), prices);
            try (TestGateway gateway = TestGateway.start(
                            AuthFakes.asking(
                                    new OutboundCalls(new TestClock()),
                                    ref -> ref.name().getBytes(StandardCharsets.UTF_8),
                                    Revocations.NONE,
                                    Runnable::run),
                            result.yaml().replace(":4000", ":0"));
                    WireClient client = gateway.client()) {
                Function<String, WireMessage> ask =
                        key -> client.send("POST /chat/completions HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer " + key
                                        + "\r\nContent-Length: 19\r\n\r\n{\"model\":\"default\"}")
                                .answer();

                assertThat(ask.apply("sk-the-master-key").field("Weir-Cost")).contains("0.02");
                assertThat(ask.apply("sk-the-master-key").body()).contains("insufficient_quota");
                assertThat(ask.apply("another").status()).isEqualTo(401);
            }

            assertThat(azure.request().target()).isEqualTo("/openai/v1/chat/completions");
            assertThat(azure.request().toString())
                    .contains("api-key: AZURE", "\"prod\"")
                    .doesNotContain("sk-the");
            assertThat(groq.request().toString())
                    .contains("/openai/v1/chat/completions", "Bearer GROQ_API_KEY_1", "\"open/small\"");
            assertThat(result.toString()).doesNotContain("s3cret", "sk-the");
            assertThat(reasons(result, Verdict.NOT_POSSIBLE))
                    .satisfiesExactly(
                            reason -> assertThat(reason).contains("does not translate to the API of bedrock"),
                            reason -> assertThat(reason).contains("a budget needs the price of gpt-new"));
        }
    }

    @Test
    void aBudgetWithoutAnyPriceBlocksTheRoute() throws IOException {
        Conversion result = convert(
                Format.LITELLM,
                "model_list: [{ model_name: a, litellm_params: { model: gpt-a } }]\nlitellm_settings: { max_budget: 5 }",
                ImportOptions.Prices.NONE);

        assertThat(result.blocked()).isEqualTo(1);
        assertThat(result.advice()).startsWith("Use --prices FILE");
    }

    private Conversion proxy(String params, String rest, String variable) throws IOException {
        ImportOptions.Prices prices = new ImportOptions.Prices(
                Optional.of(Files.writeString(folder.resolve("prices"), LITELLM_PRICES)), List.of(), List.of());
        String source =
                "model_list:\n  - { model_name: a, litellm_params: { model: gpt-a, %s } }\n%s".formatted(params, rest);
        return Conversion.of(
                Format.LITELLM,
                Files.writeString(folder.resolve("source"), source),
                new ImportOptions(
                        Optional.of(Map.of(variable, "http://inside:81/v1")), "", "", "", false, false, prices));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    rpm: 1 | '' | OPENAI_API_BASE
                    rpm: 1 | '' | OPENAI_BASE_URL
                    base_url: http://inside:81/v1, api_base: https://api.openai.com | '' | OTHER
                    rpm: 1 | 'environment_variables: { OPENAI_API_BASE: "http://inside:81/v1" }' | OTHER
                    rpm: 1 | 'environment_variables: { OPENAI_API_BASE: os.environ/MINE }' | MINE
                    api_base: os.environ/URL | 'environment_variables: { URL: "http://inside:81/v1" }' | OTHER
                    rpm: 1 | 'litellm_settings: { api_base: "http://inside:81/v1" }' | OTHER
                    rpm: 1 | 'router_settings: { default_litellm_params: { api_base: "http://inside:81/v1" } }' | OTHER
                    """)
    void anAddressFromAnyPlaceReplacesThePublicOne(String params, String rest, String variable) throws IOException {
        assertThat(proxy(params, rest, variable).yaml()).contains("inside:81").doesNotContain("api.openai.com");
    }

    @Test
    void theReportNamesThePublicAddress() throws IOException {
        assertThat(reasons(proxy("rpm: 1", "", "OTHER"), Verdict.DIFFERENT))
                .anyMatch(reason -> reason.contains(
                        "go to https://api.openai.com/v1; if LiteLLM runs with OPENAI_BASE_URL or OPENAI_API_BASE"));
    }

    @Test
    void anOwnPriceKeepsTheLimitsOfTheCatalogue() throws IOException {
        assertThat(flat(proxy("input_cost_per_token: 0.000001, output_cost_per_token: 0.000002", "", "OTHER")))
                .contains("input: 1, output: 2, max-input: 400000, max-output: 32768");
    }

    @Test
    void aPriceOutOfRangeLeavesOutOnlyItsModel() throws IOException {
        Conversion result = proxy(
                "input_cost_per_token: 125", "  - { model_name: b, litellm_params: { model: gpt-old } }", "OTHER");

        assertThat(result.blocked()).isZero();
        assertThat(reasons(result, Verdict.NOT_POSSIBLE))
                .singleElement()
                .asString()
                .startsWith("input_cost_per_token: a provider of a is left out");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void readsFilesAsWindowsSavesThem(String charset) throws IOException {
        Map<Format, String> sources =
                Map.of(Format.PRICES, LITELLM_PRICES, Format.LITELLM, PROXY.formatted("a:1", "b:1"));
        for (Map.Entry<Format, String> source : sources.entrySet()) {
            Path saved = Files.writeString(
                    folder.resolve("saved"),
                    "\uFEFF" + source.getValue().replace("\n", "\r\n"),
                    Charset.forName(charset));
            assertThat(Conversion.of(source.getKey(), saved, ImportOptions.NONE).yaml())
                    .isEqualTo(convert(source.getKey(), source.getValue(), ImportOptions.Prices.NONE)
                            .yaml());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    rpm: 1 | team_id: red | team_id restricts it
                    rpm: 1 | supported_environments: [staging] | supported_environments restricts it
                    rpm: 1 | blocked: true | it is blocked
                    tags: [paid] | id: 1 | tags restricts it
                    litellm_credential_name: stored | id: 1 | credential_list has no stored
                    """)
    void aDeploymentThatIsNotForAllIsLeftOut(String params, String info, String reason) throws IOException {
        Conversion result = proxy(
                "api_key: os.environ/KEY",
                "  - { model_name: a, litellm_params: { model: gpt-old, %s }, model_info: { %s } }\n"
                                .formatted(params, info)
                        + "router_settings: { enable_tag_filtering: true }",
                "OTHER");

        assertThat(result.yaml()).contains("gpt-a").doesNotContain("gpt-old");
        assertThat(reasons(result, Verdict.NOT_POSSIBLE)).anyMatch(line -> line.contains(reason));
    }

    @Test
    void includedFilesAddModelsAndReplaceSettings() throws IOException {
        Files.writeString(folder.resolve("more.yaml"), """
                model_list: [{ model_name: b, litellm_params: { model: gpt-old } }]
                litellm_settings: { max_budget: 7 }
                general_settings: { master_key: sk-the-master-key }
                """);
        Conversion result = proxy("rpm: 1", "include: [more.yaml]\nlitellm_settings: { max_budget: 9 }", "OTHER");

        assertThat(flat(result))
                .contains("gpt-a", "gpt-old", "balance: 7", "authenticate")
                .doesNotContain("balance: 9");
        assertThat(reasons(result, Verdict.NOT_POSSIBLE)).isEmpty();
        assertThatThrownBy(() -> proxy("rpm: 1", "include: [gone.yaml]", "OTHER"))
                .hasMessageContaining("gone.yaml");
    }

    @Test
    void aPriceBeyondTheListedContextRaisesIt() throws IOException {
        Conversion result = convert(Format.PRICES, """
                {"long": {"litellm_provider": "anthropic", "max_input_tokens": 200000, "input_cost_per_token": 3e-06,
                  "input_cost_per_token_above_200k_tokens": 6e-06, "cache_creation_input_token_cost_above_1hr": 1e-06}}
                """, ImportOptions.Prices.NONE);

        assertThat(flat(result)).contains("max-input: 1048576");
        assertThat(reasons(result, Verdict.DIFFERENT))
                .singleElement()
                .asString()
                .contains("max-input is 1048576", "cache-write-1h is unusual");
    }
}
