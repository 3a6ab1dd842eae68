package io.weir.node.telemetry;

/** Metrics that are sampled at scrape time. */
interface Source {
    /** Brings the instruments up to date. Called by one thread at a time. */
    void update(Instruments instruments);
}
