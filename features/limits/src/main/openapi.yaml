# This module's operations of the admin API. ./weir docs --update makes openapi.json from them; OpenApiFile.java explains the form.

GET /v1/concurrency:
  id: concurrencyGet
  responses:
    200: {description: in the order of the configuration, application/json: Concurrency}
  problems: [400]

POST /v1/upstreams/{upstream}/hold:
  id: hold
  query: {for: {required: true, description: 1s to 1h}, queue: how many requests may wait; default 10000, rate: 'at which the waiting requests go on, such as 100/s'}
  responses:
    200: {description: in effect on all nodes, application/json: HoldChanged}
    202: {description: stored on disk; not yet in effect on the members listed as missing, application/json: HoldChanged}
  problems: [400, 404, 503]

POST /v1/upstreams/{upstream}/release:
  id: release
  query: {rate: 'at which the waiting requests go on, such as 100/s'}
  responses:
    200: {description: in effect on all nodes, application/json: HoldChanged}
    202: {description: stored on disk; not yet in effect on the members listed as missing, application/json: HoldChanged}
  problems: [400, 404, 503]

GET /v1/limits:
  id: limit
  query:
    policy: {required: true, description: a rate-limit policy}
    key: {required: true, description: 'a consumer, an address, ... depending on the policy''s key'}
    region: 'for a rate with scope region; default: that of this node'
  responses:
    200: {description: the bucket, application/json: Limit}
  problems: [400, 404]

DELETE /v1/limits:
  id: resetLimit
  query:
    policy: {required: true, description: a rate-limit policy}
    key: {required: true, description: 'a consumer, an address, ... depending on the policy''s key'}
  responses:
    200: {description: the bucket, application/json: Limit}
  problems: [400, 404]

GET /v1/limits/consumers:
  id: consumerLimits
  query: {consumer: only this consumer}
  responses:
    200: {description: how much of their limits the busiest consumers have used, application/json: ConsumerLimits}
  problems: [400]
