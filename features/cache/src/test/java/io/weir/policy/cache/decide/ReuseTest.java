package io.weir.policy.cache.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.protocol.http.value.ConditionalRequests;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReuseTest {
    @ParameterizedTest(name = "asked [{0}], stored [{1}], age {2} of {3}: {4}; {5}")
    @CsvSource(delimiter = '|', textBlock = """
            ''                          | ''                            | 9  | 10 | FRESH         | §4.2
            ''                          | ''                            | 10 | 10 | ASK           | §4.2 fresh while the lifetime is above the age
            no-cache                    | ''                            | 0  | 10 | ASK           | §5.2.1.4
            ''                          | no-cache                      | 0  | 10 | ASK           | §5.2.2.4
            ''                          | no-cache="x"                  | 0  | 10 | FRESH         | §5.2.2.4 only the field
            max-age=5                   | ''                            | 5  | 10 | FRESH         | §5.2.1.1
            max-age=5                   | ''                            | 6  | 10 | ASK           | §5.2.1.1
            max-age=0                   | ''                            | 0  | 10 | ASK           | §5.2.1.1 a reload
            min-fresh=5                 | ''                            | 5  | 10 | FRESH         | §5.2.1.3
            min-fresh=5                 | ''                            | 6  | 10 | ASK           | §5.2.1.3
            max-stale                   | ''                            | 99 | 10 | STALE         | §5.2.1.2
            max-stale=5                 | ''                            | 15 | 10 | STALE         | §5.2.1.2
            max-stale=5                 | ''                            | 16 | 10 | ASK           | §5.2.1.2
            max-stale                   | must-revalidate               | 11 | 10 | ASK           | §5.2.2.2
            max-stale                   | proxy-revalidate              | 11 | 10 | ASK           | §5.2.2.8
            max-stale                   | s-maxage=10                   | 11 | 10 | ASK           | §5.2.2.10
            ''                          | stale-while-revalidate=5      | 15 | 10 | STALE_REFRESH | RFC 5861 §3
            ''                          | stale-while-revalidate=5      | 16 | 10 | ASK           | RFC 5861 §3
            ''                          | stale-while-revalidate=5, must-revalidate | 11 | 10 | ASK | §4.2.4
            max-age=5                   | stale-while-revalidate=5      | 11 | 10 | ASK           | the client wants it younger
            only-if-cached              | ''                            | 11 | 10 | NOTHING       | §5.2.1.7
            only-if-cached              | ''                            | 9  | 10 | FRESH         | §5.2.1.7
            only-if-cached, max-stale=5 | ''                            | 11 | 10 | STALE         | §5.2.1.7
            """)
    void whatIsDone(String request, String stored, long age, long lifetime, CacheReuse expected, String reason) {
        CacheReuse.Stored known = new CacheReuse.Stored(CacheControl.parse(stored), age, lifetime);

        assertThat(CacheReuse.of(CacheControl.parse(request), known)).as(reason).isEqualTo(expected);
    }

    @ParameterizedTest(name = "asked [{0}], stored [{1}], age {2} of 10: {3}; {4}")
    @CsvSource(delimiter = '|', textBlock = """
            ''               | stale-if-error=5                  | 15 | true  | RFC 5861 §4
            ''               | stale-if-error=5                  | 16 | false | RFC 5861 §4
            stale-if-error=9 | stale-if-error=5                  | 19 | true  | RFC 5861 §4 the client may ask for it
            ''               | stale-if-error=5, must-revalidate | 11 | false | §4.2.4
            no-cache         | stale-if-error=5                  | 11 | false | §5.2.1.4
            ''               | ''                                | 11 | false | nobody said so
            ''               | ''                                | 5  | true  | it is still fresh
            """)
    void whatIsBetterThanAnError(String request, String stored, long age, boolean expected, String reason) {
        CacheReuse.Stored known = new CacheReuse.Stored(CacheControl.parse(stored), age, 10);

        assertThat(CacheReuse.mayServeOnError(CacheControl.parse(request), known))
                .as(reason)
                .isEqualTo(expected);
    }

    @ParameterizedTest(name = "{0} against {1}: {2}; {3}")
    @CsvSource(delimiter = '|', quoteCharacter = '\u00a7', textBlock = """
            "a"         | "a"   | true  | equal
            W/"a"       | "a"   | true  | weakly equal
            "a"         | W/"a" | true  | weakly equal
            "b", "a"    | "a"   | true  | one of them
            "b,a", "c"  | "a"   | false | a comma within a tag
            *           | "a"   | true  | any
            a           | "a"   | false | no tag
            "A"         | "a"   | false | case counts
            """)
    void entityTags(String list, String etag, boolean expected, String reason) {
        assertThat(ConditionalRequests.matchesWeakly(list, etag)).as(reason).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "'gzip, br', 'br,gzip'",
        "'BR;q=0.5,x-gzip', 'br;500,gzip'",
        "'gzip; q=1.0, br;q=1.000', 'br,gzip'",
        "'gzip;q=0, br', 'br'",
        "'gzip;q=0.00, *', '*,gzip;0'",
        "'identity', ''",
        "'identity;q=0', 'identity;0'",
        "'identity;q=0.5', ''",
        "'identity;q=0.5, gzip', 'gzip,identity;500'",
        "'identity;q=0, gzip', 'gzip,identity;0'",
        "'*;q=0.0', '*;0'",
        "'gzip;q=2, br', ' gzip;q=2, br'",
        "'gzip;q=0.x, br', ' gzip;q=0.x, br'",
        "'gzip;500', ' gzip;500'",
        "'', ''"
    })
    void codingsThatAreAccepted(String text, String normal) {
        assertThat(VaryNormalizer.normalizeCodings(text)).isEqualTo(normal);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            accept          | ' a/b ;\tq=1 , c/D ' | a/b;q=1,c/D
            accept          | a /b  c              | a /b  c
            accept          | a;x="1 , 2" , b      | a;x="1 , 2",b
            accept          | a;x="1\\" , 2" , b   | a;x="1\\" , 2",b
            accept          | a\\" , b             | a\\" , b
            accept          | a;x="1\\             | a;x="1\\
            accept-language | DE , en              | de,en
            accept-encoding | ;x                   | ' ;x'
            accept-encoding | "b", a               | ' "b", a'
            x-tenant        | A , b                | A , b
            """)
    void onlySpacesWithoutAMeaningAreRemovedFromAVariant(String header, String value, String normal) {
        assertThat(VaryNormalizer.normalize(header, value)).isEqualTo("=" + normal);
    }
}
