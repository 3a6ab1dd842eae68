package io.weir.node.filter;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/** Looks up the addresses of endpoints when a revision is compiled. May block. */
public interface HostResolver {
    /** The system resolver. IP literals need no lookup. */
    HostResolver SYSTEM = host -> {
        try {
            return InetAddress.getByName(host);
        } catch (UnknownHostException unknown) {
            return null;
        }
    };

    /** Null if the name does not resolve; connections to that endpoint then fail. */
    @Nullable
    InetAddress resolve(String host);
}
