# This module's operations of the admin API. ./weir docs --update makes openapi.json from them; OpenApiFile.java explains the form.

GET /v1/apis/{api}/versions:
  id: versions
  path: {api: the name of the API}
  responses:
    200: {description: 'the versions, in the order of the configuration', application/json: ApiVersions}
  problems: [400, 404]

GET /v1/maintenance:
  id: maintenanceGet
  responses:
    200: {description: in the order of the configuration, application/json: Maintenance}
  problems: [400]

POST /v1/maintenance/{policy}/on:
  id: maintenanceOn
  path: {policy: a policy from GET /v1/maintenance}
  responses:
    200: {description: in effect on all nodes, application/json: MaintenanceSwitched}
    202: {description: stored on disk; not yet in effect on the members listed as missing, application/json: MaintenanceSwitched}
  problems: [404, 503]

POST /v1/maintenance/{policy}/off:
  id: maintenanceOff
  path: {policy: a policy from GET /v1/maintenance}
  responses:
    200: {description: in effect on all nodes, application/json: MaintenanceSwitched}
    202: {description: stored on disk; not yet in effect on the members listed as missing, application/json: MaintenanceSwitched}
  problems: [404, 503]

DELETE /v1/maintenance/{policy}:
  id: maintenanceReset
  path: {policy: a policy from GET /v1/maintenance}
  responses:
    200: {description: in effect on all nodes, application/json: MaintenanceSwitched}
    202: {description: stored on disk; not yet in effect on the members listed as missing, application/json: MaintenanceSwitched}
  problems: [404, 503]
