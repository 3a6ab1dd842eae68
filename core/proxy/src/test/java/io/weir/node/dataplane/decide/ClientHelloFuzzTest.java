package io.weir.node.dataplane.decide;

import static io.weir.policy.api.testkit.Fuzzing.allocatingAtMost;
import static io.weir.policy.api.testkit.Fuzzing.check;
import static io.weir.policy.api.testkit.Fuzzing.checkEqual;

import io.weir.node.dataplane.decide.ClientHelloParser.HelloParseResult;
import io.weir.node.dataplane.decide.ClientHelloParser.HelloParseResult.Complete;
import io.weir.node.dataplane.decide.ClientHelloParser.HelloParseResult.Other;
import io.weir.policy.api.testkit.Fuzzing;
import java.io.ByteArrayOutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** ClientHello: the result depends neither on packets nor on records, and the JDK's server sees the same name. */
public final class ClientHelloFuzzTest {
    private static final NameRecorder JDK_NAME = new NameRecorder();
    private static final SSLContext JDK = context();

    @Test
    void replaysTheCorpus() {
        Fuzzing.replay("client-hello", ClientHelloFuzzTest::fuzzerTestOneInput);
    }

    /** The input is either the bytes of a connection, or the body of a hello, whose outer lengths are then right. */
    public static void fuzzerTestOneInput(byte[] input) {
        byte[] bytes = Fuzzing.rest(input);
        if (Fuzzing.choice(input, 2) == 0) {
            read(bytes);
            return;
        }
        byte[] message = ByteBuffer.allocate(4 + bytes.length)
                .putInt(1 << 24 | bytes.length)
                .put(bytes)
                .array();
        byte[] record = records(List.of(message));
        HelloParseResult result = read(record);
        check(result != Other.MORE, "a whole message has a result");
        checkEqual(result, ClientHelloParser.read(records(Fuzzing.pieces(message))), "in several records");
        if (result instanceof Complete complete) {
            String name = nameSeenByJdk(record);
            if (name != null) {
                checkEqual(name, complete.hello().serverName(), "the JDK's server name");
            }
        }
    }

    private static HelloParseResult read(byte[] bytes) {
        HelloParseResult whole = allocatingAtMost(16_384 + 256L * bytes.length, () -> ClientHelloParser.read(bytes));
        int length = 0;
        for (byte[] piece : Fuzzing.pieces(bytes)) {
            length += piece.length;
            HelloParseResult early = ClientHelloParser.read(Arrays.copyOf(bytes, length));
            if (early != Other.MORE) {
                checkEqual(whole, early, "the result of a part");
                break;
            }
        }
        return whole;
    }

    private static byte[] records(List<byte[]> fragments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (byte[] fragment : fragments) {
            out.writeBytes(new byte[] {22, 3, 1, (byte) (fragment.length >> 8), (byte) fragment.length});
            out.writeBytes(fragment);
        }
        return out.toByteArray();
    }

    /** Null if the JDK rejects the hello before it selects a certificate. */
    private static @Nullable String nameSeenByJdk(byte[] record) {
        JDK_NAME.name = null;
        SSLEngine server = JDK.createSSLEngine();
        server.setUseClientMode(false);
        try {
            server.unwrap(ByteBuffer.wrap(record), ByteBuffer.allocate(record.length));
        } catch (SSLException _) {
            return null;
        }
        for (Runnable task = server.getDelegatedTask(); task != null; task = server.getDelegatedTask()) {
            task.run();
        }
        return JDK_NAME.name;
    }

    private static SSLContext context() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[] {JDK_NAME}, new TrustManager[0], null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Has no certificate, so the handshake ends once the name is known. */
    private static final class NameRecorder extends X509ExtendedKeyManager {
        @Nullable
        String name;

        @Override
        public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
            name = ((ExtendedSSLSession) engine.getHandshakeSession())
                    .getRequestedServerNames().stream()
                            .filter(one -> one.getType() == 0)
                            .map(one ->
                                    new String(one.getEncoded(), StandardCharsets.US_ASCII).toLowerCase(Locale.ROOT))
                            .findFirst()
                            .orElse("");
            throw new IllegalStateException("no certificate");
        }

        @Override
        public String @Nullable [] getClientAliases(String keyType, Principal[] issuers) {
            return null;
        }

        @Override
        public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
            return null;
        }

        @Override
        public String @Nullable [] getServerAliases(String keyType, Principal[] issuers) {
            return null;
        }

        @Override
        public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
            return null;
        }

        @Override
        public X509Certificate @Nullable [] getCertificateChain(String alias) {
            return null;
        }

        @Override
        public @Nullable PrivateKey getPrivateKey(String alias) {
            return null;
        }
    }
}
