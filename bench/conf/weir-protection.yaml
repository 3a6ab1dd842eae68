weir: 1
defaults:
  geo: { databases: ["file:@DATABASE@"] }
listeners:
  - { name: public, address: "127.0.0.1:@WEIR@", trusted: [127.0.0.1] }
upstreams:
  - { name: backend, endpoints: ["127.0.0.1:@BACKEND@"] }
policies:
  - { name: ban, ban: { after: 20, within: 1m, on: [401, 404], for: 1h } }
  - { name: list, address: { deny: ["file:@WORK@/networks.txt"] } }
  - { name: country, address: { deny: ["country:BV"] } } # an island without networks
  - { name: waf, waf: {} }
routes:
  - { name: plain, match: { path: /plain }, to: backend }
  - { name: ban, match: { path: /ban }, policies: [ban], to: backend }
  - { name: missing, match: { path: /missing }, policies: [ban], respond: { status: 404 } }
  - { name: list, match: { path: /list }, policies: [list], to: backend }
  - { name: country, match: { path: /country }, policies: [country], to: backend }
  - { name: waf, match: { path: /waf }, policies: [waf], to: backend }
