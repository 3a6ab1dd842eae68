package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

final class NodeCommandTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "node",
                "node --set a=b --set=c=d=e --config f",
                "node --config=f --log-format json",
                "node --log-format=json --set a"
            })
    void readsUsualLinesAsPicocliDoes(String line) {
        Object expected = new CommandLine(Main.class)
                .parseArgs(line.split(" "))
                .subcommand()
                .commandSpec()
                .userObject();
        assertThat(NodeCommand.parse(List.of(line.split(" "))).orElseThrow())
                .usingRecursiveComparison()
                .withEqualsForFields((one, other) -> String.valueOf(one).equals(String.valueOf(other)), "config")
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "check f",
                "node --help",
                "node --set",
                "node --set --config f",
                "node --config f --config g",
                "node --config @file",
                "node --log-format xml",
                "node --form-cluster --set a=b",
                "node stray word"
            })
    void leavesAllOtherLinesToPicocli(String line) {
        assertThat(NodeCommand.parse(List.of(line.split(" ")))).isEmpty();
    }
}
