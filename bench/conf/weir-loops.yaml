# Plain proxying; a response without a backend; a rate limit whose one key all loops share.
weir: 1
listeners:
  - { name: public, address: "127.0.0.1:@WEIR@" }
upstreams:
  - name: backend
    endpoints: ["127.0.0.1:@BACKEND@"]
policies:
  - name: generous
    rate-limit: { key: route, rate: 1000000/s, burst: 1000000 }
routes:
  - { name: plain, match: { path: /plain }, to: backend }
  - { name: direct, match: { path: /direct }, respond: { status: 200, body: pong } }
  - { name: limited, match: { path: /limited }, policies: [generous], to: backend }
