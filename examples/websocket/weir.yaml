# WebSockets and server-sent events through Weir; README.md beside this file has the commands.
weir: 1
listeners:
  - { name: public, address: "127.0.0.1:8080", protocols: [http/1.1, h2c] }
upstreams:
  - name: chat
    endpoints: ["127.0.0.1:9301"]
    balance: least-request # an open WebSocket counts for as long as it is open
    timeouts: { idle: 60s } # maximum pause between events
policies:
  # After 10 idle minutes, or after a day, both sides are closed with code 1001.
  - { name: chat-times, websocket: { idle: 10m, lifetime: 1d } }
  # Browsers do not apply CORS to WebSockets: without this any page could open one with its visitor's cookies.
  - { name: own-pages, csrf: { origins: ["http://localhost:8080"] } }
  - { name: no-sockets, websocket: false }
  - { name: per-client, rate-limit: { key: address, rate: 10/s, burst: 20 } } # of handshakes, not of messages
routes:
  - { name: chat, match: { path: /chat }, policies: [chat-times, own-pages, per-client], to: chat }
  - { name: events, match: { path: /events }, policies: [no-sockets], to: chat }
