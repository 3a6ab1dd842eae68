# This module's operations of the admin API. ./weir docs --update makes openapi.json from them; OpenApiFile.java explains the form.

GET /v1/upstreams:
  id: upstreams
  responses:
    200: {description: the upstreams, application/json: Upstreams}

POST /v1/upstreams/{upstream}/endpoints/{endpoint}/drain:
  id: drain
  path: {upstream: the name of the API, endpoint: 'host:port'}
  query:
    sessions:
      description: sticky clients of the endpoint stay there, or move to another endpoint with their next request
      schema:
        type: string
        enum: [stay, move]
        default: stay
  responses:
    200: {description: the endpoint is draining on all nodes, application/json: Drained}
    202: {description: stored on disk; the members listed as missing have not confirmed it yet, application/json: Drained}
  problems: [400, 404]

POST /v1/upstreams/{upstream}/endpoints/{endpoint}/undrain:
  id: undrain
  path: {upstream: the name of the API, endpoint: 'host:port'}
  responses:
    200: {description: the endpoint is not draining on any node, application/json: Drained}
    202: {description: stored on disk; the members listed as missing have not confirmed it yet, application/json: Drained}
  problems: [404]

GET /v1/sessions:
  id: sessions
  query:
    upstream: {required: true, description: the name of the upstream}
    limit:
      description: maximum number of results
      schema: {type: integer, minimum: 0, maximum: 1000, default: 100}
    endpoint: lists only the sessions of this endpoint
    after: the value of next in the previous page
  responses:
    200: {description: the sessions, application/json: Sessions}
  problems: [400, 404]

POST /v1/sessions/find:
  id: findSession
  body:
    application/json:
      title: WantedSession
      type: object
      required: [upstream, key]
      properties:
        upstream: {type: string, description: the name of the upstream}
        key: {type: string, description: 'as clients send it, or as it is listed'}
  responses:
    200: {description: the session, application/json: Session}
  problems: [400, 404, 409, 413, 415, 503]

POST /v1/sessions/end:
  id: endSession
  body:
    application/json:
      title: EndingSession
      type: object
      required: [upstream, key]
      properties:
        upstream: {type: string, description: the name of the upstream}
        key: {type: string, description: 'as clients send it, or as it is listed'}
  responses:
    200: {description: the session that has ended, application/json: Session}
  problems: [400, 404, 409, 413, 415, 503]

POST /v1/sessions/move:
  id: moveSession
  body:
    application/json:
      title: MovingSession
      type: object
      required: [upstream, key, endpoint]
      properties:
        upstream: {type: string, description: the name of the upstream}
        key: {type: string, description: 'as clients send it, or as it is listed'}
        endpoint: {type: string, description: 'a healthy endpoint, as host:port'}
  responses:
    200: {description: the session with its new endpoint, application/json: Session}
  problems: [400, 404, 409, 413, 415, 503]

GET /v1/registrations:
  id: registrations
  responses:
    200: {description: the registered endpoints, application/json: Registrations}
  problems: [400]

PUT /v1/upstreams/{upstream}/registrations/{address}:
  id: register
  query: {ttl: {required: true, description: 1s to 7d}, weight: 0 to 1000, zone: zone of the endpoint, region: region of the endpoint}
  responses:
    200: {description: 'adds an endpoint for a time, or renews it', application/json: RegistrationChanged}
    202: {description: 'stored, but not confirmed by all nodes', application/json: RegistrationChanged}
  problems: [400, 404, 409]

DELETE /v1/upstreams/{upstream}/registrations/{address}:
  id: deregister
  responses:
    200: {description: removes a registered endpoint, application/json: RegistrationChanged}
    202: {description: 'stored, but not confirmed by all nodes', application/json: RegistrationChanged}
  problems: [400, 404]

GET /v1/rollouts:
  id: listRollouts
  responses:
    200: {description: newest first, application/json: Rollouts}
  problems: [400, 404]

POST /v1/rollouts/{route}:
  id: startRollout
  query: {dry-run: 'true: check on all nodes, without a change'}
  header: {X-Weir-Message: 'the reason, for the history', If-Match: 'the ETag of the revision, part or object'}
  body:
    application/json:
      title: NewRollout
      type: object
      properties:
        to: {type: string, description: an upstream}
        steps: {type: string, description: 'default: 1%,10%,50%'}
        each: {type: string, description: 'default: 10m'}
        errorMargin: {type: string, description: 'default: 0.5%'}
        latencyMargin: {type: string, description: 'default: 50%'}
      required: [to]
  responses:
    200: {description: the new revision, application/json: ConfigChange}
  problems: [400, 404, 409, 412, 415, 422, 503]

DELETE /v1/rollouts/{route}:
  id: abortRollout
  query: {dry-run: 'true: check on all nodes, without a change'}
  header: {X-Weir-Message: 'the reason, for the history', If-Match: 'the ETag of the revision, part or object'}
  responses:
    200: {description: the new revision, application/json: ConfigChange}
  problems: [400, 404, 409, 412, 422, 503]
