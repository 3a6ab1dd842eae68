# An API key alone; the same with a rate and a quota for each consumer.
weir: 1
listeners:
  - { name: public, address: "127.0.0.1:@WEIR@" }
upstreams:
  - name: backend
    endpoints: ["127.0.0.1:@BACKEND@"]
policies:
  - name: key
    authenticate: { any-of: [{ api-key: { header: X-API-Key } }] }
  - name: plan
    rate-limit: { key: consumer, rate: 100/s, quota: { requests: 100000, per: month } }
routes:
  - { name: key, match: { path: /key }, policies: [key], to: backend }
  - { name: plan, match: { path: /plan }, policies: [key, plan], to: backend }
