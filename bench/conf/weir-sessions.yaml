weir: 1
listeners:
  - { name: public, address: "127.0.0.1:@WEIR@" }
upstreams:
  - name: plain
    endpoints: ["127.0.0.1:@BACKEND@", "127.0.0.1:@SECOND@"]
  - name: sticky
    endpoints: ["127.0.0.1:@BACKEND@", "127.0.0.1:@SECOND@"]
    sticky: { key: "header:X-Session", idle: 1h }
routes:
  - { name: plain, match: { path: /plain }, to: plain }
  - { name: sticky, match: { path: /sticky/** }, to: sticky }
