# This module's operations of the admin API. ./weir docs --update makes openapi.json from them; OpenApiFile.java explains the form.

GET /v1/logs:
  id: logs
  query:
    follow:
      description: streams new requests
      schema: {type: boolean}
    route: name of a route, or API/VERSION
    consumer: name of a consumer
    upstream: name of an upstream
    method: request method
    path: start of the path
    status: statuses such as 429,5xx,400-404
    slower: a duration such as 1s
    limit:
      description: number of earlier requests, up to 10000; default 100, with follow 0
      schema: {type: integer}
  responses:
    200: {description: 'one line of the access log for each request, the oldest first', application/x-ndjson: binary, text/event-stream: string}
  problems: [400]

GET /v1/errors:
  id: listErrors
  query: {state: 'open, regressed, resolved, muted; with commas', status: '4xx, 5xx, reset; with commas', route: a name, upstream: a name, consumer: a name, from: 'a time, a date, or how long ago', to: 'a time, a date, or how long ago', limit: 1 to 1000; default 100, zone: 'the time zone of dates and days; by default the offset of from, or UTC'}
  responses:
    200: {description: the error groups of all nodes, application/json: Errors}
  problems: [400]

GET /v1/errors/{id}:
  id: getError
  query: {consumer: only the samples of this consumer}
  responses:
    200: {description: an error group with its samples, application/json: ErrorDetail}
  problems: [400, 404]

POST /v1/errors/{id}/resolve:
  id: resolveError
  responses:
    200: {description: resolve a group, application/json: ErrorDetail}
  problems: [400, 404]

POST /v1/errors/{id}/reopen:
  id: reopenError
  responses:
    200: {description: reopen a group, application/json: ErrorDetail}
  problems: [400, 404]

POST /v1/errors/{id}/mute:
  id: muteError
  query: {for: 'a duration; default: no end'}
  responses:
    200: {description: mute a group, application/json: ErrorDetail}
  problems: [400, 404]

POST /v1/errors/{id}/comments:
  id: commentOnError
  body:
    application/json:
      title: NewComment
      type: object
      properties:
        text: {type: string, description: at most 2000 characters}
  responses:
    200: {description: comment on a group, application/json: ErrorDetail}
  problems: [400, 404, 413, 415]

GET /v1/alerts:
  id: listAlerts
  responses:
    200: {description: the state of all alerts, application/json: Alerts}
  problems: [400]

POST /v1/alerts/{name}/test:
  id: testAlert
  responses:
    200: {description: send a test notification, application/json: AlertTest}
  problems: [400, 404]
