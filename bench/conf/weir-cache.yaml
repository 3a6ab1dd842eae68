# The same route with and without a cache.
weir: 1
listeners:
  - { name: public, address: "127.0.0.1:@WEIR@" }
upstreams:
  - name: backend
    endpoints: ["127.0.0.1:@BACKEND@"]
policies:
  - { name: answers, cache: { memory: @MEMORY@, max-entry: 2MiB } }
routes:
  - { name: plain, match: { path: /plain/** }, to: backend }
  - { name: cached, match: { path: /cached/** }, policies: [answers], to: backend }
