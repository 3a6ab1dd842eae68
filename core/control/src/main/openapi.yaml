# This module's operations of the admin API. ./weir docs --update makes openapi.json from them; OpenApiFile.java explains the form.

GET /health/live:
  id: live
  responses:
    200: {description: the check passed, application/json: Ready}
    503: {description: the check failed, application/json: Ready}

GET /health/ready:
  id: ready
  responses:
    200: {description: the check passed, application/json: Ready}
    503: {description: the node is not ready, application/json: Ready}

GET /metrics:
  id: metrics
  responses:
    200: {description: the metrics, text/plain: string}

GET /v1/openapi.json:
  id: openapi
  responses:
    200: {description: the description, application/json: object}

GET /v1/nodes/self:
  id: self
  responses:
    200: {description: the node, application/json: Node}

GET /v1/config:
  id: config
  header: {If-None-Match: the ETag of the client's copy, Accept: application/yaml or application/json}
  responses:
    200:
      description: the configuration; secrets are references or hashes
      headers:
        ETag:
          description: the revision, e.g. "r12"
          schema: {type: string}
      application/json: object
      application/yaml: string
    304: {description: not modified}
  problems: [406]

PUT /v1/config:
  id: putConfig
  query:
    dry-run:
      description: validates on every node without applying the change
      schema: {type: boolean}
    accept: 'a name of toAccept of a dry run, or *; may be repeated'
    no-new-access:
      description: fails with 409 if anyone gains access to a route
      schema: {type: boolean}
    confirm: roll back unless confirmed within this time, such as 5m
  header: {If-Match: only while this revision is live, X-Weir-Message: 'the reason, for the history'}
  body: {application/json: object, application/yaml: string}
  responses:
    200:
      description: the configuration is live on all nodes
      headers:
        ETag:
          description: the revision, e.g. "r12"
          schema: {type: string}
      application/json: ConfigChange
  problems: [400, 409, 412, 413, 415, 422, 503, 504]

GET /v1/config/schema:
  id: configSchema
  responses:
    200: {description: draft 7, application/json: object}

GET /v1/config/revisions:
  id: revisions
  responses:
    200: {description: the newest first, application/json: Revisions}

GET /v1/config/revisions/{id}:
  id: revision
  path: {id: the id from the list of revisions}
  header: {Accept: application/yaml or application/json}
  query: {part: the name of a part; by default main}
  responses:
    200: {description: the configuration; secrets are references or hashes, application/json: object, application/yaml: string}
  problems: [404, 406]

GET /v1/routes:
  id: routes
  responses:
    200: {description: the routes, application/json: Routes}

GET /v1/access:
  id: access
  query:
    route: only this route, or the versions of this API
    consumer: what this consumer can reach
    group: what a consumer with only this group can reach
    plan: what a consumer with only this plan can reach
    anonymous:
      description: what a client without a credential can reach
      schema: {type: boolean}
  responses:
    200: {description: the ways into the routes, application/json: Access}
  problems: [400, 404]

GET /v1/tokens:
  id: tokens
  responses:
    200: {description: 'the tokens, without their secrets', application/json: Tokens}

POST /v1/tokens:
  id: createToken
  body:
    application/json:
      title: NewToken
      type: object
      description: A token to create.
      properties:
        name: {type: string, description: a unique name for the token's user}
        role:
          type: string
          enum: [viewer, operator, admin, consumers, preview]
        expires: {type: string, description: by default the token never expires, format: date-time}
        part: {type: string, description: the only part of the configuration that this admin can change}
      required: [name, role]
  responses:
    201: {description: all nodes have the change, application/json: IssuedToken}
    202: {description: stored on disk; the members listed as missing have not confirmed it yet, application/json: IssuedToken}
  problems: [400, 409, 413, 415, 503]

DELETE /v1/tokens/{id}:
  id: revokeToken
  path: {id: 'an id from GET /v1/tokens, or node-NAME for the token of a node that is no longer a member'}
  responses:
    200: {description: in effect on all nodes, application/json: Applied}
    202: {description: stored on disk; not yet in effect on the members listed as missing, application/json: Applied}
  problems: [404, 409, 503]

GET /v1/audit:
  id: audit
  query:
    since:
      description: from this time on
      schema: {type: string, format: date-time}
    after: returns results after this id
    limit:
      description: maximum number of results
      schema: {type: integer, minimum: 1, maximum: 1000, default: 100}
    who: only entries of this caller
    newest:
      description: the newest entry first
      schema: {type: boolean}
  responses:
    200: {description: 'entries, the oldest first', application/json: Audit}
  problems: [400]

GET /v1/usage:
  id: usage
  query: {from: 'a time, a date, or how long ago; by default an hour before to', to: exclusive; by default now, step: 'minute, hour or day', compare: true adds the period before, format: json or csv, zone: 'the time zone of dates and days; by default the offset of from, or UTC', by: 'any of api, version, route, upstream, endpoint, consumer, key, method, status, outcome, region, country, asn, separated by commas', sort: 'requests, errors, bytes or p99', top: number of keys, country: only clients in this country, asn: only clients in this autonomous system, region: only requests to the nodes of this region, api: only requests with this api, version: only requests with this version, route: only requests with this route, upstream: only requests with this upstream, consumer: only requests with this consumer, method: only requests with this method, status: 'only this class, such as 5xx', endpoint: only this endpoint, key: 'only this API key, by its name', outcome: 'forwarded, cached, denied, unrouted, failed or local'}
  responses:
    200: {description: 'requests, errors, bytes and latency of all nodes in a period', application/json: Usage, text/csv: string}
  problems: [400]

GET /v1/usage/live:
  id: liveUsage
  query: {seconds: 1 to 10, endpoint: only requests to this endpoint, by: 'any of api, version, route, upstream, endpoint, consumer, key, method, status, outcome, region, country, asn, separated by commas', sort: 'requests, errors, bytes or p99', top: number of keys, country: only clients in this country, asn: only clients in this autonomous system, region: only requests to the nodes of this region, api: only requests with this api, version: only requests with this version, route: only requests with this route, upstream: only requests with this upstream, consumer: only requests with this consumer, method: only requests with this method, status: 'only this class, such as 5xx', key: 'only this API key, by its name', outcome: 'forwarded, cached, denied, unrouted, failed or local'}
  responses:
    200: {description: the same for the next seconds, application/json: Usage}
  problems: [400]

GET /v1/config/parts:
  id: listParts
  responses:
    200: {description: lists the parts, application/json: Parts}
  problems: [400, 404]

PATCH /v1/config/parts:
  id: patchParts
  query:
    dry-run: 'true: check on all nodes, without a change'
    accept: 'a name of toAccept of a dry run, or *; may be repeated'
    no-new-access:
      description: fails with 409 if anyone gains access to a route
      schema: {type: boolean}
    confirm: roll back unless confirmed within this time, such as 5m
  header: {X-Weir-Message: 'the reason, for the history', If-Match: 'the ETag of the revision, part or object'}
  body: {application/json: object, application/yaml: object, application/merge-patch+json: object}
  responses:
    200: {description: changes several parts in one revision, application/json: ConfigChange}
  problems: [400, 404, 409, 412, 415, 422, 503]

GET /v1/config/parts/{name}:
  id: getPart
  responses:
    200: {description: the text of a part, application/json: object, application/yaml: string}
  problems: [400, 404]

PUT /v1/config/parts/{name}:
  id: putPart
  query:
    dry-run: 'true: check on all nodes, without a change'
    accept: 'a name of toAccept of a dry run, or *; may be repeated'
    no-new-access:
      description: fails with 409 if anyone gains access to a route
      schema: {type: boolean}
    confirm: roll back unless confirmed within this time, such as 5m
  header: {X-Weir-Message: 'the reason, for the history', If-Match: 'the ETag of the revision, part or object', If-None-Match: '*: only if it does not exist'}
  body: {application/json: object, application/yaml: object}
  responses:
    200: {description: creates or replaces a part, application/json: ConfigChange}
  problems: [400, 404, 409, 412, 415, 422, 503]

DELETE /v1/config/parts/{name}:
  id: deletePart
  query:
    dry-run: 'true: check on all nodes, without a change'
    accept: 'a name of toAccept of a dry run, or *; may be repeated'
    no-new-access:
      description: fails with 409 if anyone gains access to a route
      schema: {type: boolean}
    confirm: roll back unless confirmed within this time, such as 5m
  header: {X-Weir-Message: 'the reason, for the history', If-Match: 'the ETag of the revision, part or object'}
  responses:
    200: {description: deletes a part, application/json: ConfigChange}
  problems: [400, 404, 409, 412, 422, 503]

GET /v1/config/revisions/{id}/diff:
  id: diffRevisions
  query: {to: 'a revision or live; without it, what this revision changed'}
  responses:
    200: {description: compares two revisions, application/json: RevisionDiff}
  problems: [400, 404]

POST /v1/config/revisions/{id}/restore:
  id: restoreRevision
  query:
    dry-run: 'true: check on all nodes, without a change'
    accept: 'a name of toAccept of a dry run, or *; may be repeated'
    no-new-access:
      description: fails with 409 if anyone gains access to a route
      schema: {type: boolean}
    confirm: roll back unless confirmed within this time, such as 5m
    part: the name of a part
  header: {X-Weir-Message: 'the reason, for the history', If-Match: 'the ETag of the revision, part or object'}
  responses:
    200: {description: restores a revision, application/json: ConfigChange}
  problems: [400, 404, 409, 412, 422, 503]

POST /v1/config/reload:
  id: reloadConfig
  query:
    dry-run: 'true: check on all nodes, without a change'
    accept: 'a name of toAccept of a dry run, or *; may be repeated'
    no-new-access:
      description: fails with 409 if anyone gains access to a route
      schema: {type: boolean}
    confirm: roll back unless confirmed within this time, such as 5m
    if-changed:
      description: applies only the files that have changed since they were last in force from this node
      schema: {type: boolean}
    take-over:
      description: also applies a file that has never been in force from this node
      schema: {type: boolean}
  header: {X-Weir-Message: 'the reason, for the history', If-Match: 'the ETag of the revision, part or object'}
  responses:
    200: {description: applies the configuration file of this node, application/json: ConfigChange}
  problems: [400, 409, 412, 422, 503]

GET /v1/config/confirm:
  id: getConfirmation
  responses:
    200: {description: the change that waits for confirmation, application/json: Confirmation}
  problems: [400, 404]

POST /v1/config/confirm:
  id: confirmChange
  query:
    dry-run: 'true: check on all nodes, without a change'
    no-new-access:
      description: fails with 409 if anyone gains access to a route
      schema: {type: boolean}
    base: only the pending change with this base
  header: {X-Weir-Message: 'the reason, for the history', If-Match: 'the ETag of the revision, part or object'}
  responses:
    200: {description: keeps the pending change, application/json: ConfigChange}
  problems: [400, 404, 409, 412, 422, 503]

DELETE /v1/config/confirm:
  id: rollBackChange
  query:
    dry-run: 'true: check on all nodes, without a change'
    no-new-access:
      description: fails with 409 if anyone gains access to a route
      schema: {type: boolean}
    base: only the pending change with this base
  header: {X-Weir-Message: 'the reason, for the history', If-Match: 'the ETag of the revision, part or object'}
  responses:
    200: {description: rolls the pending change back, application/json: ConfigChange}
  problems: [400, 404, 409, 412, 422, 503]

GET /v1/config/{section}:
  id: listObjects
  query: {part: the name of a part}
  responses:
    200: {description: lists the objects of a section, application/json: ConfigObjects}
  problems: [400, 404]

GET /v1/config/{section}/{name}:
  id: getObject
  responses:
    200: {description: an object as it is configured, application/json: object, application/yaml: string}
  problems: [400, 404]

PUT /v1/config/{section}/{name}:
  id: putObject
  query:
    dry-run: 'true: check on all nodes, without a change'
    accept: 'a name of toAccept of a dry run, or *; may be repeated'
    no-new-access:
      description: fails with 409 if anyone gains access to a route
      schema: {type: boolean}
    confirm: roll back unless confirmed within this time, such as 5m
    part: the name of a part
  header: {X-Weir-Message: 'the reason, for the history', If-Match: 'the ETag of the revision, part or object', If-None-Match: '*: only if it does not exist'}
  body: {application/json: object, application/yaml: object}
  responses:
    200: {description: creates or replaces an object, application/json: ConfigChange}
    201: {description: created, application/json: ConfigChange}
  problems: [400, 404, 409, 412, 415, 422, 503]

PATCH /v1/config/{section}/{name}:
  id: patchObject
  query:
    dry-run: 'true: check on all nodes, without a change'
    accept: 'a name of toAccept of a dry run, or *; may be repeated'
    no-new-access:
      description: fails with 409 if anyone gains access to a route
      schema: {type: boolean}
    confirm: roll back unless confirmed within this time, such as 5m
    part: the name of a part
  header: {X-Weir-Message: 'the reason, for the history', If-Match: 'the ETag of the revision, part or object'}
  body: {application/json: object, application/yaml: object, application/merge-patch+json: object}
  responses:
    200: {description: changes fields of an object, application/json: ConfigChange}
  problems: [400, 404, 409, 412, 415, 422, 503]

DELETE /v1/config/{section}/{name}:
  id: deleteObject
  query:
    dry-run: 'true: check on all nodes, without a change'
    accept: 'a name of toAccept of a dry run, or *; may be repeated'
    no-new-access:
      description: fails with 409 if anyone gains access to a route
      schema: {type: boolean}
    confirm: roll back unless confirmed within this time, such as 5m
    part: the name of a part
  header: {X-Weir-Message: 'the reason, for the history', If-Match: 'the ETag of the revision, part or object'}
  responses:
    200: {description: deletes an object, application/json: ConfigChange}
  problems: [400, 404, 409, 412, 422, 503]

GET /v1/config/upstreams/{name}/endpoints/{endpoint}:
  id: getEndpoint
  responses:
    200: {description: an endpoint as it is configured, application/json: object, application/yaml: string}
  problems: [400, 404]

PUT /v1/config/upstreams/{name}/endpoints/{endpoint}:
  id: putEndpoint
  query:
    dry-run: 'true: check on all nodes, without a change'
    accept: 'a name of toAccept of a dry run, or *; may be repeated'
    no-new-access:
      description: fails with 409 if anyone gains access to a route
      schema: {type: boolean}
    confirm: roll back unless confirmed within this time, such as 5m
    part: the name of a part
  header: {X-Weir-Message: 'the reason, for the history', If-Match: 'the ETag of the revision, part or object', If-None-Match: '*: only if it does not exist'}
  body: {application/json: object, application/yaml: object}
  responses:
    200: {description: creates or replaces an endpoint, application/json: ConfigChange}
    201: {description: created, application/json: ConfigChange}
  problems: [400, 404, 409, 412, 415, 422, 503]

PATCH /v1/config/upstreams/{name}/endpoints/{endpoint}:
  id: patchEndpoint
  query:
    dry-run: 'true: check on all nodes, without a change'
    accept: 'a name of toAccept of a dry run, or *; may be repeated'
    no-new-access:
      description: fails with 409 if anyone gains access to a route
      schema: {type: boolean}
    confirm: roll back unless confirmed within this time, such as 5m
    part: the name of a part
  header: {X-Weir-Message: 'the reason, for the history', If-Match: 'the ETag of the revision, part or object'}
  body: {application/json: object, application/yaml: object, application/merge-patch+json: object}
  responses:
    200: {description: changes fields of an endpoint, application/json: ConfigChange}
  problems: [400, 404, 409, 412, 415, 422, 503]

DELETE /v1/config/upstreams/{name}/endpoints/{endpoint}:
  id: deleteEndpoint
  query:
    dry-run: 'true: check on all nodes, without a change'
    accept: 'a name of toAccept of a dry run, or *; may be repeated'
    no-new-access:
      description: fails with 409 if anyone gains access to a route
      schema: {type: boolean}
    confirm: roll back unless confirmed within this time, such as 5m
    part: the name of a part
  header: {X-Weir-Message: 'the reason, for the history', If-Match: 'the ETag of the revision, part or object'}
  responses:
    200: {description: deletes an endpoint, application/json: ConfigChange}
  problems: [400, 404, 409, 412, 422, 503]

POST /v1/consumers/{name}/keys:
  id: addKey
  path: {name: the name of the consumer}
  header: {If-Match: an ETag that the consumer must have}
  body: {required: false, description: 'the fields of an item of api-keys. Without sha256, the node makes a key', application/json: object}
  responses:
    201: {description: added, application/json: NewApiKey}
  problems: [400, 404, 409, 412, 415, 503]

POST /v1/config/revisions/{id}/revert:
  id: revertRevision
  query:
    dry-run: 'true: check on all nodes, without a change'
    accept: 'a name of toAccept of a dry run, or *; may be repeated'
    no-new-access:
      description: fails with 409 if anyone gains access to a route
      schema: {type: boolean}
    confirm: roll back unless confirmed within this time, such as 5m
  header: {X-Weir-Message: 'the reason, for the history', If-Match: 'the ETag of the revision, part or object'}
  responses:
    200: {description: restores a revision, application/json: ConfigChange}
  problems: [400, 404, 409, 412, 422, 503]

GET /v1/consumers:
  id: listConsumers
  query:
    search: words that all occur in the name, the name of the contact, the e-mail address or the external-id
    prefix: only names that start with it
    plan: only this plan
    group: only members of this group
    external-id: only the consumer with this id
    after: the next of the previous page
    limit:
      description: maximum number of results
      schema: {type: integer, minimum: 1, maximum: 1000, default: 100}
  responses:
    200:
      description: by name
      application/json:
        type: object
        required: [consumers, next]
        properties:
          consumers:
            type: array
            items: {type: object, description: the fields of a consumer in GET /v1/config/schema}
          next: {type: string, description: empty on the last page}
  problems: [400]

POST /v1/consumers:
  id: importConsumers
  query:
    merge:
      description: each line is a merge patch, in which a key of a list keeps the fields that are not stated
      schema: {type: boolean, default: false}
  header: {Weir-Import: 'words separated by commas. For a file in several requests: more, or last. For lines from CSV: text'}
  body: {description: a consumer in JSON on each line; application/x-ndjson is accepted too, application/octet-stream: binary}
  responses:
    200: {description: all lines that are not rejected are stored, application/json: ImportedConsumers}
  problems: [400, 415, 503]

GET /v1/consumers/{name}:
  id: getConsumer
  path: {name: the name of the consumer}
  responses:
    200:
      description: with its ETag
      application/json: {type: object, description: the fields of a consumer in GET /v1/config/schema}
  problems: [400, 404]

PUT /v1/consumers/{name}:
  id: putConsumer
  path: {name: the name of the consumer}
  header: {If-Match: an ETag that the consumer must have, If-None-Match: '* if it must not exist'}
  body:
    description: the consumer
    application/json: {type: object, description: the fields of a consumer in GET /v1/config/schema}
  responses:
    200:
      description: in effect on all nodes but those in the header Weir-Missing
      application/json: {type: object, description: the fields of a consumer in GET /v1/config/schema}
    201:
      description: created
      application/json: {type: object, description: the fields of a consumer in GET /v1/config/schema}
  problems: [400, 409, 412, 413, 415, 503]

PATCH /v1/consumers/{name}:
  id: patchConsumer
  path: {name: the name of the consumer}
  header: {If-Match: an ETag that the consumer must have}
  body: {description: RFC 7396, application/merge-patch+json: object}
  responses:
    200:
      description: in effect on all nodes but those in the header Weir-Missing
      application/json: {type: object, description: the fields of a consumer in GET /v1/config/schema}
  problems: [400, 404, 409, 412, 413, 415, 503]

DELETE /v1/consumers/{name}:
  id: deleteConsumer
  path: {name: the name of the consumer}
  header: {If-Match: an ETag that the consumer must have}
  responses:
    200: {description: deleted, application/json: ConsumerDeletion}
  problems: [400, 404, 409, 412, 503]

DELETE /v1/consumers/{name}/keys/{key}:
  id: deleteKey
  path: {name: the name of the consumer, key: its name or its SHA-256}
  header: {If-Match: an ETag that the consumer must have}
  responses:
    200: {description: deleted, application/json: ConsumerDeletion}
  problems: [400, 404, 409, 412, 503]

POST /v1/config/move-consumers:
  id: moveConsumers
  query: {name: 'may be repeated; default: all'}
  responses:
    200: {description: 'stored, and removed from the configuration', application/json: MovedConsumers}
  problems: [400, 404, 409, 503]

GET /v1/usage/consumers:
  id: usageOfConsumers
  query:
    from:
      description: 'the first UTC day; default: today'
      schema: {type: string, format: date}
    to:
      description: 'the day after the last; default: tomorrow'
      schema: {type: string, format: date}
    prefix: only names that start with it
    after: the next of the previous page
    limit:
      description: maximum number of names; a name has one more row for each former consumer
      schema: {type: integer, minimum: 1, maximum: 10000, default: 1000}
  responses:
    200: {description: by name, application/json: ConsumerUsage}
  problems: [400, 503]

GET /v1/spend:
  id: spend
  query: {from: 'a date; default: the start of this month', to: 'a date, exclusive; default: tomorrow', by: 'consumer, model, or both', consumer: only this consumer, model: 'only this model, or tool:NAME', prefix: only consumers whose name starts with this, top: only the first rows, format: json or csv}
  responses:
    200: {description: the result, application/json: Spend, text/csv: string}
  problems: [400, 503]

PUT /v1/config/sources/{name}:
  id: putSource
  path: {name: 'the name under which the folder owns its parts, such as folder'}
  query:
    dry-run: 'true: check on all nodes, without a change'
    accept: 'a name of toAccept of a dry run, or *; may be repeated'
    no-new-access:
      description: fails with 409 if anyone gains access to a route
      schema: {type: boolean}
    confirm: roll back unless confirmed within this time, such as 5m
    take-over:
      description: also replaces parts of another source
      schema: {type: boolean}
  header: {X-Weir-Message: 'the reason, for the history', If-Match: the ETag of the revision}
  body:
    application/json:
      title: Folder
      type: object
      additionalProperties: false
      properties:
        parts: {description: the texts of the new and the changed parts, type: object, additionalProperties: {type: string}}
        keep: {description: the other parts of the folder, type: array, items: {type: string}}
        files:
          description: the SHA-256 of the new and the changed files by path; null for one that is gone
          type: object
          additionalProperties: {type: [string, 'null']}
  responses:
    200: {description: the parts of the source are those of the folder, application/json: ConfigChange}
  problems: [400, 404, 409, 412, 413, 415, 422, 503]

GET /v1/config/files:
  id: listFiles
  query: {revision: an id of the history; by default the live revision}
  responses:
    200: {description: the bundled files, application/json: Files}
  problems: [400, 404]

POST /v1/files/references:
  id: findReferences
  body: {application/json: object}
  responses:
    200: {description: the files and folders that the parts name, application/json: BundleReferences}
  problems: [400, 404, 413, 415, 422]

POST /v1/files/missing:
  id: findMissingContents
  body: {application/json: MissingContents}
  responses:
    200: {description: those of the digests that have to be uploaded, application/json: MissingContents}
  problems: [400, 415, 422, 503]

PUT /v1/files/{sha256}:
  id: putContent
  path: {sha256: the digest of the content in lower-case hex}
  body: {application/octet-stream: binary}
  responses:
    200: {description: 'the content is stored, for an hour unless a revision names it', application/json: StoredContent}
  problems: [400, 409, 413, 422, 503]

GET /v1/files/{sha256}:
  id: getContent
  path: {sha256: the digest of the content in lower-case hex}
  responses:
    200: {description: the content, application/octet-stream: binary}
  problems: [400, 404]

GET /v1/secrets:
  id: listSecrets
  responses:
    200: {description: 'the named secrets, without their values', application/json: Secrets}
  problems: [400]

PUT /v1/secrets/{name}:
  id: putSecret
  body: {application/octet-stream: binary}
  responses:
    200: {description: all nodes have the value, application/json: SecretChange}
    202: {description: 'it is stored, and some nodes get it later', application/json: SecretChange}
  problems: [400, 409, 413, 422, 503]

DELETE /v1/secrets/{name}:
  id: deleteSecret
  responses:
    200: {description: the secret is deleted on all nodes, application/json: SecretChange}
    202: {description: 'it is deleted, and some nodes follow later', application/json: SecretChange}
  problems: [400, 404, 409, 503]
