package io.weir.policy.validate;

import io.weir.config.model.JsonSource;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.DocumentFiles;
import io.weir.policy.api.Filter;
import io.weir.policy.api.support.ContractSource;
import java.util.Optional;

/** Makes the filters of {@code validate} policies. */
public final class ValidationFilters {
    private ValidationFilters() {}

    /** @throws io.weir.policy.api.StagingException when the policy's contract cannot be used */
    public static Filter of(Validation policy, DocumentFiles files, BoundedWork workers) {
        BodyChecks checks = new BodyChecks(workers, policy.bodyBytes());
        Optional<Validation.Contract> contract = policy.contract();
        if (contract.isEmpty()) {
            return new JsonFilter(new JsonCheck(policy.json(), null), checks, false);
        }
        Validation.Contract found = contract.get();
        JsonSource source =
                found instanceof Validation.OpenApi openApi ? openApi.source() : ((Validation.Schema) found).source();
        ContractSource read = ContractSource.read(policy.name(), source, files);
        try {
            return compile(policy, found, read, new Faults()).filter(checks);
        } catch (SchemaException e) {
            throw read.refused(String.valueOf(e.getMessage()));
        }
    }

    /** A contract that has been compiled. */
    interface Compiled {
        Filter filter(BodyChecks checks);
    }

    /** @throws SchemaException with all errors */
    static Compiled compile(Validation policy, Validation.Contract contract, ContractSource source, Faults faults)
            throws SchemaException {
        try {
            if (contract instanceof Validation.OpenApi openApi) {
                ContractPaths paths = ContractReader.read(source.tree(), openApi, policy.json(), faults);
                return checks -> new OpenApiFilter(paths, checks);
            }
            Validation.Schema schema = (Validation.Schema) contract;
            SchemaReview review = new SchemaReview(source.tree(), faults);
            review.schema("");
            review.end();
            faults.end();
            BodySchema root = SchemaCompiler.of(source.tree(), schema.formats()).root();
            return checks -> new JsonFilter(new JsonCheck(policy.json(), root), checks, schema.required());
        } catch (com.networknt.schema.SchemaException e) {
            throw new SchemaException("", "cannot be compiled: " + e.getMessage());
        }
    }
}
