# The configuration of ./weir demo. Reference of every field: docs/reference/configuration.md
weir: 1

# The demo creates the certificates. For your own node, run ./weir cert local --dir certs next to this file.
certificates:
  - { name: local, chain: "file:certs/localhost.pem", key: "file:certs/localhost.key" }

listeners:
  - name: public
    address: 127.0.0.1:8080 # node 2 and 3 of the demo add their weir.node.port-offset
    limits: { head: 32KiB, fields: 128 }
    timeouts: { head: 10s, idle: 75s }
    trusted: [127.0.0.0/8] # X-Forwarded-For is trusted from these addresses
  - name: secure
    address: 127.0.0.1:8443 # curl --cacert certs/ca.pem https://localhost:8443/
    tls: { certificates: [local] }

upstreams:
  # Three backends in round robin; a failed one is detected within a second.
  - name: demo
    endpoints: [127.0.0.1:9101, 127.0.0.1:9102, 127.0.0.1:9103]
    balance: round-robin
    health:
      active: { path: /healthz, interval: 500ms, timeout: 300ms, rise: 2, fall: 2 }
      passive: { consecutive-failures: 3, ejection: 5s }
    timeouts: { connect: 5s, response: 60s, idle: 60s }
    retry: { attempts: 2, on: [connect-failure, reset], budget: 20% }

  # The same backends; a signed cookie keeps a browser on the one it began with.
  - name: demo-cookie
    endpoints: [127.0.0.1:9101, 127.0.0.1:9102, 127.0.0.1:9103]
    balance: least-request
    sticky: { cookie: weir-demo }
    health:
      active: { path: /healthz, interval: 500ms, timeout: 300ms, rise: 2, fall: 2 }

  # The same backends; the value of X-Session decides, on whatever node a request arrives.
  - name: demo-learned
    endpoints: [127.0.0.1:9101, 127.0.0.1:9102, 127.0.0.1:9103]
    balance: least-request
    sticky: { key: "header:X-Session", idle: 30m }
    health:
      active: { path: /healthz, interval: 500ms, timeout: 300ms, rise: 2, fall: 2 }

  - name: demo-next
    endpoints: [127.0.0.1:9103]
    health:
      active: { path: /healthz, interval: 500ms, timeout: 300ms, rise: 2, fall: 2 }

