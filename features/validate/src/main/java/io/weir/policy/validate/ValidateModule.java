package io.weir.policy.validate;

import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigChecker;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.PolicyKind.Rule;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.ConfigFiles;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.Stage;
import io.weir.policy.validate.ValidationFilters.ContractFiles;
import java.util.List;

/** Registers the policy {@code validate}. */
public final class ValidateModule implements PolicyModule {
    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(PolicyKind.of(
                        "validate",
                        Validation.class,
                        "a mapping such as { schema: \"file:order.schema.json\" }",
                        ValidateReader::read,
                        Rule.GUARDS,
                        Rule.ONLY_LIMITS)
                .about("Checks requests against JSON limits, a JSON Schema or an OpenAPI description.")
                // It checks the client's side of the contract, and rejects what it cannot read. Later conversions are
                // intended.
                .usesNothing());
    }

    @Override
    public void addFilters(Filters filters, Gateway gateway) {
        BoundedWork workers = gateway.bodyWorkers();
        filters.perPolicy(Stage.VALIDATE, Validation.class, policy -> ValidationFilters.of(policy, gateway, workers));
    }

    @Override
    public ConfigChecker.Findings checkFiles(GatewayConfig configuration, ConfigFiles files) {
        return ContractFiles.of(configuration, files);
    }
}
