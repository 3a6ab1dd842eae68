package io.weir.node.auth.decide;

import java.util.List;
import java.util.function.IntConsumer;

/**
 * An and/or tree of required credentials. They are numbered from 0 in tree order, which is also the evaluation order.
 * Immutable.
 */
public sealed interface CredentialRequirement {
    /** The evaluation state of a credential or subtree. */
    enum State {
        /** Not evaluated yet. */
        OPEN,
        MET,
        UNMET
    }

    State state(State[] credentials);

    /** Whether {@code credential} can still affect the result; if not, it can be skipped. */
    boolean needs(int credential, State[] credentials);

    /** Once met, passes {@code taker} the credentials that form the identity, the one that names it first. */
    void identities(State[] credentials, IntConsumer taker);

    /** The number of the last credential. */
    int last();

    record One(int credential) implements CredentialRequirement {
        @Override
        public State state(State[] credentials) {
            return credentials[credential];
        }

        @Override
        public boolean needs(int other, State[] credentials) {
            return other == credential && credentials[credential] == State.OPEN;
        }

        @Override
        public void identities(State[] credentials, IntConsumer taker) {
            taker.accept(credential);
        }

        @Override
        public int last() {
            return credential;
        }
    }

    /** One of the parts; the first that is met counts. */
    record AnyOf(List<CredentialRequirement> parts) implements CredentialRequirement {
        public AnyOf {
            parts = List.copyOf(parts);
        }

        @Override
        public State state(State[] credentials) {
            State all = State.UNMET;
            for (int i = 0; i < parts.size(); i++) {
                State part = parts.get(i).state(credentials);
                if (part == State.MET) {
                    return part;
                }
                all = part == State.OPEN ? part : all;
            }
            return all;
        }

        @Override
        public boolean needs(int credential, State[] credentials) {
            return part(parts, credential, credentials, State.MET);
        }

        @Override
        public void identities(State[] credentials, IntConsumer taker) {
            for (CredentialRequirement part : parts) {
                if (part.state(credentials) == State.MET) {
                    part.identities(credentials, taker);
                    return;
                }
            }
        }

        @Override
        public int last() {
            return parts.getLast().last();
        }
    }

    /** All of the parts. */
    record AllOf(List<CredentialRequirement> parts) implements CredentialRequirement {
        public AllOf {
            parts = List.copyOf(parts);
        }

        @Override
        public State state(State[] credentials) {
            State all = State.MET;
            for (int i = 0; i < parts.size(); i++) {
                State part = parts.get(i).state(credentials);
                if (part == State.UNMET) {
                    return part;
                }
                all = part == State.OPEN ? part : all;
            }
            return all;
        }

        @Override
        public boolean needs(int credential, State[] credentials) {
            return part(parts, credential, credentials, State.UNMET);
        }

        @Override
        public void identities(State[] credentials, IntConsumer taker) {
            parts.forEach(part -> part.identities(credentials, taker));
        }

        @Override
        public int last() {
            return parts.getLast().last();
        }
    }

    /** @param decides the state with which an earlier part short-circuits the result */
    private static boolean part(List<CredentialRequirement> parts, int credential, State[] credentials, State decides) {
        for (int i = 0; i < parts.size(); i++) {
            CredentialRequirement part = parts.get(i);
            if (credential <= part.last()) {
                return part.needs(credential, credentials);
            }
            if (part.state(credentials) == decides) {
                return false;
            }
        }
        return false;
    }
}
