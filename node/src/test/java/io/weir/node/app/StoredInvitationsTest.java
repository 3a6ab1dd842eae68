package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.HostPort;
import io.weir.node.app.InvitedMachines.Machine;
import io.weir.node.invitations.JoinException;
import io.weir.node.invitations.JoinToken;
import io.weir.node.testkit.PreviousRelease;
import io.weir.node.testkit.WireClient;
import io.weir.node.upgrade.StoredData;
import io.weir.policy.api.testkit.Await;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Opens what {@code StoredDataWriter} has made with a node that has invited others, and has generated its own cluster secret. */
@Tag("cluster")
class StoredInvitationsTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = "V0_[1-6]_0")
    void theAuthorityInvitationsAndRevocationsOfAReleaseHold(PreviousRelease release) throws Exception {
        Properties generated = StoredData.unpackInviter(folder, release);
        try (InvitedMachines machines = machines()) {
            Machine first = machines.machine("node-0");
            first.variables.put("WEIR_CLUSTER_PORT", "" + first.clusterPort);
            Files.delete(first.dataDir.resolve("cluster/revoked")); // so that they come from the log
            first.start();

            assertThat(first.json("get invitations").valueStream())
                    .map(one -> one.path("state").asString() + " " + one.path("used") + " of " + one.path("nodes"))
                    .containsExactly("open 1 of 2");
            assertThat(machines.machine("late").rejectedWith(token(generated, "token.deleted", first)))
                    .contains("the token has been deleted");
            Machine second = machines.machine("second").join(token(generated, "token.open", first));
            first.awaitMembers("node-0 core", "second edge");

            assertShop(second);
            Await.until(() -> "the revocations", () -> Files.exists(second.dataDir.resolve("cluster/revoked")));
            assertThat(second.dataDir.resolve("cluster/revoked"))
                    .content()
                    .contains("node-1", generated.getProperty("invitation.deleted"));
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = "V0_[1-6]_0")
    void aNodeWithAnotherClusterSecretRestoresTheNamedSecretOfARelease(PreviousRelease release) throws Exception {
        Files.copy(StoredData.inviterBackup(release), folder.resolve("backup"));
        Files.writeString(folder.resolve("passphrase"), StoredData.passphrase(release));
        try (InvitedMachines machines = machines()) {
            Machine other = machines.machine("other").startEmpty();

            other.cli(0, "restore backup --yes --passphrase-file passphrase");

            assertShop(other);
        }
    }

    private InvitedMachines machines() {
        InvitedMachines machines = new InvitedMachines(folder);
        machines.clock.setTo(StoredData.WRITTEN.plus(Duration.ofMinutes(10)));
        return machines;
    }

    /** The stored token, with the port that its node has now. */
    private static String token(Properties generated, String name, Machine inviter) throws JoinException {
        JoinToken stored = JoinToken.parse(generated.getProperty(name));
        return new JoinToken(
                        stored.secret(),
                        stored.authority(),
                        stored.sharedName(),
                        stored.expires(),
                        stored.reusable(),
                        List.of(new HostPort("127.0.0.1", inviter.peerPort)))
                .text();
    }

    /** The route needs a bundled file and a named secret. */
    private static void assertShop(Machine machine) throws GeneralSecurityException {
        try (WireClient client = new WireClient(new InetSocketAddress("127.0.0.1", machine.port))) {
            assertThat(client.get("/shop", StoredData.bearerOfNamedSecret() + "\r\n")
                            .status())
                    .isEqualTo(200);
            assertThat(client.get("/shop").body()).isEqualTo("{\"page\":\"first\"}");
        }
    }
}
