package io.weir.config.controller;

import io.weir.config.formation.NodeSettings;
import io.weir.config.parse.Parts;
import java.io.IOException;
import java.util.stream.Stream;

/** Writes the part {@link #PART} of the configuration. Found by {@link java.util.ServiceLoader}. */
public interface Controller {
    String PART = Parts.CONTROLLER;

    /** Whether a route is named as the controller does it: after its object and its rule. */
    static boolean hasNamed(String route) {
        return Stream.of("httproute_", "grpcroute_", "ingress_").anyMatch(route::startsWith);
    }

    /**
     * Starts in the background, with no state from earlier runs.
     *
     * @return what stops it, without blocking
     * @throws IOException if the credentials cannot be read
     */
    Runnable start(NodeSettings.Kubernetes settings, ControllerHost host) throws IOException;
}
