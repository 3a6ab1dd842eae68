package io.weir.config.formation;

/** How other nodes are discovered. */
public enum Profile {
    /** On this machine; a cluster of one unless seeds are named. */
    LOCAL,
    /** At fixed addresses. */
    STATIC,
    /** Behind the DNS name of a headless service. */
    KUBERNETES
}
