- policy: {}
  body: { jsonrpc: "2.0", id: 1, method: tools/call, params: { name: search } }
  forbidden: { jsonrpc: "1.0" }
