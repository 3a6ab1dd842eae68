package io.weir.node.fault;

import io.weir.config.parse.MappingReader;
import io.weir.config.parse.Syntax;
import io.weir.config.parse.ValueParsers;
import io.weir.config.parse.ValueType;
import io.weir.config.parse.ValueTypes;
import java.time.Duration;
import java.util.Optional;

/** Reads the policy {@code fault}. */
final class FaultReader {
    private FaultReader() {}

    static FaultPolicy read(String name, MappingReader fields) {
        FaultPolicy policy = new FaultPolicy(
                name,
                fields.about("The request waits this long. The time counts towards `timeouts.total`"
                                + " and `grpc-timeout`, but not towards `timeouts.response`.")
                        .duration("delay", Duration.ZERO, Duration.ofMillis(1)),
                fields.about("The response after the delay; the upstream is not called. A"
                                + " gRPC call gets the code, or the code of the status. Other"
                                + " requests get the status, or the status of the code.")
                        .value(
                                "abort",
                                ValueType.of(
                                        FaultReader::abort,
                                        "a status from 400 to 599, or a gRPC code such as grpc-unavailable",
                                        new Syntax.WholeNumber(400, 599),
                                        ValueTypes.GRPC_CODE_SYNTAX)),
                fields.about("The share of the requests that is affected, drawn at"
                                + " random. Each policy of a route draws on its own.")
                        .share("share", 1));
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
