package com.example.tenant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weir.policy.api.testkit.PolicyTester;
import io.weir.policy.api.testkit.TestExchange;
import org.junit.jupiter.api.Test;

class TenantTest {
    private final PolicyTester policy =
            new PolicyTester(new TenantModule(), "tenant: { domain: example.com, suspended: [late], daily: 2 }");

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
    void eachTenantHasItsRequestsOfTheDay() {
        policy.request("GET", "/", "Host: acme.example.com");
        policy.request("GET", "/", "Host: acme.example.com");
        assertEquals(429, policy.request("GET", "/", "Host: acme.example.com").status());
        assertTrue(policy.request("GET", "/", "Host: other.example.com").isForwarded());
    }

    @Test
    void theDomainIsRequired() {
        assertThrows(IllegalArgumentException.class, () -> new PolicyTester(new TenantModule(), "tenant: {}"));
    }
}
