package io.weir.policy.validate;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.JsonSource;
import io.weir.config.model.Policy;
import io.weir.config.parse.ConfigChecker;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.ConfigFiles;
import io.weir.policy.api.Filter;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.StagingException;
import io.weir.policy.api.support.ContractSource;
import io.weir.policy.validate.ContractErrors.SchemaException;
import io.weir.policy.validate.JsonValidationFilter.JsonCheck;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Makes the filters of {@code validate} policies. */
public final class ValidationFilters {
    private static final int MAX_NAMED = 20;

    private ValidationFilters() {}

    /** @throws io.weir.policy.api.StagingException when the policy's contract cannot be used */
    public static Filter of(Validation policy, PolicyModule.Gateway gateway, BoundedWork workers) {
        BodyCheckRunner checks = new BodyCheckRunner(workers, policy.bodyBytes());
        Optional<Validation.Contract> contract = policy.contract();
        if (contract.isEmpty()) {
            return new JsonValidationFilter(new JsonCheck(policy.json(), null), checks, false);
        }
        Validation.Contract found = contract.get();
        JsonSource source =
                found instanceof Validation.OpenApi openApi ? openApi.source() : ((Validation.Schema) found).source();
        Function<ContractSource, Compiled> compile = read -> {
            try {
                return compile(policy, found, read, new ContractErrors(gateway::checkCancelled));
            } catch (SchemaException e) {
                throw read.refused(String.valueOf(e.getMessage()));
            }
        };
        Compiled compiled = ContractSource.compiled(
                gateway, policy.name(), source, Compiled.class, List.of(found, policy.json()), compile);
        List<String> gaps = compiled.gaps;
        if (!gaps.isEmpty()) {
            String more = gaps.size() == 1 ? "" : " (and " + (gaps.size() - 1) + " more, which `weir check` lists)";
            gateway.closeRoutes(
                    policy,
                    gaps.getFirst() + more,
                    ContractErrors.remedy(gaps.subList(0, Math.min(MAX_NAMED, gaps.size()))));
        }
        return compiled.filter(checks);
    }

    /**
     * A contract that has been compiled.
     *
     * @param gaps what cannot be checked, and is not in {@code unchecked}
     */
    record Compiled(Function<BodyCheckRunner, Filter> factory, List<String> gaps) {
        Filter filter(BodyCheckRunner checks) {
            return factory.apply(checks);
        }
    }

    /** @throws SchemaException with all errors */
    static Compiled compile(
            Validation policy, Validation.Contract contract, ContractSource source, ContractErrors faults)
            throws SchemaException {
        try {
            if (contract instanceof Validation.OpenApi openApi) {
                ContractPaths paths = ContractReader.read(source.tree(), openApi, policy.json(), faults);
                return new Compiled(
                        checks -> new OpenApiFilter(paths, checks), faults.gapsOutside(openApi.unchecked()));
            }
            Validation.Schema schema = (Validation.Schema) contract;
            SchemaChecker review = new SchemaChecker(source.tree(), faults);
            review.schema("");
            review.end();
            faults.end();
            BodySchema root = SchemaCompiler.of(source.tree(), schema.formats()).root();
            return new Compiled(
                    checks -> new JsonValidationFilter(new JsonCheck(policy.json(), root), checks, schema.required()),
                    List.of());
        } catch (com.networknt.schema.SchemaException e) {
            throw new SchemaException("", "cannot be compiled: " + e.getMessage());
        }
    }

    /** Checks the schemas and API descriptions of a configuration before it is deployed. */
    public static final class ContractFiles {
        private ContractFiles() {}

        /** Requires a valid configuration. Blocks. */
        public static ConfigChecker.Findings of(GatewayConfig document, ConfigFiles files) {
            List<String> mistakes = new ArrayList<>();
            List<String> warnings = new ArrayList<>();
            for (Policy policy : document.policies()) {
                if (policy instanceof Validation validation) {
                    validation.contract().ifPresent(contract -> look(validation, contract, files, mistakes, warnings));
                }
            }
            return new ConfigChecker.Findings(mistakes, warnings);
        }

        private static void look(
                Validation policy,
                Validation.Contract contract,
                ConfigFiles files,
                List<String> mistakes,
                List<String> warnings) {
            JsonSource source = contract instanceof Validation.OpenApi openApi
                    ? openApi.source()
                    : ((Validation.Schema) contract).source();
            if (source instanceof JsonSource.InFile file && !Files.isReadable(files.path(file.reference()))) {
                warnings.add(file.reference() + ": does not exist, so it was not checked; each node needs it");
                return;
            }
            ContractErrors faults = new ContractErrors();
            try {
                ContractSource read = ContractSource.read(policy.name(), source, files);
                try {
                    for (String gap : ValidationFilters.compile(policy, contract, read, faults).gaps) {
                        mistakes.add(read.label() + gap + " (expected " + ContractErrors.remedy(List.of(gap)) + " \""
                                + policy.name() + "\")");
                    }
                } catch (SchemaException e) {
                    e.faults().forEach(fault -> mistakes.add(read.label() + fault));
                }
                faults.warnings().stream()
                        .filter(warning -> !faults.isGap(warning))
                        .forEach(warning -> warnings.add(read.label() + warning));
            } catch (StagingException e) {
                mistakes.add(String.valueOf(e.getMessage()));
            }
        }
    }
}
