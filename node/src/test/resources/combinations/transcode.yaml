- policy: { descriptors: "file:DESCRIPTORS", services: [weir.test.Library], unknown-fields: ignore }
  route: { to: grpc }
  forwards: false
