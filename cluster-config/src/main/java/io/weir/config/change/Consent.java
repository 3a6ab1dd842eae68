package io.weir.config.change;

/**
 * An effect of a change that happens only if the change names it: a loss of counts or money, or access that comes back.
 *
 * @param name of the policy, plan, consumer or file that the change has to name
 * @param effect a clause, such as {@code the balances of the budget prepaid are left behind}
 */
public record Consent(String name, String effect) {}
