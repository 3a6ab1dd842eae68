# This module's operations of the admin API. ./weir docs --update makes openapi.json from them; OpenApiFile.java explains the form.

GET /v1/revocations:
  id: revocations
  query:
    kind:
      description: only revocations of this kind
      schema:
        type: string
        enum: [api-key, signature-key, consumer, token, session]
    after: returns results after this id
    limit:
      description: maximum number of results
      schema: {type: integer, minimum: 1, maximum: 1000, default: 100}
  responses:
    200: {description: in the order of ids, application/json: Revocations}
  problems: [400]

POST /v1/revocations:
  id: revoke
  body:
    application/json:
      title: NewRevocation
      type: object
      description: The credential to revoke.
      properties:
        kind:
          type: string
          enum: [api-key, signature-key, consumer, token, session]
        value: {type: string, description: 'for api-key the SHA-256 of the key in hex, for signature-key its id'}
        expires: {type: string, description: 'when the revocation expires; by default 90 days from now for session, never for the others', format: date-time}
      required: [kind, value]
  responses:
    200: {description: in effect on all nodes, application/json: Revoked}
    202: {description: stored on disk; not yet in effect on the members listed as missing, application/json: Revoked}
  problems: [400, 409, 413, 415, 503]

DELETE /v1/revocations/{id}:
  id: deleteRevocation
  path: {id: an id from GET /v1/revocations}
  responses:
    200: {description: in effect on all nodes, application/json: Applied}
    202: {description: stored on disk; not yet in effect on the members listed as missing, application/json: Applied}
  problems: [404, 503]

GET /v1/consumers/{name}/keys:
  id: listKeys
  path: {name: the name of the consumer}
  responses:
    200: {description: the keys, application/json: ApiKeys}
  problems: [400, 404]

GET /v1/login:
  id: loginOffer
  responses:
    200: {description: the result, application/json: LoginOffer}
  problems: [400]

POST /v1/login:
  id: beginLogin
  body:
    application/json:
      type: object
      required: [redirectUri]
      properties:
        redirectUri: {type: string}
  responses:
    200: {description: the result, application/json: LoginStart}
  problems: [400, 403, 404, 413, 415, 421, 429, 503]

POST /v1/login/session:
  id: finishLogin
  body:
    application/json:
      type: object
      required: [ticket, state, code]
      properties:
        ticket: {type: string}
        state: {type: string}
        code: {type: string}
        iss: {type: string}
  responses:
    200: {description: the result, application/json: LoginSession}
  problems: [400, 401, 403, 404, 413, 415, 421, 429, 503]

DELETE /v1/login/session:
  id: endLogin
  responses:
    200: {description: the result, application/json: LoginEnd}
  problems: [400, 404, 503]

GET /v1/signing-keys:
  id: signingKeys
  responses:
    200: {description: the result, application/json: SigningKeys}
  problems: [400]
