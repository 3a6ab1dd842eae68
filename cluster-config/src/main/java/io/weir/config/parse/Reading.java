package io.weir.config.parse;

import java.util.Set;

/**
 * State shared by the readers of one configuration.
 *
 * @param observer is notified of field lookups
 */
record Reading(Mistakes mistakes, Names names, CrossChecks checks, Observer observer) {
    static Reading of(String fileName) {
        return of(new Mistakes(fileName), Observer.NONE);
    }

    static Reading of(Mistakes mistakes, Observer observer) {
        return new Reading(mistakes, new Names(mistakes), new CrossChecks(mistakes), observer);
    }

    interface Observer {
        Observer NONE = new Observer() {
            @Override
            public void asked(Path mapping, String field) {}

            @Override
            public void renamed(Path mapping, String earlier, String now) {}

            @Override
            public void read(Path mapping, Set<String> known) {}
        };

        /** Called when a reader tests for a field. */
        void asked(Path mapping, String field);

        void renamed(Path mapping, String earlier, String now);

        /** @param known the fields that the mapping may have; more may be added later */
        void read(Path mapping, Set<String> known);
    }
}
