package io.weir.node.admin;

import io.weir.config.model.EnumNames;
import java.util.Optional;

/** Admin API roles. Each includes the permissions of those before it. */
public enum AdminRole {
    /** Read-only access. */
    VIEWER,
    /** Also operational actions: drain, revoke. */
    OPERATOR,
    /** Also changes to the configuration, certificates and tokens. */
    ADMIN;

    /** Whether this role includes {@code needed}. */
    public boolean includes(AdminRole needed) {
        return compareTo(needed) >= 0;
    }

    /** The external name, e.g. {@code viewer}. */
    public String word() {
        return EnumNames.of(this);
    }

    public static Optional<AdminRole> of(String word) {
        for (AdminRole role : values()) {
            if (role.word().equals(word)) {
                return Optional.of(role);
            }
        }
        return Optional.empty();
    }
}
