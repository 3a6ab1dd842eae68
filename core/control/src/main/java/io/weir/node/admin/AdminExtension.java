package io.weir.node.admin;

import org.apache.pekko.actor.typed.ActorSystem;

/** The admin routes of one feature. */
public interface AdminExtension {
    /** @param ports what all features share */
    void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system);
}
