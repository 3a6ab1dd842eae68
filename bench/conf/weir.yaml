# Plain proxying as in nginx and HAProxy, and the same with gateway policies.
weir: 1
listeners:
  - { name: public, address: "127.0.0.1:@WEIR@" }
upstreams:
  - name: backend
    endpoints: ["127.0.0.1:@BACKEND@"]
  - name: bodies
    endpoints: ["127.0.0.1:@BODIES@"]
policies:
  - name: signed-in
    authenticate: { any-of: [{ api-key: { header: X-Api-Key } }] }
  - name: generous
    rate-limit: { key: consumer, rate: 1000000/s, burst: 1000000 }
routes:
  - { name: plain, match: { path: /plain/** }, to: backend }
  - { name: full, match: { path: /full/** }, policies: [signed-in, generous], to: backend }
  - { name: bodies, match: { path: /bodies/** }, to: bodies }
consumers:
  - name: bench
    api-keys:
      - { sha256: c48a01f49fd0f2cc404bc3cbbc80e91457a3d41bb429a695243de4c61794155c } # demo-key
