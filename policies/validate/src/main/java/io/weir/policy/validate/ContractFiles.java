package io.weir.policy.validate;

import io.weir.config.model.GatewayDocument;
import io.weir.config.model.JsonSource;
import io.weir.config.model.Policy;
import io.weir.config.parse.Check;
import io.weir.policy.api.DocumentFiles;
import io.weir.policy.api.StagingException;
import io.weir.policy.api.support.ContractSource;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;

/** Checks the schemas and API descriptions of a configuration before it is deployed. */
public final class ContractFiles {
    private ContractFiles() {}

    /** Requires a valid configuration. Blocks. */
    public static Check.Findings of(GatewayDocument document, DocumentFiles files) {
        List<String> mistakes = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        for (Policy policy : document.policies()) {
            if (policy instanceof Validation validation) {
                validation.contract().ifPresent(contract -> look(validation, contract, files, mistakes, warnings));
            }
        }
        return new Check.Findings(mistakes, warnings);
    }

    private static void look(
            Validation policy,
            Validation.Contract contract,
            DocumentFiles files,
            List<String> mistakes,
            List<String> warnings) {
        JsonSource source = contract instanceof Validation.OpenApi openApi
                ? openApi.source()
                : ((Validation.Schema) contract).source();
        if (source instanceof JsonSource.InFile file && !Files.isReadable(files.path(file.reference()))) {
            warnings.add(file.reference() + ": does not exist, so it was not checked; each node needs it");
            return;
        }
        Faults faults = new Faults();
        try {
            ContractSource read = ContractSource.read(policy.name(), source, files);
            try {
                ValidationFilters.compile(policy, contract, read, faults);
            } catch (SchemaException e) {
                e.faults().forEach(fault -> mistakes.add(read.label() + fault));
            }
            faults.warnings().forEach(warning -> warnings.add(read.label() + warning));
        } catch (StagingException e) {
            mistakes.add(String.valueOf(e.getMessage()));
        }
    }
}
