package io.weir.node.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.policy.api.Blame;
import io.weir.protocol.grpc.GrpcCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExchangeRecordTest {
    @Test
    void theCodeOfAGrpcCallIsJudgedLikeItsStatus() {
        ExchangeRecord record = new ExchangeRecord();
        record.status = 200;
        record.backendStatus = 200;
        record.grpcCode = GrpcCode.UNAUTHENTICATED;
        record.completeDenialReason();
        assertThat(record.denialReason).isNotNull();
        assertThat(record.blame(false)).isEqualTo(Blame.CLIENT);
        assertThat(record.blame(true)).isEqualTo(Blame.GATEWAY);
    }

    @ParameterizedTest
    @CsvSource({"500, false, GATEWAY", "401, true, GATEWAY", "401, false, CLIENT", "404, true, CLIENT"})
    void aRewrittenStatusIsJudgedByThatOfTheBackend(int status, boolean credentials, Blame whose) {
        ExchangeRecord record = new ExchangeRecord();
        record.status = 410;
        record.backendStatus = status;
        assertThat(record.blame(credentials)).isEqualTo(whose);
    }
}
