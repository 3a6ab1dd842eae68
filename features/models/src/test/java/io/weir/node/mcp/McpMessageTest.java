package io.weir.node.mcp;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.state.McpCall;
import io.weir.protocol.http.Problem;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class McpMessageTest {
    private static McpMessage read(String members) {
        return McpMessage.read(
                ("{'jsonrpc':'2.0'," + members + "}").replace('\'', '"').getBytes(UTF_8));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'id':1,'method':'tools/call','params':{'arguments':{'name':'x','Name':[]},'name':'a'} | tools/call | a  | true
            'params':{'n\\u0061me':'\\u0061'},'method':'tools\\/call','id':'x'                    | tools/call | a  | true
            'method':'tools/call','params':{'name':'a'}                                           | tools/call | a  | false
            'id':1,'method':'prompts/get','params':{'name':'a'}                                   | prompts/get| `` | true
            'method':'notifications/initialized'                                                  | notifications/initialized | `` | false
            'id':1,'result':{'method':'tools/call'}                                               | ``         | `` | false
            'id':null,'error':{'code':1}                                                          | ``         | `` | false
            """)
    void readsMethodAndTool(String members, String method, String tool, boolean expectsResponse) {
        McpMessage message = read(members);
        assertThat(message.problem()).isNull();
        assertThat(message.call()).isEqualTo(new McpCall(method, tool));
        assertThat(message.id() != null).isEqualTo(expectsResponse);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'method':'ping','method':'tools/call'                           | twice
            'method':'tools/call','params':{'name':'a','n\\u0061me':'b'}    | twice
            'method':'ping'}{'method':'tools/call'                          | Line 1
            'method':'ping','Method':'tools/call'                           | only the members
            'method':'ping','param\\u017f':{}                               | only the members
            'method':'tools/call','params':{'name':'a','NAME':'b'}          | differ only in case
            'method':'tools/call','params':{'name':'a','na_me':'b'}         | differ only in case
            'method':'tools/call','params':{'name\\u0000':'b','name':'a'}   | differ only in case
            'method':'Tools/Call','params':{'name':'a'}                     | must be spelled
            'method':'tools/call ','params':{'name':'a'}                    | method must be
            'method':['tools/call']                                         | method must be
            'method':'tools/call','params':{'name':['a']}                   | params.name must be
            'method':'tools/call','params':{'name':1}                       | params.name must be
            'method':'tools/call','params':{'name':''}                      | params.name must be
            'method':'tools/call','params':{'name':'a\\u0000b'}             | params.name must be
            'method':'tools/call','params':{'name':'a\\ud800'}              | params.name must be
            'method':'tools/call','params':['a']                            | params.name must be
            'method':'tools/call','result':{}                               | exactly one
            'id':1                                                          | exactly one
            'id':{},'method':'ping'                                         | id must be
            """)
    void rejectsWhatServersCouldReadDifferently(String members, String detail) {
        assertThat(read(members).problem())
                .isNotNull()
                .extracting(Problem::detail)
                .asString()
                .contains(detail);
    }

    @Test
    void rejectsBatchesAndOtherEncodings() {
        String ping = "{\"jsonrpc\":\"2.0\",\"method\":\"ping\"}";
        assertThat(McpMessage.read(ping.getBytes(UTF_8)).problem()).isNull();
        assertThat(McpMessage.read(("[" + ping + "]").getBytes(UTF_8)).problem())
                .isNotNull();
        assertThat(McpMessage.read(ping.getBytes(UTF_16LE)).problem()).isNotNull();
        assertThat(McpMessage.read(ping.replace("2.0", "1.0").getBytes(UTF_8)).problem())
                .isNotNull();
    }

    @ParameterizedTest
    @CsvSource({
        "tools/call, name, a, a, true",
        "tools/call, name, a, A, false",
        "tools/call, name, é, =?base64?w6k=?=, true",
        "tools/call, name, é, é, false",
        "tools/call, name, é, =?base64?w6k?=, false",
        "tools/call, name, =?base64?YQ==?=, =?base64?YQ==?=, false",
        "tools/call, name, a, =?base64?=, false",
        "resources/read, uri, file:///a, file:///a, true",
        "resources/read, name, a, a, false",
        "tasks/get, taskId, a, b, false",
        "vendor/extension, key, a, a, true"
    })
    void comparesTheNameHeader(String method, String parameter, String name, String header, boolean agrees) {
        McpMessage message = read("'method':'%s','params':{'%s':'%s'}".formatted(method, parameter, name));
        assertThat(message.mismatch(List.of(method), List.of(header)) == null).isEqualTo(agrees);
    }
}
