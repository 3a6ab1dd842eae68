# An API key alone; the same with a budget, and with an idempotency key.
weir: 1
listeners:
  - { name: public, address: "127.0.0.1:@WEIR@" }
upstreams:
  - name: backend
    endpoints: ["127.0.0.1:@BACKEND@"]
policies:
  - name: key
    authenticate: { any-of: [{ api-key: { header: X-API-Key } }] }
  - name: budget
    budget: { key: consumer, amount: 5000, per: month, prices: { m: { input: 2.50, output: 10 } } }
  - name: once
    idempotency: {}
routes:
  - { name: key, match: { path: /key/** }, policies: [key], to: backend }
  - { name: budget, match: { path: /budget/** }, policies: [key, budget], to: backend }
  - { name: once, match: { path: /once/** }, policies: [key, once], to: backend }
consumers:
  - { name: demo, api-keys: [{ sha256: c48a01f49fd0f2cc404bc3cbbc80e91457a3d41bb429a695243de4c61794155c }] }
