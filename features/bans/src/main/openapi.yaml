# This module's operations of the admin API. ./weir docs --update makes openapi.json from them; OpenApiFile.java explains the form.

GET /v1/bans:
  id: bans
  query:
    policy: only those of this policy
    address: only those that overlap with this address or network
    consumer: only those of this consumer
    limit: default 100
  responses:
    200: {description: the newest first, application/json: Bans}
  problems: [400, 404]

POST /v1/bans:
  id: addBan
  body:
    application/json:
      title: NewBan
      type: object
      description: It has either an address or a consumer.
      properties:
        address: {type: string, description: an address or a network}
        consumer: {type: string, description: 'the name of a consumer, or the subject of a token'}
        policy: {type: string, description: by default all policies that can enforce it}
        for: {type: string, description: 1s to 365d; by default that of the policy}
        reason: {type: string, description: up to 120 characters}
  responses:
    200: {description: in effect on all nodes, application/json: BansChanged}
    202: {description: stored on disk; not yet in effect on the members listed as missing, application/json: BansChanged}
  problems: [400, 404, 409, 413, 415, 503]

DELETE /v1/bans:
  id: liftBans
  query:
    policy: only those of this policy
    address: those within this address or network
    consumer: those of this consumer
    all: true for those of all clients
  responses:
    200: {description: in effect on all nodes, application/json: BansChanged}
    202: {description: stored on disk; not yet in effect on the members listed as missing, application/json: BansChanged}
  problems: [400, 404, 503]
