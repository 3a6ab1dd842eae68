package io.weir.config.controller;

import io.weir.config.formation.NodeSettings;
import java.io.IOException;

/** Writes the part {@link #PART} of the configuration. Found by {@link java.util.ServiceLoader}. */
public interface Controller {
    String PART = "kubernetes";

    /**
     * Starts in the background, with no state from earlier runs.
     *
     * @return what stops it, without blocking
     * @throws IOException if the credentials cannot be read
     */
    Runnable start(NodeSettings.Kubernetes settings, ControllerHost host) throws IOException;
}
