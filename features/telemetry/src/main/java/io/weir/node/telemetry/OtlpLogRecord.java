package io.weir.node.telemetry;

import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.api.logs.Severity;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.sdk.common.InstrumentationScopeInfo;
import io.opentelemetry.sdk.logs.data.LogRecordData;
import io.opentelemetry.sdk.resources.Resource;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** A line of the access log as a log record. The components are named after the methods that they implement. */
record OtlpLogRecord(
        Resource getResource,
        String line,
        long getTimestampEpochNanos,
        long getObservedTimestampEpochNanos,
        SpanContext getSpanContext,
        Attributes getAttributes)
        implements LogRecordData {

    /** The fields of a JSON line become attributes, and link the record to its span. */
    static LogRecordData of(String line, Resource resource, long nowNanos) {
        JsonNode fields = fields(line);
        AttributesBuilder attributes = Attributes.builder();
        for (Map.Entry<String, JsonNode> field : fields.properties()) {
            if (field.getValue().isNumber()) {
                attributes.put(field.getKey(), field.getValue().asLong(0));
            } else {
                attributes.put(field.getKey(), field.getValue().asString(""));
            }
        }
        // Without valid ids the context is the invalid one, which is not exported.
        SpanContext span = SpanContext.create(
                fields.path("traceId").asString(""),
                fields.path("spanId").asString(""),
                TraceFlags.getDefault(),
                TraceState.getDefault());
        return new OtlpLogRecord(
                resource, line, time(fields.path("time").asString("")), nowNanos, span, attributes.build());
    }

    private static JsonNode fields(String line) {
        try {
            return line.startsWith("{") ? DataFormat.JSON.readTree(line) : MissingNode.getInstance();
        } catch (IOException _) {
            return MissingNode.getInstance(); // a template that only looks like JSON
        }
    }

    /** 0 stands for unknown. */
    private static long time(String text) {
        try {
            return text.isEmpty()
                    ? 0
                    : TimeUnit.MILLISECONDS.toNanos(Instant.parse(text).toEpochMilli());
        } catch (DateTimeParseException _) {
            return 0;
        }
    }

    @Override
    public InstrumentationScopeInfo getInstrumentationScopeInfo() {
        return OtlpExport.SCOPE;
    }

    @Override
    public Severity getSeverity() {
        return Severity.INFO;
    }

    @Override
    public String getSeverityText() {
        return "INFO";
    }

    @Override
    @SuppressWarnings("deprecation") // the interface still requires it
    public io.opentelemetry.sdk.logs.data.Body getBody() {
        return io.opentelemetry.sdk.logs.data.Body.string(line);
    }

    @Override
    public int getTotalAttributeCount() {
        return getAttributes.size();
    }
}
