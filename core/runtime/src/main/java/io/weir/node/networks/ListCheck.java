package io.weir.node.networks;

import io.weir.config.model.AddressPolicy;
import io.weir.config.model.GatewayConfig;
import io.weir.policy.api.ConfigFiles;
import io.weir.policy.api.StagingException;
import io.weir.protocol.bundle.Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads the lists of networks for {@code weir check}, as far as this machine has them. */
public final class ListCheck {
    private ListCheck() {}

    /** One line for each list that nodes would reject. */
    public static List<String> mistakes(GatewayConfig document, ConfigFiles files) {
        Set<String> denying = document.policies().stream()
                .filter(AddressPolicy.class::isInstance)
                .flatMap(policy -> ((AddressPolicy) policy).deny().stream())
                .collect(Collectors.toSet());
        List<String> mistakes = new ArrayList<>();
        for (String entry : AddressPolicy.listsOf(document).distinct().toList()) {
            Path path = AddressPolicy.isDownloaded(entry) ? null : files.path(entry);
            try {
                if (path != null && Files.isRegularFile(path)) {
                    new AddressListParser(AddressPolicy.shown(entry), true).read(path);
                }
            } catch (AddressListParser.BlankException e) {
                if (denying.contains(entry) || entry.startsWith(Bundle.SCHEME)) {
                    mistakes.add(e.getMessage());
                }
            } catch (StagingException e) {
                mistakes.add(e.getMessage());
            } catch (IOException onlyForNodes) {
                // The user of the nodes may be able to read it.
            }
        }
        return mistakes;
    }
}
