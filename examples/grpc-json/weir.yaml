# A gRPC backend for JSON, gRPC-Web and gRPC clients; README.md beside this file has the commands.
weir: 1
listeners:
  - { name: public, address: "127.0.0.1:8080", protocols: [http/1.1, h2c] }
upstreams:
  - name: greeter
    protocol: h2
    endpoints: ["127.0.0.1:50051"]
    retry: { on: [connect-failure, reset, grpc-unavailable] }
policies:
  - { name: greeter-json, transcode: { descriptors: "file:greeter.pb", services: [demo.Greeter] } }
  - { name: greeter-web, grpc-web: {} }
  - name: pages # allows gRPC-Web calls from other origins
    cors: { origins: ["http://localhost:3000"], methods: [POST], headers: [content-type, x-grpc-web, x-user-agent] }
routes:
  - { name: greeter, match: { path: "/**" }, policies: [greeter-json, greeter-web, pages], to: greeter }
