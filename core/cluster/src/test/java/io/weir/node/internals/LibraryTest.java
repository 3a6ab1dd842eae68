package io.weir.node.internals;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.Version;
import org.junit.jupiter.api.Test;

class LibraryTest {
    private static final String SAMPLE = Sample.class.getName();

    static final class Sample {
        int handle;

        long capacity(int stream) {
            return 1;
        }

        long capacity(long stream) {
            return 2;
        }
    }

    @Test
    void theTestedVersionsAreThoseOfTheBuild() {
        assertThat(Version.identify().values())
                .extracting(Version::artifactVersion)
                .containsOnly(Library.NETTY.testedVersion());
        assertThat(org.apache.pekko.Version.current()).isEqualTo(Library.PEKKO.testedVersion());
    }

    @Test
    void picksTheOverloadWithTheSignature() throws Exception {
        assertThat(Library.method(Sample.class, long.class, "capacity", int.class)
                        .invoke(new Sample(), 0))
                .isEqualTo(1L);
        assertThat(Library.method(Sample.class, long.class, "capacity", long.class)
                        .invoke(new Sample(), 0))
                .isEqualTo(2L);
    }

    @Test
    void aChangedSignatureIsAMissingMember() {
        assertLacks(() -> Library.method(Sample.class, int.class, "capacity", int.class), "int %s.capacity(int)");
        assertLacks(() -> Library.method(Sample.class, long.class, "capacity"), "long %s.capacity()");
        assertLacks(() -> Library.field(Sample.class, long.class, "handle"), "long %s.handle");
        assertLacks(() -> Library.constructor(Sample.class, long.class), "new %s(long)");
    }

    private static void assertLacks(Library.Lookup lookup, String member) {
        assertThat(Library.NETTY.problem(lookup))
                .contains("this version of Netty lacks " + member.replace("%s", SAMPLE)
                        + "; Weir was tested with Netty " + Library.NETTY.testedVersion());
    }
}
