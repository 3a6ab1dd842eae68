package io.weir.node.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Policy;
import io.weir.config.parse.ConfigReader;
import io.weir.node.limits.decide.CreditTerms;
import io.weir.node.quotas.decide.QuotaTerms;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WhereDecidedTest {
    private static Policy.RateLimit read(String fields) {
        return (Policy.RateLimit) ConfigReader.read(
                        "weir: 1\npolicies: [{ name: p, rate-limit: { key: address, " + fields + " } }]", "t.yaml")
                .orThrow()
                .policies()
                .getFirst();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            rate: 600/m                      |  1 |   9 | 600 | locally, because this node owns all keys.
            rate: 100/s                      | 20 | 128 |  75 | locally, on credit, while this node has steady traffic.
            rate: 10/s, burst: 20            |  4 |   9 |  20 | on credit, while this node has steady traffic.
            rate: 10/s, burst: 20            |  5 |   9 |  20 | owner: credit on 5 nodes needs a burst of 25 and a rate of at least 13/s.
            rate: 13/s, burst: 25            |  5 |   9 |  25 | on credit, while this node has steady traffic.
            rate: 100/s                      | 21 |   9 | 100 | owner: credit on 21 nodes needs a burst of 105 to 200.
            rate: 100/s, cost: 10            |  3 |   9 | 100 | owner: credit on 3 nodes needs a burst of 150 to 200.
            rate: 600/m                      |  4 |   9 | 600 | owner: credit on 4 nodes needs a burst of 20.
            rate: 6000/m                     |  3 |   9 | 999 | of 15 to 200. A key with 40 requests a second on one node is decided locally, from leases.
            rate: 10/m                       |  3 |   9 |  10 | waits for another core node: credit on 3 nodes needs a burst of 15 and a rate of at least 8/s.
            rate: 20/s                       |  3 | 129 |  20 | owner: credit needs a key of at most 128 bytes.
            rate: 20/s                       |  3 |   9 |  14 | owner: credit ends while less than three quarters of the burst are left.
            rate: 20/s, cost: { response-header: X-Cost } | 3 | 9 | 20 | owner: a cost from the response rules out credit.
            """)
    void explainsARate(String fields, int nodes, int keyBytes, double tokens, String ending) {
        assertThat(CreditTerms.explain(read(fields), nodes, keyBytes, tokens)).endsWith(ending);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            requests: 3000              | 3 | false |      0 | locally, from this node's counts and its credit.
            requests: 2999              | 3 | false |      0 | log: credit on 3 nodes needs a quota of at least 3000, or the field credit.
            requests: 1000000           | 5 | true  | 989999 | locally, from rounded counts and credit, while this node has steady traffic.
            requests: 1000000           | 5 | true  | 990000 | log: the key is too close to its end for credit.
            requests: 1000, credit: 3%  | 5 | false |    959 | locally, from this node's counts and its credit.
            requests: 1000, credit: 3%  | 5 | false |    960 | log: the key is too close to its end for credit.
            requests: 100, credit: 3%   | 5 | false |      0 | log: its credit is less than one request for each of 5 nodes.
            requests: 2047              | 2 | true  |      0 | for the count: an edge node keeps counts only for a quota of at least 2048.
            """)
    void explainsAQuota(String fields, int nodes, boolean edge, long used, String ending) {
        assertThat(QuotaTerms.explain(read("quota: { per: month, " + fields + " }"), nodes, edge, used))
                .endsWith(ending);
    }
}
