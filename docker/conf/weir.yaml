# The configuration for compose.yaml: a smaller examples/weir.yaml with the containers' addresses.
weir: 1
listeners:
  - { name: public, address: "0.0.0.0:8080" }
upstreams:
  - name: demo
    endpoints: ["172.30.77.21:9101", "172.30.77.22:9101", "172.30.77.23:9101"]
    balance: round-robin
    health:
      active: { path: /healthz, interval: 500ms, timeout: 300ms, rise: 2, fall: 2 }
      passive: { consecutive-failures: 3, ejection: 5s }
    retry: { attempts: 2, on: [connect-failure, reset], budget: 20% }
policies:
  - name: five-a-second
    rate-limit: { key: address, rate: 5/s, burst: 5 }
routes:
  - { name: hello, match: { path: /hello/** }, to: demo }
  - { name: limited, match: { path: /limited/** }, policies: [five-a-second], to: demo }
