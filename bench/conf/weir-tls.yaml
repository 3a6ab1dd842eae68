# What nginx and HAProxy do here, over TLS 1.3.
weir: 1
certificates:
  - { name: own, chain: "file:cert.pem", key: "file:key.pem" }
listeners:
  - name: public
    address: "127.0.0.1:@WEIR@"
    timeouts: { idle: 300s }
    limits: { streams: 32 }
    tls: { certificates: [own], profile: modern, protocols: [@PROTOCOLS@] }
upstreams:
  - { name: backend, endpoints: ["127.0.0.1:@BACKEND@"] }
  - { name: greeter, protocol: h2, endpoints: ["127.0.0.1:@GRPC@"] }
routes:
  - { name: plain, match: { path: /plain/** }, to: backend }
  - { name: greeter, match: { path: /demo.Greeter/** }, to: greeter }
