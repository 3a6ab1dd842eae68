- policy: {}
  route: { to: grpc }
