# One route for each authentication method, and one without authentication.
weir: 1
listeners:
  - { name: public, address: "127.0.0.1:@WEIR@" }
upstreams:
  - name: backend
    endpoints: ["127.0.0.1:@BACKEND@"]
policies:
  - name: by-key
    authenticate: { any-of: [{ api-key: { header: X-Api-Key } }] }
  - name: by-token
    authenticate:
      any-of: [{ jwt: { issuer: "https://id.example.com", audience: orders, jwks: "file:jwks.json", groups-claim: groups } }]
  - name: writers
    authorize: { all-of: [{ group: gold }, { scope: "orders:write" }] }
routes:
  - { name: plain, match: { path: /plain/** }, to: backend }
  - { name: key, match: { path: /key/** }, policies: [by-key, writers], to: backend }
  - { name: token, match: { path: /token/** }, policies: [by-token, writers], to: backend }
consumers:
  - name: bench
    groups: [gold]
    api-keys:
      - { sha256: c48a01f49fd0f2cc404bc3cbbc80e91457a3d41bb429a695243de4c61794155c, scopes: ["orders:write"] } # demo-key
