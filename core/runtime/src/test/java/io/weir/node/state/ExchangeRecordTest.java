package io.weir.node.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.policy.api.Blame;
import io.weir.protocol.grpc.GrpcCode;
import org.junit.jupiter.api.Test;

class ExchangeRecordTest {
    @Test
    void theCodeOfAGrpcCallIsJudgedLikeItsStatus() {
        ExchangeRecord record = new ExchangeRecord();
        record.status = 200;
        record.grpcCode = GrpcCode.UNAUTHENTICATED;
        record.completeDenialReason();
        assertThat(record.denialReason).isNotNull();
        assertThat(record.blame()).isEqualTo(Blame.CLIENT);

        record.upstreamCredentials = true;
        assertThat(record.blame()).isEqualTo(Blame.GATEWAY);
    }
}
