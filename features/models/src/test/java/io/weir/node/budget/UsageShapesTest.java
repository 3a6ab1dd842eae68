package io.weir.node.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.models.ModelApi;
import io.weir.node.models.ModelResponse;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.ResponseHeaderLines;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The forms in which providers state their usage, and what they bill for them. The shapes follow the types of the official SDKs of OpenAI
 * and Anthropic, and the API references of the others. The counts are made up.
 */
class UsageShapesTest {
    /** Token by token: input 3 millionths, cached 0.3, written 3.75 or 6, audio 40, image 10; output 15, audio 80, image 40. */
    private static final BudgetPolicy TERMS = Terms.of("""
            free-usage: [harmless_units], prices: { big: { input: 30, output: 150 }, bare: { input: 3, output: 15 },
              m: { input: 3, cached-input: 0.3, output: 15, audio-input: 40, audio-output: 80, image-input: 10, image-output: 40,
                long-context: [{ above: 200000, input: 6, cached-input: 0.6, output: 22.5 }],
                tiers: { priority: { input: 6, cached-input: 0.6, output: 30 } }, factors: { flex: 0.5, fast: 6, us: 1.1 },
                fees: { server_tool_use.web_search_requests: 0.01 } },
              clock: { per-minute: 0.006 } }""");

