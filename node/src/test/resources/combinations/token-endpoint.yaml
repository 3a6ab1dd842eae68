- policy: { issuer: "https://HOST/v1" }
  forwards: false
