package io.weir.policy.transform;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Allocations;
import io.weir.policy.api.FilterContext;
import io.weir.policy.transform.Transform.BodySteps;
import io.weir.policy.transform.format.BodyFault;
import io.weir.policy.transform.format.JsonCodec;
import io.weir.policy.transform.format.XmlCodec;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TreeConversionTest {
    private static final JsonCodec JSON = new JsonCodec(64);
    private static final String TOTAL = "{ 'id': id, 'total': $sum(items.(price * quantity)) }";

    private static byte[] order(int items) {
        String item = "{'sku':'A-100','name':'Article number 1','quantity':2,'price':19.5,'gift':false}";
        return ("{'id':7,'items':[" + String.join(",", Collections.nCopies(items, item)) + "]}")
                .replace('\'', '"')
                .getBytes(StandardCharsets.UTF_8);
    }

    private static Conversion projecting(String expression) {
        BodySteps steps =
                new BodySteps(List.of(new BodySteps.Step(List.of(), false, new BodySteps.Project(expression))));
        FilterContext unused = (FilterContext) Proxy.newProxyInstance(
                FilterContext.class.getClassLoader(), new Class<?>[] {FilterContext.class}, (_, method, _) -> {
                    throw new AssertionError(method);
                });
        return new TreeConversion(
                JSON, "", List.of(new EditSteps(steps, 1 << 20, 64).bind(unused)), JSON, Transform.JSON);
    }

    private static long allocated(Conversion conversion, byte[] body) {
        return Allocations.leastOf(() -> {
            try {
                conversion.convert(body, 200, false);
            } catch (BodyFault e) {
                throw new AssertionError(e);
            }
        });
    }

    @Test
    void aSmallProjectionRunsOnTheLoop() throws BodyFault {
        assertThat(projecting(TOTAL).tryOnLoop(order(2), 200))
                .extracting(result -> new String(result.body(), StandardCharsets.UTF_8))
                .isEqualTo("{\"id\":7,\"total\":78}");
    }

    @Test
    void aProjectionOfManyStepsIsLeftToAWorker() throws BodyFault {
        Conversion pairs = projecting("$count(items.($$.items.(price * quantity)))");
        assertThat(pairs.tryOnLoop(order(40), 200)).isNull();
        assertThat(pairs.convert(order(40), 200, false).body()).asString().isEqualTo("1600");
    }

    @Test
    void aProjectionWithALongStepIsLeftToAWorker() throws BodyFault {
        assertThat(projecting("$count([1..id])").tryOnLoop(order(1), 200)).isNull();
    }

    /** With a tree it takes 48 kB. */
    @Test
    void twoKilobytesToXmlAllocateLittle() {
        XmlCodec xml = new XmlCodec(Transform.Xml.DEFAULT, 64);
        assertThat(allocated(new TreeConversion(JSON, "", List.of(), xml, "application/xml"), order(24)))
                .isLessThan(20_000);
    }

    /** With a tree it takes 70 kB. */
    @Test
    void aProjectionOfTwoKilobytesAllocatesLittle() {
        assertThat(allocated(projecting(TOTAL), order(24))).isLessThan(58_000);
    }
}
