package io.weir.node.cluster;

import io.weir.node.internals.pekko.PrivateValues;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.util.Version;
import scala.jdk.javaapi.CollectionConverters;

/** Members without a running cluster. */
final class TestMembers {
    private TestMembers() {}

    static Member up(String host, int upNumber, String... roles) {
        return PrivateValues.member(
                new UniqueAddress(new Address("pekko", "weir", host, 7400), 1L),
                upNumber,
                MemberStatus.up(),
                CollectionConverters.asScala(Stream.concat(Stream.of("dc-default"), Stream.of(roles))
                                .toList())
                        .toSet(),
                Version.Zero());
    }
}
