# No limit; a limit that many clients stay below; a limit that a few clients exceed.
weir: 1
listeners:
  - { name: public, address: "127.0.0.1:@WEIR@" }
upstreams:
  - name: backend
    endpoints: ["127.0.0.1:@BACKEND@"]
policies:
  - name: generous
    rate-limit: { key: "header:X-Client", rate: 100/s, burst: 100 }
  - name: exceeded
    rate-limit: { key: "header:X-Client", rate: @RATE@/s, burst: @RATE@ }
routes:
  - { name: plain, match: { path: /plain }, to: backend }
  - { name: generous, match: { path: /generous }, policies: [generous], to: backend }
  - { name: exceeded, match: { path: /exceeded }, policies: [exceeded], to: backend }
