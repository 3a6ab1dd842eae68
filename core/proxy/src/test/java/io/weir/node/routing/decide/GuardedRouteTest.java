package io.weir.node.routing.decide;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GuardedRouteTest {
    /** Whoever passes a route with the other's policies passes this one, too. */
    @ParameterizedTest
    @CsvSource({
        "login,       '',          login limit, '',     true",
        "login limit, '',          login,       '',     false",
        "login,       pages,       login,       '',     true",
        "login,       '',          login,       pages,  false",
        "login,       pages other, login,       pages,  true",
        "login,       pages,       login,       other,  false",
    })
    void moreGuardsAndFewerOpeningsAreStricter(
            String guards, String opens, String otherGuards, String otherOpens, boolean within) {
        GuardedRoute route = GuardedRoute.local(set(guards), set(opens));
        assertThat(route.isNoStricterThan(GuardedRoute.local(set(otherGuards), set(otherOpens))))
                .isEqualTo(within);
    }

    private static Set<String> set(String words) {
        return words.isEmpty() ? Set.of() : Set.of(words.split(" "));
    }
}
