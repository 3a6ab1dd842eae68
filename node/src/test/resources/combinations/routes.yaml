# What a route can have besides policies, and where it can lead.
- route: { mirror: [{ to: mirror }] }
- route: { host: route.example.com }
- route: { to: keyed }
- route: { to: [{ upstream: app, weight: 1 }, { upstream: spare, weight: 1 }], split-by: "header:X-Team" }
- route: { hedge: { after: 1ms } }
- route: { request-headers: { set: { X-Team: green } } }
- route: { request-headers: { set: { X-Route-Key: { from: "file:ROUTE_SECRET" } } } }
- route: { to: null, respond: { status: 200, body: fixed } }
  forwards: false
- route: { to: null, redirect: { status: 302, location: "https://example.com/" } }
  forwards: false
- route: { to: null, files: { root: FOLDER } }
  forwards: false
- plan: true
  needs: authenticate
  admits-customer: true
# The route's fields go to the backend's version, and its policies to the client's or the backend's.
- adapted: client
  route: { request-headers: { set: { X-Route-Key: { from: "file:ROUTE_SECRET" } } } }
- adapted: backend
