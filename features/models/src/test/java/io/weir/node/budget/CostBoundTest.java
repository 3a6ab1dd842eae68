package io.weir.node.budget;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.node.models.ModelApi;
import io.weir.node.models.ModelRequest;
import io.weir.node.testkit.Allocations;
import io.weir.protocol.json.DataFormat;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

class CostBoundTest {
    /** An input token costs at most 2 millionths, an output token 1,000. */
    private static Price price(long maxInput) {
        return Terms.price(
                "input: 1, cached-input: 0.1, cache-write: 2, cache-write-1h: 2, output: 1000, max-output: 50"
                        + (maxInput == 0 ? "" : ", max-input: " + maxInput));
    }

    private static CostBound bound(ModelApi api, String body, Price price) throws Exception {
        return CostBound.of(Terms.request(api, body), price);
    }

    private static String sent(CostBound bound) {
        return new String(bound.request().bytes(), StandardCharsets.UTF_8).replace('"', '\'');
    }

    @Test
    void boundingAndChargingARequestAllocatesLittle() throws Exception {
        BudgetPolicy terms = Terms.of("prices: { m: { input: 2.50, output: 10 } }");
        Price price = Objects.requireNonNull(terms.priceOf("m"));
        ModelRequest request = Terms.request(
                ModelApi.CHAT, "{'model':'m','max_tokens':200,'messages':[{'role':'user','content':'a'}]}");
        JsonNode usage = DataFormat.JSON.mapper().readTree(Terms.json("{'prompt_tokens':500,'completion_tokens':200}"));

        long bytes = Allocations.leastOf(() -> {
            try {
                assertThat(CostBound.of(request, price).amount()).isPositive();
            } catch (ModelRequest.InvalidException | CostBound.NoPriceException e) {
                throw new AssertionError(e);
            }
            assertThat(Charge.of(Usage.read(ModelApi.CHAT, usage), "m", price, terms)
                            .amount())
                    .isEqualTo(3_250);
        });

        assertThat(bytes).isLessThan(6_000);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            CHAT       | { 'model' : 'm' }                                       | 50  | { 'model' : 'm','max_completion_tokens':50 }
            CHAT       | {'max_completion_tokens': null ,'model':'m','n':3}      | 150 | {'max_completion_tokens': 50 ,'model':'m','n':3}
            CHAT       | {'model':'m','max_tokens':9,'max_completion_tokens':7}  | 9   | {'model':'m','max_tokens':9,'max_completion_tokens':7}
            CHAT       | {'user':'é','stream':true,'model':'\\u006d','top_p':1.10} | 50  | {'user':'é','stream':true,'model':'\\u006d','stream_options':{'include_usage':true},'max_completion_tokens':50,'top_p':1.10}
            CHAT       | {'model':'m','stream':true,'stream_options':{'a':false,'Include_Usage':false}} | 50 | {'model':'m','max_completion_tokens':50,'stream':true,'stream_options':{'a':false,'include_usage':true}}
            CHAT       | {'model':'m','stream':true,'stream_options':{'include_usage':false} } | 50 | {'model':'m','max_completion_tokens':50,'stream':true,'stream_options':{'include_usage':true} }
            RESPONSES  | {'model':'m','stream':true}                             | 50  | {'model':'m','max_output_tokens':50,'stream':true}
            MESSAGES   | {'model':'m','max_tokens':8}                            | 8   | {'model':'m','max_tokens':8}
            MESSAGES   | {'model':'m','max_tokens':0}                            | 0   | {'model':'m','max_tokens':0}
            COMPACTION | {'model':'m','input':'a'}                               | 50  | {'model':'m','input':'a'}
            GEMINI     | {'contents':[{'parts':[{'text':'a'}]}]}                 | 50  | {'contents':[{'parts':[{'text':'a'}]}],'generationConfig':{'maxOutputTokens':50}}
            """)
    void limitsTheOutputAndKeepsAllElse(ModelApi api, String body, long output, String expected) throws Exception {
        CostBound bound = bound(api, body, price(0));

        assertThat(sent(bound)).isEqualTo(expected);
        assertThat(bound.amount())
                .isEqualTo(2L * (body.getBytes(StandardCharsets.UTF_8).length + 128) + 1_000 * output);
        assertThat(bound.unbounded()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            CHAT      | 'messages':[{'role':'user','content':[{'type':'text','text':'a'}]}],'modalities':['text']   |                      |
            CHAT      | 'tools':[{'type':'function','function':{'parameters':{'type':'object'}}}]                  |                      |
            CHAT      | 'messages':[{'role':'user','content':[{'type':'image_url','image_url':{'url':'x'}}]}]      | image_url            |
            CHAT      | 'messages':[{'role':'user','content':[{'type':'text','Type':'input_audio'}]}]              | input_audio          | input_audio
            CHAT      | 'messages':[{'images':[],'role':'assistant'}] | |
            CHAT      | 'messages':[{'images':[{'a':[]},'b'],'role':'user'}] | images |
            CHAT      | 'n_predict':-1                                                                             | n_predict            | n_predict
            CHAT      | 'service_tier':'priority'                                                                  | service_tier         | service_tier
            CHAT      | 'modalities':['audio','text']                                                              | modalities           | modalities
            COMPLETIONS | 'prompt':'a'                                                                             |                      |
            COMPLETIONS | 'prompt':['a','b']                                                                       | prompt               | prompt
            RESPONSES | 'prompt':'a'                                                                               | prompt               | prompt
            RESPONSES | 'previous_response_id':'r'                                                                 | previous_response_id |
            RESPONSES | 'input':[{'id':'msg_1'}]                                                                   | item_reference       |
            RESPONSES | 'tools':[{'type':'web_search'}],'background':false                                         | web_search           | web_search
            RESPONSES | 'tools':[{'type':'apply_patch'},{'type':'namespace','tools':[{'type':'mcp'}]}]             | mcp                  | mcp
            MESSAGES  | 'thread':{'type':'create'},'tools':[{'type':'bash_20250124','name':'bash'}]                |                      |
            MESSAGES  | 'thread':{'type':'continue','previous_message_id':'m'}                                     | thread               |
            MESSAGES  | 'context_management':{'edits':[{'type':'clear_thinking_20251015'},{'type':'compact_1'}]}   | compact_1            | compact_1
            RESPONSES | 'max_tokens':1                                                                             | max_tokens           | max_tokens
            MESSAGES  | 'tools':[{'name':'t','input_schema':{'type':'object'}}]                                    |                      |
            MESSAGES  | 'messages':[{'role':'user','content':[{'type':'tool_result','content':[{'type':'image'}]}]}] | image              |
            MESSAGES  | 'messages':[{'role':'user','content':[{'type':'tool_reference'},{'type':'compaction'}]}]   |                      |
            CHAT      | 'moderation':{'model':'omni-moderation-latest'}                                            |                      |
            MESSAGES  | 'diagnostics':{'previous_message_id':'m'}                                                  |                      |
            MESSAGES  | 'messages':[{'role':'user','content':[{'type':'mid_conv_system','content':[{'type':'text'},{'type':'tool_removal'}]}]}] | |
            MESSAGES  | 'messages':[{'role':'system','content':[{'type':'tool_addition','tool':{'type':'tool_reference'}}]}] |          |
            MESSAGES  | 'messages':[{'role':'system','content':[{'type':'tool_addition','tool':{'type':'tool_definition'}}]}] | tool_definition | tool_definition
            RESPONSES | 'input':[{'type':'compaction','encrypted_content':'x'}]                                    | compaction           |
            RESPONSES | 'tools':[{'type':'shell','environment':{'type':'local'}}],'input':[{'type':'shell_call_output','output':[{'stdout':''}]}] | |
            RESPONSES | 'tools':[{'type':'shell','environment':{'type':'container_auto'}}]                         | container_auto       | container_auto
            RESPONSES | 'reasoning':{'effort':'high','mode':'standard'},'service_tier':'flex'                      |                      |
            RESPONSES | 'reasoning':{'mode':'pro'}                                                                 | reasoning.mode       | reasoning.mode
            GEMINI    | 'contents':{'parts':[{'functionResponse':{'parts':[{'fileData':{}}]}}]}                    | fileData             |
            GEMINI    | 'contents':[],'tools':[{'functionDeclarations':[]},{'googleSearch':{}}]                    | googleSearch         | googleSearch
            GEMINI    | 'contents':[],'generation_config':{'response_modalities':['TEXT','IMAGE']}                 | responseModalities   | responseModalities
            """)
    void namesWhatHasNoBound(ModelApi api, String fields, @Nullable String always, @Nullable String withContext)
            throws Exception {
        String body = "{'model':'m'," + fields + "}";

        assertThat(bound(api, body, price(0)).unbounded())
                .containsExactlyElementsOf(Stream.ofNullable(always).toList());
        CostBound inContext = bound(api, body, price(100_000));
        assertThat(inContext.unbounded())
                .containsExactlyElementsOf(Stream.ofNullable(withContext).toList());
        assertThat(inContext.amount() == 250_000).isEqualTo(always != null && withContext == null);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[]",
                "{}",
                "{'model':1}",
                "{'model':'a b'}",
                "{'model':'m'}{}",
                "{'model':'m','model':'n'}",
                "{'model':'m','MODEL':'n'}",
                "{'model':'m','MAX_TOKENS':null}",
                "{'model':'m','max_tokenſ':null}",
                "{'model':'m','max_tokens':-1}",
                "{'model':'m','max_tokens':'9'}",
                "{'model':'m','n':1e3}",
                "{'model':'m','messages':[["
            })
    void rejectsWhatABackendCouldReadInAnotherWay(String body) {
        assertThatThrownBy(() -> bound(ModelApi.CHAT, body, price(0)))
                .isInstanceOf(ModelRequest.InvalidException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'model':'m','max_completion_tokens':7}",
                "{ 'max_completion_tokens' : 7 , 'model':'m'}",
                "{'model':'m' ,'max_completion_tokens':7,'max_tokens':null}"
            })
    void olderServersGetOnlyMaxTokens(String body) throws Exception {
        Price price = Terms.price("input: 1, output: 1, output-field: max_tokens");

        assertThat(sent(bound(ModelApi.CHAT, body, price))).isEqualToIgnoringWhitespace("{'model':'m','max_tokens':7}");
    }

    /** The body has 100 bytes, so that the input is 228 tokens, and the output 10. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'user':''                  |                                                              | 328
            'user':''                  | long-context: [{ above: 227, input: 2, cache-write: 2, output: 20 }] | 656
            'user':''                  | long-context: [{ above: 228, input: 2, output: 20 }]         | 328
            'user':''                  | factors: { priority: 2, fast: 6 }                            | 656
            'service_tier':'default'   | factors: { priority: 2, fast: 6 }                            | 328
            'service_tier':'flex'      | factors: { flex: 0.5 }                                       | 328
            'service_tier':'priority'  | tiers: { priority: { input: 3, cache-write: 3, output: 30 } } | 984
            'speed':'fast'             | factors: { fast: 6, us: 1.5 }                                | 2952
            'inference_geo':'global'   | factors: { fast: 6, us: 1.5 }                                | 328
            'modalities':['audio']     | audio-output: 80, per-request: 0.001                         | 2028
            'audio':{}                 | audio-output: 80                                             | 1028
            'user':''                  | audio-input: 5, audio-output: 80                             | 328
            'messages':[{'role':'user','content':[{'type':'input_audio'}]}] | audio-input: 5          | 1240
            'tools':[{'type':'function'}] |                                                           | 1352
            'tools':[{'type':'shell'}] |                                                              | 3400
            'service_tier':'priority'  | tiers: { priority: { input: 3, cache-write: 3, output: 30 } }, long-context: [{ above: 227, input: 2, cache-write: 2, output: 20 }] | 1968
            """)
    void reservesForTheDearestPriceThatCanApply(String field, @Nullable String more, long amount) throws Exception {
        String body = "%-100s".formatted("{'model':'m','max_tokens':10," + field + "}");

        CostBound bound = bound(
                ModelApi.CHAT,
                body,
                Terms.price("input: 1, cache-write: 1, output: 10" + (more == null ? "" : ", " + more)));

        assertThat(bound.amount()).isEqualTo(amount);
        assertThat(bound.unbounded()).isEmpty();
    }

    @Test
    void theContextOfAPatternDoesNotLowerAReservation() throws Exception {
        BudgetPolicy terms = Terms.of(
                "prices: { a: { input: 1, cache-write: 1, output: 0, max-input: 10 }, 'b*': { input: 1, cache-write: 1, output: 0, max-input: 10 } }");

        assertThat(bound(ModelApi.CHAT, "{'model':'a'}", Objects.requireNonNull(terms.priceOf("a")))
                        .amount())
                .isEqualTo(10);
        assertThat(bound(ModelApi.CHAT, "{'model':'b'}", Objects.requireNonNull(terms.priceOf("b")))
                        .amount())
                .isEqualTo(141);
    }

    @Test
    void aFreeModelGetsNoLimit() throws Exception {
        assertThat(sent(bound(
                        ModelApi.CHAT, "{'model':'m'}", Terms.price("input: 0, output: 0, output-field: max_tokens"))))
                .isEqualTo("{'model':'m'}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            IMAGE         | 'n':2,'quality':'hd'  | per-image: { 'hd/*': 0.12, '*': 0.04 }       | 240000 | true
            IMAGE         | 'n':1                 | per-image: { '*': 0.25 }, input: 5, output: 40 | 250095 | false
            IMAGE         | 'n':1                 | per-image: { '*': 0.25 }, input: 5, output: 40, max-input: 1000 | 250095 | false
            IMAGE_EDIT    | 'n':1                 | per-image: { '*': 0.25 }, input: 5, output: 40, max-input: 1000 | 255000 | false
            IMAGE_EDIT    | 'n':1                 | per-image: { '*': 0.25 }, input: 5, output: 40 | 250095 | false
            SPEECH        | 'input':'a😀c'        | per-million-characters: 15                   | 45     | true
            TRANSCRIPTION | 'n':1                 | per-minute: 0.006                            | 100    | false
            MODERATION    | 'input':'a'           | per-request: 0                               | 0      | true
            """)
    void mediaHaveTheirOwnPrices(ModelApi api, String field, String price, long amount, boolean fixed)
            throws Exception {
        String body = "{'model':'m'," + field + "}";

        assertThat(bound(api, body, Terms.price(price)))
                .extracting(CostBound::amount, CostBound::isFixed)
                .containsExactly(amount, fixed);
        assertThatThrownBy(() -> bound(api, body, price(0)))
                .isInstanceOf(CostBound.NoPriceException.class)
                .hasMessageContaining(price.substring(0, price.indexOf(':')));
    }

    private static ModelRequest form(String body) throws ModelRequest.InvalidException {
        String text = body.replace("~", "\r\n").replace("@", "Content-Disposition: form-data; name=");
        return ModelRequest.parse(ModelApi.TRANSCRIPTION, "/", "multipart/form-data; boundary=b", Terms.json(text));
    }

    @Test
    void aFormHasItsModelInAField() throws Exception {
        String body = "--b~@'file'; filename='a.mp3'~Content-Type: audio/mpeg~~model~--b~@model~~%s~--b--~";

        assertThat(form(body.formatted("m")).withModel("other").bytes())
                .isEqualTo(form(body.formatted("other")).bytes());
    }

    @ParameterizedTest
    @ValueSource(strings = {"'a \\'b\\'.mp3'", "a+b.mp3; filename*=utf-8%27%27a+b!.mp3"})
    void aFileMayHaveAnyValidName(String name) throws Exception {
        assertThat(form("--b~@file; filename=" + name + "~~a~--b~@model~~m~--b--")
                        .model())
                .isEqualTo("m");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--b~@'model'~~m~--b~@'a'; filename='\\'; name=model; x=\\''~~dear~--b--",
                "--b~@'model'~~m~--b~@'model'~~dear~--b--",
                "--b~@'model'~~m~--b~@'MODEL'~~dear~--b--",
                "--b~@'model'; filename='a'~~m~--b--",
                "--b~@'model'~Content-Transfer-Encoding: base64~~bQ==~--b--",
                "--b~@'model'~~m~--b~@'a'; name='model'~~dear~--b--",
                "--b~@'model'~~m~--b~@'a'~~x\n--b~@'n'~~9~--b--",
                "--b~@'model'~~m~--b--~--b~@'n'~~9~--b--",
                "--b~@'model'~~m"
            })
    void rejectsAFormThatABackendCouldReadInAnotherWay(String body) {
        assertThatThrownBy(() -> form(body)).isInstanceOf(ModelRequest.InvalidException.class);
    }

    @Test
    void theHighestPricesDoNotOverflow() throws Exception {
        Price highest = Terms.price("input: 999999, output: 999999, factors: { priority: 999999999999 }");

        assertThat(bound(ModelApi.CHAT, "{'model':'m','max_tokens':99999999,'n':99999999}", highest)
                        .amount())
                .isEqualTo(100_000_000_000_000_000L);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            GEMINI | 'contents':[]                                                  | 30
            GEMINI | 'contents':[],'generationConfig':{'responseModalities':[]}     | 30
            GEMINI | 'contents':[],'generationConfig':{'responseModalities':['TEXT']} | 2
            GEMINI | 'contents':[],'generationConfig':{'responseModalities':[null,'TEXT']} | 2
            CHAT   | 'model':'m'                                                    | 30
            CHAT   | 'model':'m','modalities':['text']                              | 2
            """)
    void reservesTheDearestOutputThatTheRequestDoesNotRuleOut(ModelApi api, String fields, long rate) throws Exception {
        Price price = Terms.price("input: 0, output: 2, image-output: 30, max-output: 1000");
        assertThat(bound(api, "{" + fields + "}", price).amount()).isEqualTo(1_000 * rate);
    }

    @ParameterizedTest
    @CsvSource({
        "CHAT, service_tier, fast, priority",
        "CHAT, service_tier, priority, fast",
        "GEMINI, serviceTier, PRIORITY, priority"
    })
    void aTierHasItsPriceUnderEachOfItsNames(ModelApi api, String field, String asked, String priced) throws Exception {
        Price price = Terms.price("input: 0, output: 2, max-output: 1000, factors: { " + priced + ": 3 }");
        String start = api.isGemini() ? "'contents':[]" : "'model':'m'";
        CostBound bound = bound(api, "{" + start + ",'" + field + "':'" + asked + "'}", price);
        assertThat(bound.unbounded()).isEmpty();
        assertThat(bound.amount()).isEqualTo(6_000);

        Usage usage =
                Usage.read(api, DataFormat.JSON.mapper().createObjectNode().put(field, "priority"));
        assertThat(usage.inWordsOf(price, api).tiers()).containsValue(priced);
    }

    @ParameterizedTest
    @CsvSource({"'', 80", "TEXT, 2"})
    void geminiMaySpeakUnlessTheRequestIsForTextAlone(String modality, long rate) throws Exception {
        String config = modality.isEmpty() ? "" : "'responseModalities':['" + modality + "']";
        Price price = Terms.price("input: 0, output: 2, audio-output: 80, max-output: 1000");

        assertThat(bound(ModelApi.GEMINI, "{'contents':[],'generationConfig':{" + config + "}}", price)
                        .amount())
                .isEqualTo(1_000 * rate);
    }

    @ParameterizedTest
    @CsvSource({"1, true", "99999999, true", "0, false", "100000000, false", "1.5, false"})
    void geminisLimitOfTheOutputIsAPositiveWholeNumber(String limit, boolean valid) throws Exception {
        String body = "{'contents':[],'generationConfig':{'maxOutputTokens':" + limit + "}}";
        Price price = Terms.price("input: 0, output: 1");

        if (valid) {
            assertThat(bound(ModelApi.GEMINI, body, price).amount()).isEqualTo(Long.parseLong(limit));
        } else {
            assertThatThrownBy(() -> bound(ModelApi.GEMINI, body, price)).hasMessageContaining("from 1 to 99999999");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "image_url, max-input in",
        "service_tier, tiers or factors in",
        "audio, audio-output in",
        "input_audio, audio-input in",
        "web_search, '\"web_search\" in allow-unbounded'"
    })
    void theRemedyNamesThePriceThatGivesABound(String feature, String start) {
        assertThat(CostBound.remedy(feature)).startsWith(start);
    }
}
