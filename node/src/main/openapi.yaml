# This module's operations of the admin API. ./weir docs --update makes openapi.json from them; OpenApiFile.java explains the form.

GET /v1/cluster:
  id: cluster
  responses:
    200: {description: the cluster, application/json: Cluster}

GET /v1/cluster/load:
  id: load
  responses:
    200: {description: the nodes that replied, application/json: Load}

DELETE /v1/cluster/cut-off/{name}:
  id: forgetCutOff
  path: {name: 'one of cutOff or lost in GET /v1/cluster, or a voter that is not present'}
  responses:
    200: {description: the cluster, application/json: Cluster}
  problems: [404]

GET /v1/cache:
  id: caches
  responses:
    200: {description: one for each policy, application/json: Caches}
  problems: [400]

DELETE /v1/cache:
  id: purge
  query:
    url:
      description: one URL
      schema: {type: string, format: uri}
    prefix:
      description: a URL prefix
      schema: {type: string, format: uri}
    tag: a tag from Cache-Tag or Surrogate-Key
    all:
      description: everything
      schema: {type: boolean, default: false}
  responses:
    200: {description: in effect on all nodes, application/json: Applied}
    202: {description: not yet in effect on the members listed as missing, application/json: Applied}
  problems: [400, 409, 503]

GET /v1/cache/lookup:
  id: lookup
  query:
    url:
      required: true
      description: the URL that clients use
      schema: {type: string, format: uri}
  responses:
    200: {description: each variant, application/json: StoredAnswers}
  problems: [400]

POST /v1/backup:
  id: backup
  header: {Weir-Include-Secret: 'true: the head has the cluster secret, if a node has generated it'}
  responses:
    200: {description: 'one object a line, not encrypted: head, each entry, each usage, end', application/x-ndjson: binary}
  problems: [400, 409, 503]

POST /v1/restore:
  id: restore
  query: {dry-run: 'true: list the effects, without a change', plan: of a dry run; 409 if it no longer holds, accept: 'a consumer or admin token that gets its access back, or *; may be repeated'}
  body: {description: 'the lines of a backup, without those of rows and usage', application/octet-stream: binary}
  responses:
    200: {description: 'what was changed, or would be', application/json: Restore}
  problems: [400, 409, 413, 422, 503]

POST /v1/restore/usage:
  id: restoreUsage
  body: {description: usage lines of a backup, application/octet-stream: binary}
  responses:
    200: {description: stored on this node; the other core nodes copy it, application/json: RestoredUsage}
  problems: [400, 409, 413, 503]

GET /v1/status:
  id: getStatus
  responses:
    200: {description: 'members, revision, and what is wrong now', application/json: Status}
  problems: [400]

GET /v1/events:
  id: getEvents
  responses:
    200: {description: the status whenever it changes, text/event-stream: string}
  problems: [400]

GET /v1/whoami:
  id: getIdentity
  responses:
    200: {description: the caller's name and role, application/json: Identity}
  problems: [400]

POST /v1/explain:
  id: explain
  body:
    application/json:
      type: object
      required: [url]
      properties:
        method: {type: string}
        url: {type: string}
        body: {type: string}
        client: {type: string}
        listener: {type: string}
        consumer: {type: string}
        headers: {type: object}
  responses:
    200: {description: 'what would happen to a request, without sending it', application/json: Explanation}
  problems: [400, 404, 415]

POST /v1/what-if:
  id: whatIf
  query:
    part: the name of a part; by default main
    source: the body is a folder, as for PUT /v1/config/sources/{name}
    take-over:
      description: with source, also replaces parts of another source
      schema: {type: boolean}
  body: {application/json: object, application/yaml: string}
  responses:
    200: {description: which recent requests a configuration would change, application/json: WhatIf}
  problems: [400, 409, 415, 422]

GET /v1/diagnostics:
  id: getDiagnostics
  responses:
    200: {description: 'ports, clocks, DNS, cluster TLS, file limits, disk and memory of all nodes', application/json: Diagnostics}
  problems: [400]

POST /v1/verifications:
  id: startVerification
  responses:
    202: {description: the nodes have begun, application/json: Verification}
  problems: [400]

GET /v1/verifications/{id}:
  id: getVerification
  responses:
    200: {description: the results so far, application/json: Verification}
  problems: [400, 404]

POST /v1/restore/rows:
  id: restoreRows
  query:
    dry-run:
      description: only count the effects
      schema: {type: boolean, default: false}
    accept: a stored consumer that gets its access back, or *; may be repeated
  body: {description: rows lines of a backup, application/octet-stream: binary}
  responses:
    200: {description: in effect on all reachable nodes, application/json: RestoredRows}
  problems: [400, 409, 413, 503]

GET /v1/backups:
  id: backups
  responses:
    200: {description: the result, application/json: Backups}
  problems: [400, 503]

POST /v1/consumers-from-csv:
  id: consumersFromCsv
  query:
    allow-short-keys:
      description: accepts an api-key below 16 characters, or one that looks like a placeholder
      schema: {type: boolean}
    skip-columns: the columns that are not imported, separated by commas
  body: {text/csv: string}
  responses:
    200: {description: the result, application/json: ConsumerSheet}
  problems: [400, 413]

GET /v1/invitations:
  id: invitations
  responses:
    200: {description: the invitations and their nodes, application/json: Invitations}

POST /v1/invitations:
  id: invite
  body:
    application/json:
      title: NewInvitation
      type: object
      description: An invitation to create. The first one of a single node opens that node to others, and needs its own token.
      properties:
        nodes: {type: integer, description: 'how many nodes it admits, from 1 to 100; by default 1'}
        reusable: {type: boolean, description: admits any number of edge nodes}
        role:
          type: string
          enum: [auto, core, edge]
        expires: {type: string, description: by default in an hour, format: date-time}
        address: {type: string, description: 'the first time, where other nodes reach this one; afterwards, a host that the token names first'}
        port: {type: integer, description: 'the first time, the cluster port; the peer port is the next one'}
  responses:
    201: {description: the invitation with its token, application/json: IssuedInvitation}
  problems: [400, 409, 413, 415, 503]

DELETE /v1/invitations/{id}:
  id: deleteInvitation
  path: {id: an id from GET /v1/invitations}
  responses:
    200: {description: the remaining invitations, application/json: Invitations}
  problems: [404, 503]

PUT /v1/cluster/authority:
  id: adoptAuthority
  body:
    application/json:
      title: AdoptedAuthority
      type: object
      description: The authority that has signed the certificates of all nodes.
      properties:
        pem: {type: string, description: its certificate and its key; never shown again}
      required: [pem]
  responses:
    200: {description: the cluster has stored it, application/json: ClusterAuthority}
  problems: [400, 409, 413, 415, 503]

POST /v1/cluster/authority/rotation:
  id: rotateAuthority
  body:
    application/json:
      title: NextAuthority
      type: object
      description: The authority that replaces the present one. A rotation that is under way goes on.
      properties:
        pem: {type: string, description: its certificate and its key; by default the cluster makes one}
  responses:
    200: {description: the step that the rotation has reached, application/json: ClusterAuthority}
  problems: [400, 409, 413, 415, 503]

POST /v1/cluster/authority/rotation/step:
  id: advanceRotation
  responses:
    200: {description: the step that the rotation has reached; none when it has ended, application/json: ClusterAuthority}
  problems: [409, 503]

POST /v1/nodes/self/isolation:
  id: extendIsolation
  query: {for: 'how long from now on, such as 4h'}
  responses:
    200: {description: 'in force until the node has contact again, or restarts', application/json: Isolation}
  problems: [400, 409]
