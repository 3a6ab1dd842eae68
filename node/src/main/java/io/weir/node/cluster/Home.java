package io.weir.node.cluster;

import java.util.Optional;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** The core node through which this edge node takes part in the cluster. Thread-safe. */
final class Home implements Extension {
    private static final ExtensionId<Home> ID = new ExtensionId<>() {
        @Override
        public Home createExtension(ActorSystem<?> system) {
            return new Home();
        }
    };

    private volatile Optional<Address> address = Optional.empty();

    static Home get(ActorSystem<?> system) {
        return system.registerExtension(ID);
    }

    Optional<Address> address() {
        return address;
    }

    void set(Optional<Address> core) {
        address = core;
    }
}
