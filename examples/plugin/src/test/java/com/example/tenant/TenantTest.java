package com.example.tenant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weir.policy.api.testkit.PolicyTester;
import io.weir.policy.api.testkit.TestExchange;
import org.junit.jupiter.api.Test;

class TenantTest {
    private final PolicyTester policy =
            new PolicyTester(new TenantModule(), "tenant: { domain: example.com, suspended: [late] }");

    @Test
    void theBackendGetsTheTenantOfTheHost() {
        TestExchange exchange = policy.request("GET", "/", "Host: acme.example.com", "X-Tenant: forged");
        assertEquals("acme", exchange.requestHeaders().get("X-Tenant"));
    }

    @Test
    void othersAreRejected() {
        assertEquals(403, policy.request("GET", "/", "Host: late.example.com").status());
        assertEquals(404, policy.request("GET", "/", "Host: acme.example.org").status());
    }

    @Test
    void theDomainIsRequired() {
        assertThrows(IllegalArgumentException.class, () -> new PolicyTester(new TenantModule(), "tenant: {}"));
    }
}
