package io.weir.node.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.TestCa;
import org.junit.jupiter.api.Test;

class PemTextTest {
    private static final TestCa CA = TestCa.root("authority");

    @Test
    void skipsDhParameters() throws Exception {
        String parameters = "-----BEGIN DH PARAMETERS-----\nMAYCARcCAQU=\n-----END DH PARAMETERS-----\n";
        assertThat(PemText.read(parameters + CA.pem() + parameters, "chain").certificates())
                .containsExactly(CA.certificate());
    }
}
