package io.weir.node.versions;

import io.weir.config.adapt.AdaptationChain;
import io.weir.config.json.JsonLimits;
import io.weir.config.model.Api;
import io.weir.config.model.Api.Adaptation;
import io.weir.config.parse.ExampleFile;
import io.weir.config.parse.ParseResult.Mistake;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.Filter;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.StagingException;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.HeaderName;
import java.util.List;
import java.util.Optional;

/**
 * A compiled adapted version. Immutable.
 *
 * @param fieldsRead the request headers that rules read
 * @param maxBytes larger JSON bodies are rejected
 * @param smallBytes larger bodies are adapted on workers, to keep the event loop free
 */
record AdaptedVersion(
        AdaptationChain chain, VersionNaming naming, List<HeaderName> fieldsRead, int maxBytes, int smallBytes) {
    /** Guards against bodies whose processing time is out of proportion to their size. */
    static final JsonLimits LIMITS = new JsonLimits(100, 100_000, 1_000_000, Integer.MAX_VALUE, 10_000, false);

    /** With a few rules such a body is read, adapted and written within 200 µs. */
    private static final int SMALL = 16 * 1024;

    private static final int FEW_RULES = 16;
    static final int MAX_EXAMPLE_BYTES = 4 * 1024 * 1024;

    /**
     * @param version one of the api's, an adaptation
     * @throws io.weir.policy.api.StagingException when an example in a file does not hold
     */
    static AdaptedVersion of(Api api, Api.Version version, PolicyModule.Gateway gateway) {
        Optional<String> file = version.adapt().flatMap(Adaptation::exampleFile);
        String examples = file.map(reference -> gateway.files().text(reference, MAX_EXAMPLE_BYTES))
                .orElse("");
        return gateway.compiled(
                file.orElse("API \"" + api.name() + "\""),
                AdaptedVersion.class,
                List.of(api, version.name(), Sha256.hex(examples)),
                () -> {
                    file.ifPresent(reference -> verifyExamples(version.adapt().orElseThrow(), reference, examples));
                    return of(api, version);
                });
    }

    private static AdaptedVersion of(Api api, Api.Version version) {
        List<Api.Version> versions = api.chain(version);
        List<Adaptation> adaptations = versions.stream()
                .map(Api.Version::adapt)
                .flatMap(Optional::stream)
                .toList();
        AdaptationChain chain = AdaptationChain.of(adaptations);
        return new AdaptedVersion(
                chain,
                new VersionNaming(api, version, versions.getLast()),
                chain.fieldsRead().stream().map(HeaderName::of).toList(),
                adaptations.stream().mapToInt(Adaptation::bodyBytes).min().orElse(Adaptation.BODY_BYTES),
                small(adaptations));
    }

    /** Each rule may traverse the whole body. */
    private static int small(List<Adaptation> adaptations) {
        int rules = adaptations.stream()
                .mapToInt(one -> Math.max(
                        one.request().size(),
                        Math.max(one.response().size(), one.errors().size())))
                .sum();
        return SMALL * FEW_RULES / Math.max(FEW_RULES, rules);
    }

    /** @param workers where large bodies are adapted */
    Filter filter(BoundedWork workers) {
        return new AdaptFilter(this, workers);
    }

    /** @throws StagingException if an example fails */
    private static void verifyExamples(Adaptation adaptation, String reference, String text) {
        List<Mistake> mistakes = ExampleFile.verify(adaptation, text, reference);
        if (!mistakes.isEmpty()) {
            throw new StagingException(mistakes.getFirst().toString());
        }
    }
}
