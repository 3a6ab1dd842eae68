package io.weir.config.parse;

import io.weir.config.model.Route.Action;
import java.util.List;

/** Reads the fields beside {@code to} of a route or of a version of an API. */
final class ForwardingReader {
    private ForwardingReader() {}

    static Action read(Action action, MappingReader fields) {
        Action.Forward forward = read(action instanceof Action.Forward to ? to : new Action.Forward(List.of()), fields);
        return action instanceof Action.Forward ? forward : action;
    }

    static Action.Forward read(Action.Forward to, MappingReader fields) {
        Action.Forward forward = new Action.Forward(
                to.targets(), UpstreamReader.overrides(fields), UpstreamReader.upstreamKey(fields, "split-by"));
        for (String field : List.of("timeouts", "retry", "split-by")) {
            if (fields.has(field) && !fields.has("to")) {
                fields.mistake(field, "has no effect without an upstream", field + " only beside to");
            }
        }
        return forward;
    }
}
