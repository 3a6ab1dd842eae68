package io.weir.kubernetes.translate;

import io.weir.config.model.Credential;
import io.weir.protocol.hash.Sha256;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Turns a Secret into the list of {@code api-key.keys}. As in Envoy Gateway, each entry has the name of a client and its key. Messages
 * name entries, and never quote a value.
 */
final class ClientKeys {
    /** Nodes accept no longer key. Without spaces, so that no other text, such as a certificate, is taken for keys. */
    private static final Pattern KEY = Pattern.compile("[!-~]{1,1024}");

    /** All namespaces share the room for secrets, and the hash of a short key takes more of it than the key. */
    private static final int MAX_KEYS = 1000;

    /** With its namespace, it fits the 200 characters of a caller's name. */
    private static final int MAX_NAME = 128;

    private ClientKeys() {}

    /** Returns the reference for the configuration. Only the nodes get the hashes, from which short keys can be guessed. */
    static String reference(Inputs inputs, ObjectKey secret, Fragment target) {
        TreeSet<String> clients = new TreeSet<>();
        Secrets.find(inputs, secret).node().path("data").propertyNames().forEach(clients::add);
        Map<String, String> owners = new HashMap<>();
        StringBuilder list = new StringBuilder();
        for (String client : clients) {
            for (String key : keys(inputs, secret, client)) {
                String other = owners.put(key, client);
                if (other != null) {
                    throw Problem.unsupported(client + " and " + other + " of " + secret
                            + " have the same key; expected a key of its own for each client");
                }
                if (owners.size() > MAX_KEYS) {
                    throw Problem.unsupported(secret + " has too many keys; expected at most " + MAX_KEYS);
                }
                // The namespace keeps a team from naming the callers of others.
                list.append(secret.namespace() + "/" + client + ":" + Sha256.hex(key) + "\n");
            }
        }
        return target.addSecret(Secrets.id(inputs, secret, Credential.ApiKey.OF_SECRET), list.toString());
    }

    /** One on each line, so that an old and a new key can overlap. */
    private static List<String> keys(Inputs inputs, ObjectKey secret, String client) {
        if (client.length() > MAX_NAME) {
            throw Problem.unsupported(
                    secret + " has an entry with a long name; expected at most " + MAX_NAME + " characters");
        }
        List<String> keys = Secrets.value(inputs, secret, client)
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .distinct()
                .toList();
        if (keys.isEmpty() || !keys.stream().allMatch(KEY.asMatchPredicate())) {
            throw Problem.unsupported(
                    client + " of " + secret
                            + " is not an API key; expected 1 to 1024 printable ASCII characters, without spaces or a scheme such as Bearer");
        }
        return keys;
    }
}
