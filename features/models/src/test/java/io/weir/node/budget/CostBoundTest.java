package io.weir.node.budget;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.node.models.ModelApi;
import io.weir.node.models.ModelRequest;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CostBoundTest {
    /** An input token costs at most 2 millionths, an output token 1,000. */
    private static Price price(long maxInput) {
        return new Price(1_000_000, 100_000, 2_000_000, 2_000_000, 1_000_000_000, maxInput, 50, false);
    }

    private static CostBound bound(ModelApi api, String body, Price price) throws ModelRequest.InvalidException {
        return CostBound.of(api, ModelRequest.parse(body.replace('\'', '"').getBytes(StandardCharsets.UTF_8)), price);
    }

    private static String sent(CostBound bound) {
        return new String(bound.request().bytes(), StandardCharsets.UTF_8).replace('"', '\'');
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            CHAT       | { 'model' : 'm' }                                       | 50  | { 'model' : 'm','max_completion_tokens':50 }
            CHAT       | {'max_completion_tokens': null ,'model':'m','n':3}      | 150 | {'max_completion_tokens': 50 ,'model':'m','n':3}
            CHAT       | {'model':'m','max_tokens':9,'max_completion_tokens':7}  | 9   | {'model':'m','max_tokens':9,'max_completion_tokens':7}
            CHAT       | {'user':'é','stream':true,'model':'\\u006d','top_p':1.10} | 50  | {'user':'é','stream':true,'model':'\\u006d','stream_options':{'include_usage':true},'max_completion_tokens':50,'top_p':1.10}
            CHAT       | {'model':'m','stream':true,'stream_options':{'include_usage':false} } | 50 | {'model':'m','max_completion_tokens':50,'stream':true,'stream_options':{'include_usage':true} }
            RESPONSES  | {'model':'m','stream':true}                             | 50  | {'model':'m','max_output_tokens':50,'stream':true}
            MESSAGES   | {'model':'m','max_tokens':8}                            | 8   | {'model':'m','max_tokens':8}
            """)
    void limitsTheOutputAndKeepsAllElse(ModelApi api, String body, long output, String expected) throws Exception {
        CostBound bound = bound(api, body, price(0));

        assertThat(sent(bound)).isEqualTo(expected);
        assertThat(bound.amount())
                .isEqualTo(2L * (body.getBytes(StandardCharsets.UTF_8).length + 128) + 1_000 * output);
        assertThat(bound.unbounded()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            CHAT      | 'messages':[{'role':'user','content':[{'type':'text','text':'a'}]}],'modalities':['text']   |                      |
            CHAT      | 'tools':[{'type':'function','function':{'parameters':{'type':'object'}}}]                  |                      |
            CHAT      | 'messages':[{'role':'user','content':[{'type':'image_url','image_url':{'url':'x'}}]}]      | image_url            |
            CHAT      | 'messages':[{'role':'user','content':[{'type':'text','Type':'input_audio'}]}]              | input_audio          | input_audio
            CHAT      | 'n_predict':-1                                                                             | n_predict            | n_predict
            CHAT      | 'service_tier':'priority'                                                                  | service_tier         | service_tier
            CHAT      | 'modalities':['audio','text']                                                              | modalities           | modalities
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

    @Test
    void olderServersGetMaxTokens() throws Exception {
        assertThat(sent(bound(
                        ModelApi.CHAT,
                        "{'model':'m','max_completion_tokens':7}",
                        new Price(1, 1, 1, 1, 1, 0, 50, true))))
                .isEqualTo("{'model':'m','max_tokens':7,'max_completion_tokens':7}");
    }

    @Test
    void costsAreRoundedUpAndDoNotOverflow() {
        long highest = 999_999_999_999L;

        assertThat(new Price(150_000, 0, 0, 0, 600_000, 0, 1, false).of(new Price.Tokens(3, 0, 0, 0, 1)))
                .isEqualTo(2);
        assertThat(new Price(highest, 0, 0, 0, highest, 0, 1, false)
                        .atMost(ModelApi.CHAT, Long.MAX_VALUE, Long.MAX_VALUE))
                .isEqualTo(2_000 * highest);
    }
}
