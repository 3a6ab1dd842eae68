weir: 1
listeners:
  - { name: public, address: 0.0.0.0:8080 }
upstreams:
  - name: site
    # The name of the service. Each of its containers is an endpoint.
    endpoints: [site:80]
    health: { active: { path: / } }
    # Requests wait while the only container is replaced.
    retry: { attempts: 10, backoff: 250ms, budget: 100% }
routes:
  - { name: site, match: { path: /** }, to: site }
