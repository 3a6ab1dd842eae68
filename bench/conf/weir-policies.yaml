# The policies of the rows. The benchmark adds the routes.
weir: 1
listeners:
  - { name: public, address: "127.0.0.1:@WEIR@" }
upstreams:
  - { name: backend, endpoints: ["127.0.0.1:@BACKEND@"] }
consumers:
  - { name: demo, api-keys: [{ sha256: c48a01f49fd0f2cc404bc3cbbc80e91457a3d41bb429a695243de4c61794155c }] } # demo-key
policies:
  - { name: add-headers, add-headers: { response: { X-Path: "{request.path}" } } }
  - { name: address, address: { allow: [127.0.0.0/8] } }
  - { name: api-key, authenticate: { any-of: [{ api-key: { header: X-Api-Key } }] } }
  - { name: authorize, authorize: { cel: "request.method == 'GET' && request.path.endsWith('/completions')" } }
  - { name: budget, budget: { key: consumer, amount: 1000000, per: month, prices: { m: { input: 2.50, output: 10 } } } }
  - { name: cache, cache: { memory: 16MiB } }
  - { name: compress, compress: {} }
  - { name: concurrency, concurrency: { key: address, max: 1000 } }
  - { name: cors, cors: { origins: ["https://app.example.com"] } }
  - { name: csrf, csrf: {} }
  - { name: decompress, decompress: {} }
  - { name: errors, errors: { pages: [{ body: sorry }] } }
  - { name: fault, fault: { delay: 1ms, share: 0.1% } }
  - { name: graphql, graphql: { max-depth: 10 } }
  - { name: headers, headers: { request: { set: { X-Team: green } } } }
  - { name: idempotency, idempotency: { max-store: 4GiB, client-share: 100% } }
  - { name: jwt, authenticate: { any-of: [{ jwt: { issuer: "https://id.example.com", audience: orders, jwks: "file:jwks.json" } }] } }
  - { name: maintenance, maintenance: { allow: [127.0.0.0/8] } }
  - { name: mcp, mcp: {} }
  - { name: models, models: { routes: [{ model: m, to: [{ upstream: backend }] }] } }
  - { name: nginx-headers, nginx-headers: {} }
  - name: project
    transform: { response: { body: [{ project: "{ 'id': id, 'total': $sum(items.(price * quantity)) }" }] } }
  - { name: quota, rate-limit: { key: address, quota: { requests: 1000000000, per: day } } }
  - { name: rate-limit, rate-limit: { key: address, rate: 1000000/s } }
  - { name: request-id, request-id: {} }
  - { name: request-limits, request-limits: { body: 1MiB } }
  - { name: rewrite, rewrite: { request: { headers: { set: { X-Path: "{request.path}" } } } } }
  - { name: security-headers, security-headers: {} }
  - { name: user-limit, rate-limit: { key: "claim:sub", rate: 100/s } }
  - name: validate
    validate:
      schema:
        type: object
        required: [id, items]
        properties:
          id: { type: integer }
          status: { enum: [open, shipped] }
          items:
            type: array
            items:
              type: object
              required: [sku, quantity]
              properties: { sku: { type: string, maxLength: 20 }, quantity: { type: integer, minimum: 1 }, price: { type: number } }
  - { name: xml, transform: { response: { formats: [application/json, application/xml], from: application/json } } }
routes:
@ROUTES@
