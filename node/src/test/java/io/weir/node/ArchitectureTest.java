package io.weir.node;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import com.tngtech.archunit.lang.ArchRule;
import io.weir.policy.api.Filter;
import org.junit.jupiter.api.Tag;

/** The rules of {@code docs/dev/architecture.md} that the dependencies between modules do not express. */
@AnalyzeClasses(packages = "io.weir", importOptions = ArchitectureTest.MainClasses.class)
@Tag("slow")
final class ArchitectureTest {
    private static final String NODE = "io.weir.node.";
    private static final String STATE = NODE + "state..";
    private static final String ROUTING = NODE + "routing..";
    private static final String DATAPLANE = NODE + "dataplane..";
    private static final String ADMIN = NODE + "admin..";
    private static final String TELEMETRY = NODE + "telemetry..";
    private static final String OUTBOUND = NODE + "outbound..";

    /** Only a message between nodes is left there, because its name is on the wire. */
    private static final String WIRE = NODE + "control.session";

    private static final String[] FOUNDATION = {
        STATE, NODE + "support..", NODE + "log..", NODE + "cluster..", NODE + "internals..", ADMIN
    };

    @ArchTest
    static final ArchTests actors = ArchTests.in(ActorRules.class);

    @ArchTest
    static final ArchTests internals = ArchTests.in(InternalsRules.class);

    @ArchTest
    static final ArchTests clocks = ArchTests.in(ClockRules.class);

    @ArchTest
    static final ArchRule onlyItsCommandSeesTheImporters = noClasses()
            .that()
            .resideOutsideOfPackage("io.weir.importers")
            .and()
            .doNotHaveSimpleName("ImportCommand")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.weir.importers");

    @ArchTest
    static final ArchRule foldersHaveNoCycles =
            slices().matching(NODE + "(*)..").should().beFreeOfCycles();

    /** These folders share their modules with others, such as {@code admin} with {@code usage}. */
    @ArchTest
    static final ArchRule theFoundationSeesNoOtherFolder = noClasses()
            .that()
            .resideInAnyPackage(FOUNDATION)
            .should()
            .dependOnClassesThat(resideInAPackage(NODE + ".").and(resideOutsideOfPackages(FOUNDATION)));

    @ArchTest
    static final ArchRule decisionsUseOnlyDecisions = noClasses()
            .that()
            .resideInAPackage(NODE + ".decide..")
            .should()
            .dependOnClassesThat(resideInAPackage(NODE + ".").and(resideOutsideOfPackages("..decide..")));

    @ArchTest
    static final ArchRule onlyTheStartSeesOutboundCalls = noClasses()
            .that()
            .resideOutsideOfPackages(OUTBOUND, NODE + "app..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage(OUTBOUND);

    @ArchTest
    static final ArchRule onlyTheDataPlaneSeesChannels = noClasses()
            .that()
            .resideInAPackage("io.weir..")
            .and()
            .resideOutsideOfPackages(DATAPLANE, NODE + "internals.netty")
            .should()
            .dependOnClassesThat(resideInAnyPackage("io.netty.channel..", "io.netty.handler..", "io.netty.bootstrap..")
                    .and(DescribedPredicate.not(resideInAPackage("io.netty.handler.ssl.util"))));

    @ArchTest
    static final ArchRule nettysValuesStayOnTheWayOfARequest = noClasses()
            .that()
            .resideInAnyPackage("io.weir..decide..", "io.weir.policy.api..", STATE, NODE + "cluster..", ADMIN)
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.netty..");

    @ArchTest
    static final ArchRule onlyTelemetrySeesKamon = noClasses()
            .that()
            .resideInAPackage("io.weir..")
            .and()
            .resideOutsideOfPackage(TELEMETRY)
            .should()
            .dependOnClassesThat()
            .resideInAPackage("kamon..");

    /**
     * A feature that does nothing about a return is right by default, because it has only handles that follow the member system. Entities,
     * singletons and data types are values of Pekko's, which the handles take. Only the upgrade reads the stores of 0.3.0 in that system.
     */
    @ArchTest
    static final ArchRule featuresDoNotUseTheMemberSystem = noClasses()
            .that()
            .resideInAPackage("io.weir..")
            .and()
            .resideOutsideOfPackages(
                    NODE + "cluster..", NODE + "membership..", NODE + "internals.pekko", NODE + "upgrade")
            .should()
            .dependOnClassesThat()
            .haveNameMatching("""
                    (?x) io\\.weir\\.node\\.cluster\\.(MemberSystem|CoreRole|Replica|EdgeReplica)
                    | org\\.apache\\.pekko\\..*\\.(Cluster|ClusterSharding|ClusterSingleton|DistributedData|Replicator|Receptionist|ActorRefResolver)
                    """)
            .orShould()
            .callMethodWhere(
                    describe(
                            "uses what ends with the member system",
                            call -> call.getTarget()
                                    .getFullName()
                                    .matches(
                                            ".*\\.(SystemActors\\.(on|receive|path)|CoreLog\\.onChange|ClusterLog\\.(onCaughtUp|onSearch|\\w+AsMember)|ActorSystem\\.(address|receptionist))\\(.*")));

    /** Filters reach the cluster through interfaces, whose implementations are the only way to an actor. */
    @ArchTest
    static final ArchRule noActorIsOnTheRequestPath = noClasses()
            .that(resideInAnyPackage(
                            DATAPLANE, ROUTING, STATE, NODE + "balancing..", "io.weir.policy..", "io.weir.config..")
                    .or(assignableTo(Filter.class)))
            .should()
            .dependOnClassesThat(
                    resideInAPackage("org.apache.pekko..").or(describe("use actors", ArchitectureTest::usesActors)));

    @ArchTest
    static final ArchRule decisionsArePure = noClasses()
            .that()
            .resideInAPackage("io.weir..decide..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "java.io..",
                    "java.nio.file..",
                    "java.nio.channels..",
                    "java.net..",
                    "java.util.concurrent.locks..",
                    "org.slf4j..",
                    "org.apache.pekko..")
            .orShould()
            .dependOnClassesThat()
            // Values that several threads may read are allowed; whatever runs, waits or draws lots is not.
            .haveNameMatching("java\\.util\\.(concurrent\\..*(Execut|Future|Completion|Random).*|Random)")
            .orShould()
            .dependOnClassesThat()
            .haveFullyQualifiedName("java.time.Clock")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(Math.class, "random");

    @ArchTest
    static final ArchRule nothingElseKeepsAnOldPackage = classes()
            .that()
            .resideInAPackage(NODE + "control..")
            .should()
            .haveFullyQualifiedName(WIRE + ".PartitionEnvelope")
            .orShould()
            .haveSimpleName("package-info");

    private static boolean usesActors(JavaClass type) {
        return type.getPackageName().startsWith(NODE)
                && type.getDirectDependenciesFromSelf().stream()
                        .anyMatch(dependency ->
                                dependency.getTargetClass().getPackageName().startsWith("org.apache.pekko"));
    }

    /** Other modules bring their test helpers as jars. */
    static final class MainClasses implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("/test-classes/") && !location.contains("-tests.jar");
        }
    }
}