policies:
  # 5 a second for each client address, over all nodes together.
  - name: five-a-second
    rate-limit: { key: address, rate: 5/s, burst: 5 }
  - name: signed-in
    authenticate: { any-of: [{ api-key: { header: X-Api-Key } }, { api-key: { query: api-key } }] }
  # The login of the portal. Backend b2 stands in for an identity provider, and accepts any name.
  - name: login
    authenticate:
      any-of:
        - oidc:
            issuer: http://127.0.0.1:9102/demo-login
            client-id: portal
            client-secret: "file:client-secret"
            scopes: [openid, email, profile]
            claims: [email, email_verified, name]
            consumer: { by-name: false }
            login: /portal/login
            callback: /portal/callback
            logout: /portal/logout
            backchannel-logout: /portal/backchannel-logout
        - anonymous: {}   # plans and the API reference are public
  - name: no-customers
    authorize: { not: { group: portal } }
  - name: weather-api
    validate:
      openapi:
        openapi: 3.0.3
        info: { title: Weather, version: "1", description: The demo's backends respond with the request that they got. }
        paths:
          /weather/{city}:
            get:
              summary: Shows the forecast for a city
              parameters:
                - { name: city, in: path, required: true, schema: { type: string }, example: oslo }
                - { name: days, in: query, description: How far ahead, schema: { type: integer, minimum: 1, maximum: 7 } }
              responses: { "200": { description: The forecast } }
  - name: per-consumer
    rate-limit: { key: consumer, rate: 100/s, burst: 100 }
  # Prices are for a million tokens. Each response of the demo's model costs 0.01.
  - name: five-cents
    budget:
      key: consumer
      amount: 0.055
      per: month
      prices: { demo: { input: 2.50, output: 10, max-output: 1000 } }
  - name: no-server-field
    headers:
      response: { remove: [Server] }
  # Pages of this origin may call, with a key; the gateway handles their preflight requests.
  - name: pages
    cors: { origins: ["https://app.example.com"], headers: [X-Api-Key], expose: [RateLimit] }
  - name: careful
    security-headers: {}
  - name: small
    request-limits: { body: 1MiB, uri: 2KiB }
  # Backends use JSON; clients choose their format.
  - name: formats
    transform:
      request: { accept: [application/json, application/xml, application/yaml], to: application/json }
      response: { formats: [application/json, application/xml, application/yaml] }
  # The backends send no caching headers; their responses are cached for a minute.
  - name: stored
    cache: { memory: 16MiB, default-ttl: 1m }

apis:
  # /orders/v1/... and /orders/v2/...; v1 is deprecated, and its responses carry deprecation headers.
  - name: orders
    path: /orders
    versioning: { by: path }
    versions:
      - { name: v1, to: demo, deprecated: 2026-06-01, sunset: 2027-06-01 }
      - { name: v2, to: demo-next, default: true }
      # v0 is no longer deployed; its requests are translated to v2 and back.
      - name: v0
        deprecated: 2025-01-01
        adapt: { from: v2, response: [{ rename: { from: /backend, to: /server } }] }

routes:
  - name: hello
    match: { path: /hello/** }
    policies: [no-server-field]
    to: demo

  - name: sticky
    match: { path: /sticky/** }
    to: demo-cookie

  - name: learned
    match: { path: /learned/** }
    to: demo-learned

  - name: limited
    match: { path: /limited/** }
    policies: [five-a-second]
    to: demo

  # curl -H 'X-Api-Key: demo-key' ...
  - name: private
    match: { path: /private/** }
    policies: [pages, careful, small, signed-in, no-customers, per-consumer]
    to: demo

  - name: model
    match: { path: /v1/chat/completions }
    policies: [signed-in, no-customers, five-cents]
    to: demo

  # Customers sign up for the plans below, and call /weather with their own keys.
  - name: portal
    match: { path: /portal/** }
    policies: [login]
    portal: { name: Weather API, colour: "#0f766e", plans: [free, business] }

  - name: weather
    match: { path: /weather/** }
    policies: [signed-in, weather-api]
    to: demo

  # A logout leads here.
  - name: home
    match: { path: { regex: "^/$" } }
    redirect: { status: 302, location: /portal/ }

  - name: formats
    match: { path: /formats/** }
    policies: [formats]
    to: demo

  - name: cached
    match: { path: /cached/** }
    policies: [stored]
    to: demo

  # One request in ten goes to the next version.
  - name: canary
    match: { path: /canary/**, methods: [GET, HEAD] }
    to:
      - { upstream: demo, weight: 90 }
      - { upstream: demo-next, weight: 10 }

  # The backend sees /shop as /store. Without that prefix, /shop/private would get around the route private.
  - name: shop
    match: { path: /shop/** }
    path-rewrite: { prefix: /shop, replacement: /store }
    request-headers: { set: { X-Shop: weir } }
    to: demo

  - name: old
    match: { path: /old/** }
    redirect: { status: 308, location: /hello/new }

  - name: ping
    match: { path: /ping, methods: [GET, HEAD] }
    respond: { status: 200, body: "pong\n", content-type: text/plain; charset=utf-8 }

plans:
  - { name: free, description: To try it out, routes: [weather], quota: { requests: 10, per: month } }
  - name: business
    description: For production use
    routes: [weather]
    rate: 100/s
    quota: { requests: 100000, per: month }
    price: { fixed: 49, included: 10000, unit: 0.002 }
    approval: true

consumers:
  - name: demo
    groups: [people]
    api-keys:
      - { sha256: c48a01f49fd0f2cc404bc3cbbc80e91457a3d41bb429a695243de4c61794155c } # printf %s demo-key | sha256sum