    /** A tilde ends an event. */
    private static ModelResponse read(String body) {
        ParsedResponse head = new ParsedResponse();
        byte[] bytes = ("HTTP/1.1 200 OK\r\nContent-Type: "
                        + (body.contains("~") ? "text/event-stream" : "application/json") + "\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII);
        head.parse(bytes, bytes.length);
        ModelResponse response = new ModelResponse(ResponseHeaderLines.of(head));
        byte[] data = Terms.json(body.replaceAll("([^~]+)~", "data: $1\n\n"));
        response.recognize(data);
        for (byte next : data) {
            response.take(next);
        }
        response.end();
        return response;
    }

    private static Charge charge(ModelApi api, String model, String body) {
        return Charge.of(
                Usage.read(api, read(body).usage()), model, Objects.requireNonNull(TERMS.priceOf(model)), TERMS);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            OpenAI, cache and reasoning | CHAT | 3420 | {'usage':{'prompt_tokens':1000,'completion_tokens':100,'total_tokens':1100,'prompt_tokens_details':{'cached_tokens':400,'audio_tokens':0},'completion_tokens_details':{'reasoning_tokens':60,'rejected_prediction_tokens':5}},'service_tier':'default'}
            OpenAI, priority | CHAT | 9000 | {'service_tier':'priority','usage':{'prompt_tokens':1000,'completion_tokens':100}}
            OpenAI, flex in a stream | CHAT | 2250 | {'service_tier':'flex','choices':[{'delta':{'content':'a'}}],'usage':null}~{'choices':[],'usage':{'prompt_tokens':1000,'completion_tokens':100}}~[DONE]~
            OpenAI, audio | CHAT | 40400 | {'usage':{'prompt_tokens':1000,'completion_tokens':100,'prompt_tokens_details':{'audio_tokens':900},'completion_tokens_details':{'audio_tokens':40,'text_tokens':60}},'x':[{'usage':{'prompt_tokens':9}}]}
            OpenAI, the last event names the tier | RESPONSES | 9750 | {'type':'response.created','response':{'service_tier':'auto','usage':null}}~{'type':'response.completed','response':{'service_tier':'priority','usage':{'input_tokens':1000,'output_tokens':100,'input_tokens_details':{'cache_write_tokens':500}}}}~
            at the threshold | RESPONSES | 601500 | {'usage':{'input_tokens':200000,'output_tokens':100}}
            long, with the cache | RESPONSES | 662256 | {'usage':{'input_tokens':200001,'output_tokens':100,'input_tokens_details':{'cached_tokens':100000}}}
            long, in a tier | RESPONSES | 3604500 | {'service_tier':'priority','usage':{'input_tokens':300000,'output_tokens':100}}
            OpenAI, image | IMAGE_EDIT | 41150 | {'data':[{'b64_json':'QQ=='}],'usage':{'input_tokens':150,'output_tokens':1000,'total_tokens':1150,'input_tokens_details':{'text_tokens':50,'image_tokens':100}}}
            OpenAI, transcription | TRANSCRIPTION | 4330 | {'text':'a','usage':{'type':'tokens','input_tokens':110,'output_tokens':20,'total_tokens':130,'input_token_details':{'text_tokens':10,'audio_tokens':100}}}
            OpenAI, speech | SPEECH | 8030 | {'type':'speech.audio.delta','audio':'QQ=='}~{'type':'speech.audio.done','usage':{'input_tokens':10,'output_tokens':100,'total_tokens':110}}~
            Anthropic, both caches | MESSAGES | 3795 | {'usage':{'input_tokens':100,'output_tokens':100,'cache_read_input_tokens':1400,'cache_creation_input_tokens':300,'cache_creation':{'ephemeral_5m_input_tokens':100,'ephemeral_1h_input_tokens':200},'service_tier':'standard','inference_geo':'not_available','output_tokens_details':{'thinking_tokens':50}}}
            Anthropic, fast in the US | MESSAGES | 29700 | {'type':'message_start','message':{'usage':{'input_tokens':1000,'output_tokens':1,'speed':'fast','inference_geo':'us'}}}~{'type':'message_delta','usage':{'input_tokens':null,'output_tokens':100}}~
            Anthropic, searches | MESSAGES | 24500 | {'usage':{'input_tokens':1000,'output_tokens':100,'server_tool_use':{'web_search_requests':2,'web_fetch_requests':3}}}
            Anthropic, compaction | MESSAGES | 352500 | {'usage':{'input_tokens':2000,'output_tokens':100,'iterations':[{'type':'compaction','input_tokens':100000,'output_tokens':3000},{'type':'message','model':'m-20260101','input_tokens':2000,'output_tokens':100}]}}
            Anthropic, only compaction is listed | MESSAGES | 352500 | {'type':'message_start','message':{'usage':{'input_tokens':2000}}}~{'usage':{'output_tokens':100,'iterations':[{'type':'compaction','input_tokens':100000,'output_tokens':3000}]}}~
            Anthropic, no step is long | MESSAGES | 900000 | {'usage':{'input_tokens':300000,'output_tokens':0,'iterations':[{'type':'message','input_tokens':150000},{'type':'message','input_tokens':150000}]}}
            Anthropic, advisor | MESSAGES | 49500 | {'usage':{'input_tokens':1000,'output_tokens':100,'iterations':[{'type':'message','input_tokens':1000,'output_tokens':100},{'type':'advisor_message','model':'big','input_tokens':1000,'output_tokens':100}]}}
            Anthropic, fallback | MESSAGES | 48150 | {'usage':{'input_tokens':1000,'output_tokens':100,'iterations':[{'type':'message','model':'m','input_tokens':1000,'output_tokens':10},{'type':'fallback_message','model':'big-20260101','input_tokens':1000,'output_tokens':100}]}}
            Moonshot, the end corrects the start | MESSAGES | 34200 | {'type':'message_start','message':{'usage':{'input_tokens':100000}}}~{'usage':{'input_tokens':1000,'cache_read_input_tokens':99000,'prompt_tokens':100000,'output_tokens':100}}~
            all input is cached at the end | MESSAGES | 1800 | {'type':'message_start','message':{'usage':{'input_tokens':1000}}}~{'usage':{'input_tokens':0,'cache_read_input_tokens':1000,'output_tokens':100}}~
            zeros at the end | MESSAGES | 4500 | {'type':'message_start','message':{'usage':{'input_tokens':1000}}}~{'usage':{'input_tokens':0,'output_tokens':100}}~
            DeepSeek | CHAT | 3420 | {'usage':{'prompt_tokens':1000,'completion_tokens':100,'prompt_cache_hit_tokens':400,'prompt_cache_miss_tokens':600}}
            Moonshot and Together | CHAT | 3420 | {'usage':{'prompt_tokens':1000,'completion_tokens':100,'total_tokens':1100,'cached_tokens':400}}
            Mistral | CHAT | 3420 | {'usage':{'prompt_tokens':1000,'completion_tokens':100,'num_cached_tokens':400}}
            Qwen | CHAT | 4800 | {'usage':{'prompt_tokens':1000,'completion_tokens':100,'prompt_tokens_details':{'cache_creation_input_tokens':400,'cache_type':'ephemeral'}}}
            LiteLLM, in two places | CHAT | 3420 | {'usage':{'prompt_tokens':1000,'completion_tokens':100,'total_tokens':1100,'prompt_tokens_details':{'cached_tokens':400},'cache_read_input_tokens':400}}
            the cache is beside the prompt | CHAT | 4620 | {'usage':{'prompt_tokens':1000,'completion_tokens':100,'total_tokens':1500,'cache_read_input_tokens':400}}
            xAI, reasoning beside the output | CHAT | 9420 | {'usage':{'prompt_tokens':1000,'completion_tokens':100,'total_tokens':1500,'prompt_tokens_details':{'cached_tokens':400},'completion_tokens_details':{'reasoning_tokens':400},'num_sources_used':0,'cost_in_usd_ticks':7}}
            Voyage, only the total | EMBEDDINGS | 2700 | {'usage':{'total_tokens':900}}
            Groq | CHAT | 4500 | {'usage':{'queue_time':0.03,'prompt_tokens':1000,'prompt_time':0.1,'completion_tokens':100,'total_time':1},'service_tier':'on_demand'}
            OpenRouter | CHAT | 4500 | {'usage':{'prompt_tokens':1000,'completion_tokens':100,'cost':0.0045,'is_byok':false,'cost_details':{'upstream_inference_cost':1}}}
            Gemini | GEMINI | 8020 | {'usageMetadata':{'promptTokenCount':1000,'cachedContentTokenCount':400,'candidatesTokenCount':100,'thoughtsTokenCount':60,'totalTokenCount':1160,'promptTokensDetails':[{'modality':'AUDIO','tokenCount':100}],'trafficType':'ON_DEMAND'}}
            Gemini, a stream as an array | GEMINI_STREAM | 4500 | [{'usageMetadata':{'promptTokenCount':1000}},{'usageMetadata':{'promptTokenCount':1000,'candidatesTokenCount':100}}]
            marked as free, and rounded up | CHAT | 1 | {'usage':{'prompt_tokens':1,'cached_tokens':1,'harmless_units':4,'new_tokens':0}}
            """)
    void chargesWhatTheProviderBills(String shape, ModelApi api, long cost, String body) {
        Charge charge = charge(api, "m", body);

        assertThat(charge.amount()).as(shape).isEqualTo(cost);
        assertThat(charge.gaps()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'text':'a','usage':{'type':'duration','seconds':90}}",
                "{'duration':'90.0'}",
                "{'duration':90.0,'segments':[{'end':3}]}"
            })
    void chargesTheTimeOfATranscription(String body) {
        Charge charge = charge(ModelApi.TRANSCRIPTION, "clock", body);

        assertThat(charge.amount()).isEqualTo(9000);
        assertThat(charge.gaps()).isEmpty();
        assertThat(charge(ModelApi.TRANSCRIPTION, "bare", body).gaps())
                .contains("seconds have no price; set per-minute");
    }

    @Test
    void secondsNeedNoPriceIfTheTokensHaveOne() {
        String body = "{'usage':{'seconds':90,'input_tokens':10,'output_tokens':1}}";

        assertThat(charge(ModelApi.TRANSCRIPTION, "m", body).gaps()).isEmpty();
    }

    @Test
    void aChargeCountsInputAndOutputApart() {
        String body = "{'usage':{'prompt_tokens':1000,'completion_tokens':100,'cached_tokens':400}}";

        assertThat(charge(ModelApi.CHAT, "m", body).byModel().get("m"))
                .extracting(Charge.Line::inputTokens, Charge.Line::cachedTokens, Charge.Line::outputTokens)
                .containsExactly(1000L, 400L, 100L);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'video_seconds':2.5                                                     | unknown field video_seconds
            'server_tool_use':{'web_search_requests':1}                             | unknown field server_tool_use.web_search_requests
            'extra':[{'units':'3'}]                                                 | unknown field extra.units
            'iterations':[{'type':'message','input_tokens':1,'new_tokens':1}]       | unknown field new_tokens
            'iterations':[{'type':'advisor_message','model':'x','input_tokens':1}]  | the model x, which has no price
            'service_tier':'priority'                                               | service_tier "priority" has no price
            'speed':'fast'                                                          | speed "fast" has no price
            'prompt_tokens_details':{'audio_tokens':1}                              | set audio-input
            """)
    void namesWhatItDoesNotUnderstand(String member, String gap) {
        Charge charge = charge(ModelApi.CHAT, "bare", "{'usage':{'prompt_tokens':1," + member + "}}");

        assertThat(charge.gaps()).singleElement().asString().contains(gap);
        assertThat(charge.atLeast(500).amount()).isEqualTo(500);
        assertThat(charge.atLeast(1).amount()).isEqualTo(charge.amount()).isGreaterThan(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            true  | {'type':'error','error':{'type':'overloaded_error'}}~
            true  | {'type':'message_start','message':{'usage':{'input_tokens':9}}}~{'type':'ping'}~{'type':'error','error':{}}~
            true  | {'type':'response.created','response':{'error':null}}~{'type':'error','code':'server_error','message':'a'}~
            true  | {'type':'response.in_progress'}~{'type':'response.failed','response':{'error':{'code':'server_error'}}}~
            true  | {'choices':[]}~{'choices':[{'delta':{'role':'assistant','content':''}}]}~{'error':{'code':502}}~
            true  | {'error':{'code':502,'message':'the provider has failed'}}
            true  | {'choices':[{'delta':{'tool_calls':[]},'finish_reason':''}]}~{'error':'busy'}~
            true  | {'type':'response.failed','response':{'error':null}}~
            false | {'choices':[{'message':{'content':'a'}}],'error':{'message':'','code':null}}
            false | {'choices':[{'delta':{'content':'a'}}],'error':''}~
            false | {'data':[],'error':{'code':0}}
            true  | {'choices':[{'index':0,'content_filter_results':{}}]}~{'error':'busy'}~
            true  | {'choices':null}~{'error':'busy'}~
            true  | {'object':'error','type':'InternalServerError','code':500}~
            false | {'choices':[{'message':{'content':'a'}}]}~{'error':'busy'}~
            true  | null~{'error':'busy'}~
            false | {'choices':[{'delta':{'content':'a'}}]}~{'error':{'code':502}}~
            false | {'type':'content_block_start'}~{'type':'error','error':{}}~
            false | {'candidates':[]}~{'error':{}}~
            false | {'choices':[{'message':{'content':'{\\'error\\':{}}'}}],'error':null}
            """)
    void findsAnErrorBeforeAnyOutput(boolean failed, String body) {
        assertThat(read(body).failure() != null).isEqualTo(failed);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            false | {'type':'response.created','response':{'usage':{'output_tokens':0}}}~{'type':'response.output_text.delta'}~
            true  | {'type':'response.created','response':{'usage':{}}}~{'type':'response.completed','response':{'usage':{'output_tokens':5}}}~
            false | {'choices':[{'text':'a'}],'usage':{'completion_tokens':1}}~{'choices':[{'text':'b'}]}~[DONE]~
            true  | {'choices':[{'text':'a'}],'usage':{'completion_tokens':1}}~{'choices':[{'text':'b'}],'usage':{'completion_tokens':2}}~
            true  | {'choices':[{'text':'a'}],'usage':{'completion_tokens':1}}~{'choices':[{'finish_reason':'stop'}]}~[DONE]~
            false | {'type':'message_start','message':{'usage':{'output_tokens':1}}}~{'type':'content_block_delta'}~{'usage':{'output_tokens':0}}~
            true  | {'type':'message_start','message':{'usage':{'output_tokens':1}}}~{'type':'content_block_delta'}~{'usage':{'output_tokens':1}}~
            true  | {'type':'message_start','message':{'usage':{'output_tokens':1}}}~{'usage':{'output_tokens':0}}~
            """)
    void aCountFromTheStartDoesNotCoverLaterOutput(boolean known, String body) {
        ModelResponse response = read(body);

        assertThat(response.hasFinalUsage() && Usage.statesOutput(ModelApi.CHAT, response.usage()))
                .isEqualTo(known);
    }

    @Test
    void anErrorInGeminisArrayLeavesTheUsageUnknown() {
        ModelResponse response = read("[{'usageMetadata':{'promptTokenCount':9}},{'error':{'code':503}}]");

        assertThat(response.hasFinalUsage()).isFalse();
        assertThat(response.failure()).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "a-2026-03-17, 1",
        "a-20260317, 1",
        "a@20260317, 1",
        "a-2024-05-13, 2",
        "a-mini-2026-03-17, 3",
        "a-0613, 3"
    })
    void aDatedNameFindsItsPrice(String model, long input) {
        BudgetPolicy terms = Terms.of(
                "prices: { a: { input: 1, output: 0 }, a-2024-05-13: { input: 2, output: 0 }, 'a*': { input: 3, output: 0 } }");

        assertThat(Objects.requireNonNull(terms.priceOf(model))
                        .standard()
                        .rate(TokenKind.INPUT, 0)
                        .longValue())
                .isEqualTo(input);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "CHAT | {\"prompt_tokens\":5} | false",
                "CHAT | {\"prompt_tokens\":5,\"completion_tokens\":null} | false",
                "CHAT | {\"prompt_tokens\":5,\"completion_tokens\":-1} | false",
                "CHAT | {\"prompt_tokens\":5,\"completion_tokens\":0} | true",
                "EMBEDDINGS | {\"prompt_tokens\":5} | true"
            })
    void aMissingCountOfTheOutputIsNotZero(ModelApi api, String usage, boolean known) throws IOException {
        assertThat(Usage.statesOutput(api, DataFormat.JSON.mapper().readTree(usage)))
                .isEqualTo(known);
    }
}
