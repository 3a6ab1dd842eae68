package io.weir.config.adapt;

/**
 * A compiled rule with its condition. Immutable.
 *
 * @param ofBody whether it reads or changes the body
 */
record ReadyRule(Condition when, boolean ofBody, Rule rule) {
    void apply(Message message, Operation operation) throws NotAdaptable {
        if (when.holds(operation)) {
            if (ofBody && !(rule instanceof Rule.In)) {
                message.checkReadable();
            }
            rule.apply(message);
        }
    }
}
