# This module's operations of the admin API. ./weir docs --update makes openapi.json from them; OpenApiFile.java explains the form.

GET /v1/budgets:
  id: budgets
  query:
    policy: 'a budget policy; default: all, or with a key those of that consumer and its team'
    key: 'a consumer, an address, ... depending on the policy''s key; default: all that are known'
  responses:
    200: {description: the result, application/json: Budgets}
  problems: [400, 404, 503]

POST /v1/budgets/{policy}/top-ups:
  id: topUp
  path: {policy: a budget policy}
  body:
    application/json:
      type: object
      properties:
        key: {type: string}
        amount: {type: string}
        id: {type: string}
      required: [key, amount]
  responses:
    200: {description: the result, application/json: TopUp}
  problems: [400, 404, 413, 415, 503]
