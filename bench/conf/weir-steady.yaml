# Many routes behind TLS, each with a token and a rate limit for its user.
weir: 1
certificates:
  - { name: own, chain: "file:cert.pem", key: "file:key.pem" }
listeners:
  - name: public
    address: "127.0.0.1:@WEIR@"
    timeouts: { idle: 30m }
    tls: { certificates: [own], profile: modern }
upstreams:
  - { name: backend, endpoints: ["127.0.0.1:@BACKEND@"] }
policies:
  - name: token
    authenticate:
      any-of: [{ jwt: { issuer: "https://id.example.com", audience: orders, jwks: "file:jwks.json" } }]
  - name: limit
    rate-limit: { key: "claim:sub", rate: 100/s }
routes:
@ROUTES@
