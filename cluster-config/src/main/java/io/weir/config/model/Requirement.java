package io.weir.config.model;

import java.util.Arrays;
import java.util.List;

/** The credentials that a request must have. */
public sealed interface Requirement {
    /** All credentials in the tree, in order. */
    List<Credential> credentials();

    record One(Credential credential) implements Requirement {
        @Override
        public List<Credential> credentials() {
            return List.of(credential);
        }
    }

    /** The first valid credential wins. */
    record AnyOf(List<Requirement> items) implements Requirement {
        public AnyOf {
            items = List.copyOf(items);
        }

        @Override
        public List<Credential> credentials() {
            return items.stream().flatMap(item -> item.credentials().stream()).toList();
        }
    }

    /** All must be valid. The first determines the identity; scopes and claims are merged. */
    record AllOf(List<Requirement> items) implements Requirement {
        public AllOf {
            items = List.copyOf(items);
        }

        @Override
        public List<Credential> credentials() {
            return items.stream().flatMap(item -> item.credentials().stream()).toList();
        }
    }

    static Requirement anyOf(Credential... credentials) {
        return new AnyOf(Arrays.stream(credentials).<Requirement>map(One::new).toList());
    }
}
