# HTTP/2 without TLS, to a route that compresses.
weir: 1
listeners:
  - { name: public, address: "127.0.0.1:@WEIR@", protocols: [http/1.1, h2c] }
upstreams:
  - { name: backend, endpoints: ["127.0.0.1:@BACKEND@"] }
policies:
  - { name: gzip, compress: { encodings: [gzip], min-size: 100B } }
routes:
  - { name: all, match: { path: /** }, policies: [gzip], to: backend }
