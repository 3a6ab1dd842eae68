# The configuration of `weir demo --regions`: one gateway in the regions eu, us and ap.
weir: 1
listeners:
  - { name: public, address: 127.0.0.1:8080 }
upstreams:
  # A node uses the backend of its region, and the others if that one fails.
  - name: hello
    endpoints:
      - { address: 127.0.0.1:9101, region: eu }
      - { address: 127.0.0.1:9102, region: us }
      - { address: 127.0.0.1:9103, region: ap }
    health: { active: { path: /healthz, interval: 1s } }
policies:
  # Each region counts for itself.
  - name: regional
    rate-limit: { key: address, rate: 5/s, scope: region }
  # One count for all regions. The nodes hold 3% of it, from which a region serves while it is cut off.
  - name: monthly
    rate-limit: { key: address, quota: { requests: 1000000, per: month, credit: 3% } }
routes:
  - { name: hello, match: { path: /hello/** }, policies: [monthly], to: hello }
  - { name: limited, match: { path: /limited/** }, policies: [regional], to: hello }
