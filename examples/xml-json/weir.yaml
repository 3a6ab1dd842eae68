# A JSON backend for clients that use other formats; README.md beside this file has the commands.
weir: 1
listeners:
  - { name: public, address: "127.0.0.1:8080" }
upstreams:
  - { name: orders, endpoints: ["127.0.0.1:9402"] }
policies:
  - name: formats
    transform:
      request: { accept: [application/xml, application/yaml, application/cbor, application/x-www-form-urlencoded], to: application/json }
      response: { formats: [application/json, application/xml, application/yaml, application/cbor] }
      # The lines of an order are an array, even if there is only one.
      # Its counts are numbers.
      xml: { arrays: [line], types: inferred }
routes:
  - { name: orders, match: { path: /** }, policies: [formats], to: orders }
