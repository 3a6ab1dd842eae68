package io.weir.node.telemetry;

/** One caller's requests to one version on one loop, counted separately for metrics and the {@link VersionBook}. */
record CallerTally(Tally metrics, Counts book) {
    void add() {
        metrics.add(Metric.VERSION_REQUESTS, 1);
        book.add(0, 1);
    }

    /** The count since the last call. Only for the {@link VersionBook}. */
    long take() {
        return book.take(0);
    }
}
