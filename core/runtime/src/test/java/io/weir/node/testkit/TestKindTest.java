package io.weir.node.testkit;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TestKindTest {
    @Test
    void unitTestMayStartNothing() {
        assertThatThrownBy(TestKind.WIRE::requireTag).hasMessage("the class of this test needs @Tag(\"wire\")");
    }

    @Test
    @Tag("cluster")
    void tagAllowsItsKindAndCheaperOnes() {
        assertThatCode(TestKind.WIRE::requireTag).doesNotThrowAnyException();
        assertThatCode(TestKind.CLUSTER::requireTag).doesNotThrowAnyException();
        assertThatThrownBy(TestKind.PROCESS::requireTag).hasMessageContaining("process");
    }
}
