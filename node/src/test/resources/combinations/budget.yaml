# A request reserves 1, and costs that, because the backend reports no usage.
- policy: { key: "header:X-Team", balance: 2, prices: { m: { input: 0, output: 100000 } }, allow-unbounded: "*" }
  body: { model: m, max_tokens: 10 }
  shares-counts: true
- policy: { key: consumer, balance: 1, prices: { m: { input: 0, output: 100000 } }, allow-unbounded: "*" }
  needs: authenticate
  body: { model: m, max_tokens: 10 }
