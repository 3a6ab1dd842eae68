package io.weir.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.junit.ArchTest;
import io.netty.channel.Channel;
import io.netty.util.internal.PlatformDependent;
import io.weir.node.internals.Library;
import io.weir.node.internals.netty.BoringSslInternals;
import io.weir.node.internals.netty.NettyInternals;
import io.weir.node.internals.pekko.PekkoInternals;
import java.lang.reflect.Member;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.cluster.InternalClusterAction;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.ddata.ORSet;

/** The internals of a library are used in one package, and are resolved at the start: {@code docs/dev/dependencies.md}. */
final class InternalsRules {
    private static final String INTERNALS = "io.weir.node.internals";
    private static final String INTERNAL_API = "org.apache.pekko.annotation.InternalApi";

    /** The JVM sees Scala's {@code private[pekko]} as public, and Netty marks some classes only in their Javadoc. */
    private static final Pattern TYPES = Pattern.compile("""
            (io\\.netty|org\\.apache\\.pekko)\\.(.*\\.)?(internal|impl)\\..*
            | io\\.netty\\..*(Unsafe.*|ChannelOutboundBuffer|unix\\.(Socket|Errors.*))
            | org\\.apache\\.pekko\\..*(Internal.*|\\.Reachability.*|\\.sbr\\..*|ActorCell|ActorSelectionMessage|SchedulerException)
            """, Pattern.COMMENTS);

    private static final Pattern MEMBERS = Pattern.compile("""
            org\\.apache\\.pekko\\..*\\.(Member\\.(<init>|upNumber)|Cluster\\.(clusterCore|readView)|LWWMap\\.underlying
            | ExtendedActorSystem\\.printTree|DefaultFailureDetectorRegistry\\.failureDetector)
            """, Pattern.COMMENTS);

    private static final Set<String> OPENING = Set.of("setAccessible", "trySetAccessible", "privateLookupIn");

    /** They open members of the JDK and of JSONata. */
    private static final Pattern MAY_OPEN = Pattern.compile(".*\\.CostMeter(\\$.*)?");

    /** They select Weir's own actors, and the replicator and the guardian of sharding by their documented names. */
    private static final Pattern MAY_SELECT =
            Pattern.compile(".*\\.(EdgeLink|SeedBootstrap|LogNetwork|RoleWire)(\\$.*)?");

    private InternalsRules() {}

    @ArchTest
    static void internalsOfALibraryStayInItsPackage(JavaClasses classes) {
        assertThat(violations(classes)).isEmpty();
    }

    @ArchTest
    static void eachKindOfUseIsFound(JavaClasses unused) {
        assertThat(violations(new ClassFileImporter().importClasses(Offender.class)))
                .map(violation -> violation.substring(violation.lastIndexOf('.') + 1))
                .contains(
                        "hasUnsafe",
                        "closeForcibly",
                        "InternalClusterAction$GossipTick$",
                        "upNumber",
                        "add",
                        "setAccessible",
                        "field",
                        "actorSelection");
    }

    @ArchTest
    static void everyInternalMemberIsResolvedAtTheStart(JavaClasses classes) throws ReflectiveOperationException {
        Set<Member> resolved = new HashSet<>(PekkoInternals.members());
        resolved.addAll(NettyInternals.members());
        resolved.addAll(BoringSslInternals.engineMembers());
        resolved.addAll(BoringSslInternals.contextMembers());

        List<JavaMember> used = classes.stream()
                .filter(type -> type.getPackageName().startsWith(INTERNALS))
                // It tries its buffers out instead.
                .filter(type -> !type.getName().contains(".SmallBuffers"))
                .flatMap(type -> type.getAccessesFromSelf().stream())
                .<JavaMember>flatMap(access -> access.getTarget().resolveMember().stream())
                .filter(InternalsRules::isInternal)
                .toList();

        assertThat(used).hasSizeGreaterThan(50);
        assertThat(used)
                .filteredOn(member -> !resolved.contains(member.reflect()))
                .isEmpty();
    }

    private static Set<String> violations(JavaClasses classes) {
        Set<String> violations = new TreeSet<>();
        for (JavaClass user : classes) {
            Stream<String> types = user.getDirectDependenciesFromSelf().stream()
                    .map(dependency -> dependency.getTargetClass().getBaseComponentType())
                    .filter(type -> isInternal(type) && !isHome(user, type))
                    .map(JavaClass::getName);
            Stream<String> members = user.getAccessesFromSelf().stream()
                    .filter(InternalsRules::isForbidden)
                    .map(access -> access.getTargetOwner().getName() + "." + access.getName());
            Stream.concat(types, members).forEach(used -> violations.add(user.getName() + " uses " + used));
        }
        return violations;
    }

    private static boolean isForbidden(JavaAccess<?> access) {
        JavaClass user = access.getOriginOwner();
        AccessTarget target = access.getTarget();
        boolean outside = !user.getPackageName().startsWith(INTERNALS);
        if (OPENING.contains(target.getName()) || target.getOwner().isEquivalentTo(Library.class)) {
            return outside && !MAY_OPEN.matcher(user.getName()).matches();
        }
        if (target.getName().equals("actorSelection")) {
            return outside && !MAY_SELECT.matcher(user.getName()).matches();
        }
        return target.resolveMember()
                .filter(member -> isInternal(member) && !isHome(user, member.getOwner()))
                .isPresent();
    }

    private static boolean isHome(JavaClass user, JavaClass used) {
        return user.getPackageName().equals(INTERNALS + (used.getName().startsWith("io.netty.") ? ".netty" : ".pekko"));
    }

    private static boolean isInternal(JavaClass type) {
        return TYPES.matcher(type.getName()).matches() || type.isAnnotatedWith(INTERNAL_API);
    }

    private static boolean isInternal(JavaMember member) {
        return isInternal(member.getOwner())
                || member.isAnnotatedWith(INTERNAL_API)
                || MEMBERS.matcher(member.getOwner().getName() + "." + member.getName())
                        .matches();
    }

    /** Never runs. */
    static final class Offender {
        List<Object> netty(Channel channel) throws NoSuchFieldException {
            channel.unsafe().closeForcibly();
            Channel.class.getDeclaredField("id").setAccessible(true);
            return List.of(PlatformDependent.hasUnsafe(), Library.field(Channel.class, long.class, "id"));
        }

        List<Object> pekko(ActorSystem system, org.apache.pekko.cluster.Member member, UniqueAddress node) {
            return List.of(
                    InternalClusterAction.GossipTick$.MODULE$,
                    member.upNumber(),
                    ORSet.create().add(node, "only this overload is annotated"),
                    system.actorSelection("/system/cluster"));
        }
    }
}
