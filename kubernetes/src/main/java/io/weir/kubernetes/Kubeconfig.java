package io.weir.kubernetes;

import io.fabric8.kubernetes.api.model.AuthInfo;
import io.fabric8.kubernetes.api.model.NamedAuthInfo;
import io.fabric8.kubernetes.api.model.NamedContext;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.OAuthTokenProvider;
import io.fabric8.kubernetes.client.internal.KubeConfigUtils;
import io.weir.config.parse.NamedFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads a kubeconfig, including the user's {@code tokenFile}, which the library ignores. Blocks. */
final class Kubeconfig {
    private Kubeconfig() {}

    /** @throws RuntimeException if the file is invalid; its message may quote a token */
    static Config read(Path file) throws IOException {
        Config config = Config.fromKubeconfig(file.toFile());
        Optional<AuthInfo> user = Optional.ofNullable(config.getCurrentContext())
                .map(NamedContext::getContext)
                .flatMap(context -> KubeConfigUtils.parseConfig(file.toFile()).getUsers().stream()
                        .filter(one -> one.getName().equals(context.getUser()))
                        .findFirst())
                .map(NamedAuthInfo::getUser)
                .filter(one -> one.getTokenFile() != null && !one.getTokenFile().isEmpty());
        if (user.isPresent()) {
            Path tokenFile = file.toAbsolutePath().resolveSibling(user.get().getTokenFile());
            String inline = user.get().getToken();
            config.setOauthTokenProvider(new TokenFile(tokenFile, inline == null ? readToken(tokenFile) : inline));
        }
        return config;
    }

    /** A certificate that is given in base64, or else by its file. Empty if it is not given. */
    static byte[] pem(@Nullable String data, @Nullable String file) throws IOException {
        if (data != null) {
            return data.contains("-----")
                    ? data.getBytes(StandardCharsets.UTF_8)
                    : Base64.getMimeDecoder().decode(data);
        }
        return file == null
                ? new byte[0]
                : NamedFiles.text("a certificate for the API server", Path.of(file))
                        .getBytes(StandardCharsets.UTF_8);
    }

    private static String readToken(Path file) throws IOException {
        return NamedFiles.text("weir.kubernetes.kubeconfig: tokenFile", file).strip();
    }

    /** Reads the file for each request, because tokens are rotated. While it is missing or empty, the last token stays in use. */
    private static final class TokenFile implements OAuthTokenProvider {
        private final Path file;
        private volatile String last;

        TokenFile(Path file, String first) {
            this.file = file;
            last = first;
        }

        @Override
        public String getToken() {
            try {
                String token = readToken(file);
                if (!token.isEmpty()) {
                    last = token;
                }
                return last;
            } catch (IOException _) {
                return last;
            }
        }
    }
}
