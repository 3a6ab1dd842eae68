package io.weir.node.testkit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.nio.file.Files;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Marks a test that needs a feature which {@code node} does not import, for example because the manual or the demo uses it. The test is
 * skipped only in a checkout without the feature's folder, so a feature that merely fails to register still fails it.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(NeedsFeature.Condition.class)
public @interface NeedsFeature {
    Feature value();

    enum Feature {
        MODELS("/v1/budgets.*"),

        /** It cannot be built without {@link #MODELS}. */
        PORTAL("/v1/(bills|sign-ups|consumer-events|webhooks).*");

        private final String adminPaths;

        Feature(String adminPaths) {
            this.adminPaths = adminPaths;
        }

        /** For tests that go through all admin resources: whether this one belongs to a feature that the checkout lacks. */
        public static boolean isLeftOut(String adminPath) {
            return Stream.of(values())
                    .anyMatch(feature -> adminPath.matches(feature.adminPaths) && !feature.isInCheckout());
        }

        private boolean isInCheckout() {
            return Files.exists(Repository.path("features/" + name().toLowerCase(Locale.ROOT) + "/pom.xml"));
        }
    }

    final class Condition implements ExecutionCondition {
        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
            return AnnotationSupport.findAnnotation(context.getElement(), NeedsFeature.class)
                    .map(NeedsFeature::value)
                    .filter(feature -> !feature.isInCheckout())
                    .map(feature -> ConditionEvaluationResult.disabled("this checkout lacks the feature " + feature))
                    .orElse(ConditionEvaluationResult.enabled("its feature is there"));
        }
    }
}
