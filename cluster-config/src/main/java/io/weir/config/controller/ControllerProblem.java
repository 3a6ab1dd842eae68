package io.weir.config.controller;

import java.time.Instant;

/**
 * Why a {@link Controller} does not follow its objects now.
 *
 * @param text names the cause and the effect
 */
public record ControllerProblem(String text, Instant since) {}
