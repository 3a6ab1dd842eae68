package io.weir.config.model;

/** A place on the way of a request. The stages of filters are steps, and so are the few that {@link Fixed} lists. */
public interface Step {
    /** Orders the steps on one side of the adaptation. */
    int rank();

    /** Whether it follows the adaptation between the versions of an API. The policies of the backend's version apply only there. */
    boolean followsAdaptation();

    default boolean isBefore(Step other) {
        return followsAdaptation() == other.followsAdaptation() ? rank() < other.rank() : other.followsAdaptation();
    }

    /** The steps that need no policy. */
    enum Fixed implements Step {
        MATCH(-1, false),
        ADAPT(Integer.MAX_VALUE, false),
        /** The choice of upstream and endpoint, after all filters. */
        BALANCE(Integer.MAX_VALUE - 1, true),
        /** The header edits of the route and of {@code headers} policies, which no filter sees. */
        FORWARD(Integer.MAX_VALUE, true);

        private final int rank;
        private final boolean followsAdaptation;

        Fixed(int rank, boolean followsAdaptation) {
            this.rank = rank;
            this.followsAdaptation = followsAdaptation;
        }

        @Override
        public int rank() {
            return rank;
        }

        @Override
        public boolean followsAdaptation() {
            return followsAdaptation;
        }
    }
}
