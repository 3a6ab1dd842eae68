package io.weir.node.auth;

import io.weir.config.model.Credential;
import io.weir.config.model.PasswordHash;
import io.weir.config.parse.ValueParsers;
import io.weir.policy.api.StagingException;
import io.weir.protocol.http.value.Unicode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Reads an htpasswd file. */
final class PasswordFile {
    private PasswordFile() {}

    static Stream<String> of(List<Credential> credentials) {
        return credentials.stream()
                .flatMap(credential ->
                        credential instanceof Credential.Basic basic ? basic.users().stream() : Stream.empty())
                .distinct();
    }

    /**
     * The hashes by the names of their users. Blocks on the disk.
     *
     * @throws StagingException if the file cannot be read, or a line is wrong
     */
    static Map<String, String> read(String file, AuthPorts ports) {
        Map<String, String> users = new LinkedHashMap<>();
        int number = 0;
        for (String line :
                ports.text(ValueParsers.secretRef(file).orElseThrow()).split("\\R", -1)) {
            number++;
            if (line.isBlank() || line.stripLeading().startsWith("#")) {
                continue;
            }
            String name = line.substring(0, Math.max(0, line.indexOf(':')));
            String hash = line.substring(name.length()).replaceFirst("^:", "").strip();
            if (name.isEmpty() || PasswordHash.ofFile(hash).isEmpty()) {
                throw new StagingException(file + ", line " + number
                        + ": is not a user name with a supported hash (expected a line of htpasswd -B)");
            }
            if (users.putIfAbsent(Unicode.normalize(name), hash) != null) {
                throw new StagingException(
                        file + ", line " + number + ": the user \"" + name + "\" has a password already");
            }
        }
        return users;
    }
}
