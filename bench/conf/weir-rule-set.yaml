weir: 1
listeners:
  - { name: public, address: "127.0.0.1:@WEIR@" }
upstreams:
  - { name: backend, endpoints: ["@BACKEND@"] }
policies:
  - { name: rules, waf: { rules: ["file:@WORK@/rule-set.conf"], mode: detect, max-body: 1MiB, timeout: 4s } }
routes:
  - { name: all, match: { path: /** }, policies: [rules], to: backend }
