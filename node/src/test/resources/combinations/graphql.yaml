- policy: { max-depth: 2 }
  body: { query: "{ a }" }
  forbidden: { query: "{ a { b { c } } }" }
