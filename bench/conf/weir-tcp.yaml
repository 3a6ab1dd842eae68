# The floor of Weir's transport: the same bytes, not parsed.
weir: 1
listeners:
  - { name: public, address: "127.0.0.1:@WEIR@", tcp: { to: backend } }
upstreams:
  - { name: backend, endpoints: ["127.0.0.1:@BACKEND@"] }
