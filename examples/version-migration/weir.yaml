# Serves v1 and v2 clients although only v3 is deployed; README.md beside this file has the commands.
weir: 1
listeners:
  - { name: public, address: "127.0.0.1:8080" }
upstreams:
  - { name: orders, endpoints: ["127.0.0.1:9501"] }
apis:
  - name: orders
    path: /orders
    versioning: { by: path }
    versions:
      - { name: v3, to: orders, default: true }
      # v2 had the customer's id at the top level of the order, and states in lower case.
      - name: v2
        deprecated: 2026-06-01
        adapt:
          from: v3
          request:
            - move: { from: /customerId, to: /customer/id }
            - map: { at: /state, values: { open: OPEN, done: CLOSED } }
          response:
            - move: { from: /customer/id, to: /customerId }
            - drop: /customer
            - map: { at: /state, values: { OPEN: open, CLOSED: done } }
          examples:
            - { request: { customerId: c1, state: open }, becomes: { customer: { id: c1 }, state: OPEN } }
            - { response: { customer: { id: c1, name: Ann }, state: CLOSED }, becomes: { customerId: c1, state: done } }
      # v1 had other names again, sent the page in the body, and returned 200 for a new order.
      - name: v1
        deprecated: 2026-01-01
        sunset: 2027-01-01
        adapt:
          from: v2
          request:
            - path: { from: "/{id}/lines", to: "/{id}/items" }
            - rename: { from: /customer, to: /customerId }
            - move: { from: /page, to: "query:page" }
          response:
            - rename: { from: /customerId, to: /customer }
            - status: { 201: 200 }
          errors:
            - rename: { from: /detail, to: /error }
          examples:
            - { request: { customer: c1 }, becomes: { customerId: c1 } }
            - { response: { customerId: c1 }, status: 201, becomes: { customer: c1 } }
            - { response: { status: 404, detail: no such order }, status: 404, becomes: { status: 404, error: no such order } }
