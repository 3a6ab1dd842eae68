package io.weir.node.fault;

import io.weir.config.parse.MappingReader;
import io.weir.config.parse.ValueParsers;
import java.time.Duration;
import java.util.Optional;

/** Reads the policy {@code fault}. */
final class FaultReader {
    private FaultReader() {}

    static FaultPolicy read(String name, MappingReader fields) {
        FaultPolicy policy = new FaultPolicy(
                name,
                fields.duration("delay", Duration.ZERO, Duration.ofMillis(1)),
                fields.value(
                        "abort",
                        FaultReader::abort,
                        "a status from 400 to 599, or a gRPC code such as grpc-unavailable"),
                fields.share("share", 1));
        fields.end();
        if (!fields.has("delay") && !fields.has("abort")) {
            fields.mistakes().add(fields.place(), "has no effect", "delay, abort or both");
        }
        return policy;
    }

    private static Optional<FaultPolicy.Abort> abort(String text) {
        return ValueParsers.integer(text, 400, 599)
                .map(status -> new FaultPolicy.Abort(status, Optional.empty()))
                .or(() -> ValueParsers.grpcCode(text)
                        .map(code -> new FaultPolicy.Abort(code.httpStatus(), Optional.of(code))));
    }
}
