package io.weir.node.support;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

class OpenFilesTest {
    @Test
    void reportsTheLimitWhenNoDescriptorIsLeftForCounting() {
        var exhausted = (UnixOperatingSystemMXBean) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {UnixOperatingSystemMXBean.class}, (_, method, _) -> {
                    if (method.getName().equals("getMaxFileDescriptorCount")) {
                        return 400L;
                    }
                    throw new InternalError("errno: 24 error: Unable to open directory /proc/self/fd");
                });
        assertThat(OpenFiles.count(exhausted)).isEqualTo(400);
    }
}
