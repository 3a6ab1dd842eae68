# A cache in front of a backend; README.md beside this file has the commands.
weir: 1
listeners:
  - { name: public, address: "127.0.0.1:8080" }
upstreams:
  - { name: clock, endpoints: ["127.0.0.1:9401"] }
policies:
  # Only the query parameter id is part of the key and is forwarded: other parameters do not change the response.
  - { name: stored, cache: { memory: 64MiB, max-entry: 1MiB, key: { query: [id] } } }
routes:
  - { name: clock, match: { path: /** }, policies: [stored], to: clock }
