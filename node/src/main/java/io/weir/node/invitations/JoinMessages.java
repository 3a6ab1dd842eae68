package io.weir.node.invitations;

import io.weir.node.invitations.decide.Admission.Rejection;
import io.weir.node.invitations.decide.Applicant;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The request and the reply of a join, and the JSON of this package. Names are part of the protocol; unknown fields are ignored. */
final class JoinMessages {

    static final String PROOF_ALGORITHM = "SHA256withECDSA";

    private JoinMessages() {}

    /**
     * @param applicant null if a node asks whether its certificate is still accepted
     * @param proof the applicant's signature of {@link JoinToken#keyHash}, in base64. Its public key is no secret
     * @param dryRun nothing is counted or granted
     * @param listens whether the member is to try the applicant's ports
     */
    record Request(@Nullable Applicant applicant, @Nullable String proof, boolean dryRun, boolean listens) {}

    /**
     * @param address the member's cluster address, after a dry run
     * @param revoked the cluster's revocations, for a node that they concern
     */
    record Reply(
            @Nullable Rejection rejection,
            @Nullable Grant grant,
            @Nullable Map<String, Long> revoked,
            @Nullable String address) {
        static final Reply FINE = new Reply(null, null, null, null);

        static Reply rejected(String problem, String message) {
            return new Reply(new Rejection(problem, message), null, null, null);
        }
    }

    /**
     * @param certificate in PEM, as is {@code trust}
     * @param secret the content of the file with the cluster secret
     * @param seeds cluster addresses
     * @param settings that the node should have too, by key
     */
    record Grant(
            String cluster,
            String certificate,
            String trust,
            String secret,
            List<String> seeds,
            Map<String, String> settings) {
        @Override
        public String toString() {
            return "a grant";
        }
    }

    static String write(Object value) {
        return DataFormat.JSON.text(value);
    }

    static <T> T read(String text, Class<T> type) throws IOException {
        try {
            T value = DataFormat.JSON.read(text, type);
            if (value != null) {
                return value;
            }
        } catch (IOException _) {
            // Its message may quote a secret.
        }
        throw new IOException("this release cannot read the " + type.getSimpleName());
    }
}
