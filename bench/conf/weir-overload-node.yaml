# Routes that cost the node milliseconds of CPU for each request.
weir: 1
listeners:
  - { name: public, address: "127.0.0.1:@WEIR@" }
upstreams:
  - { name: text, endpoints: [@SERVERS@] }
policies:
  - { name: gzip, compress: { encodings: [gzip], level: { gzip: 9 } } }
routes:
  - { name: text, match: { path: /text }, policies: [gzip], to: text }
  - { name: critical, match: { path: /text/critical }, policies: [gzip], to: text, importance: critical }
