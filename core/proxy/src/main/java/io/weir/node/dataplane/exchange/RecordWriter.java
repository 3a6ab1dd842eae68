package io.weir.node.dataplane.exchange;

import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.McpCall;
import io.weir.node.state.ModelUse;

/** Completes the record of an exchange, and passes it on to the access log, the metrics and the usage. Confined to its loop. */
final class RecordWriter {
    private RecordWriter() {}

    /** Call once, when the response has ended or the client has left. It first lets the policies end, which may add to the record. */
    static void write(Exchange exchange) {
        ExchangeRecord record = exchange.record;
        exchange.response.endWatch();
        exchange.decision.restoreClientRequest();
        exchange.context.end();
        long bodyBytes = exchange.progress.hasHead() ? exchange.bodyReader().data() : 0;
        exchange.context.slots.release(record, bodyBytes);
        LoopContext loop = exchange.loop;
        if (exchange.isOwnTraffic()) {
            if (record.endpoint != null) {
                loop.recorder().backgroundEnded(record.endpoint, record);
            }
            return;
        }
        if (exchange.progress.hadTurn()) {
            loop.shedder().onEnded();
        } else {
            loop.shedder().onRead();
        }
        complete(record, exchange, bodyBytes);
        exchange.context.recorded(record);
        loop.recorder().exchangeEnded(record);
    }

    private static void complete(ExchangeRecord record, Exchange exchange, long bodyBytes) {
        ExchangeContext context = exchange.context;
        boolean hasHead = exchange.progress.hasHead();
        record.endNanos = System.nanoTime();
        record.head = hasHead ? exchange.request : null;
        record.unread = hasHead ? null : exchange.request;
        record.bytesIn = bodyBytes;
        if (record.countedAs != null) {
            record.consumer = record.countedAs;
        } else {
            record.consumer = context.identity == null ? record.keyOwner : context.identity.consumer();
        }
        record.protocol = context.protocol();
        record.tls = context.tls();
        record.grpcCode = exchange.call.codeAfter(record.reset);
        record.mcpCall = context.attached(McpCall.class);
        record.model = context.attached(ModelUse.class);
        record.callTarget = exchange.changes.ownTarget;
        record.requestId = exchange.requestId.bytes();
        record.requestIdLength = exchange.requestId.length();
        record.completeDenialReason();
    }
}
