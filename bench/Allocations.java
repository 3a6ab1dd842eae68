import com.sun.management.ThreadMXBean;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** The bytes that the threads of another JVM have allocated on the heap, through its local management agent. */
final class Allocations implements AutoCloseable {
    private final JMXConnector connector;
    private final ThreadMXBean threads;

    /** Threads that have ended keep their last reading. */
    private final Map<Long, Long> byThread = new HashMap<>();

    Allocations(Process jvm) throws IOException {
        try {
            VirtualMachine attached = VirtualMachine.attach(Long.toString(jvm.pid()));
            connector = JMXConnectorFactory.connect(new JMXServiceURL(attached.startLocalManagementAgent()));
            attached.detach();
        } catch (AttachNotSupportedException e) {
            throw new IOException("cannot attach to the node", e);
        }
        threads = ManagementFactory.getPlatformMXBean(connector.getMBeanServerConnection(), ThreadMXBean.class);
    }

    long bytes() {
        long[] ids = threads.getAllThreadIds();
        long[] bytes = threads.getThreadAllocatedBytes(ids);
        for (int i = 0; i < ids.length; i++) {
            byThread.merge(ids[i], bytes[i], Math::max);
        }
        return byThread.values().stream().mapToLong(Long::longValue).sum();
    }

    @Override
    public void close() throws IOException {
        connector.close();
    }
}
