# The part of openapi.json that belongs to no operation.
openapi: 3.1.0
info:
  title: Weir admin API
  version: '1'
  summary: Manages a Weir cluster through any of its nodes.
  description: 'HEAD is handled like GET. The response to a change has the id of its audit log entry in the header Weir-Audit, and Weir-Audit-Replicated:
    false when most members do not have the entry yet. Roles: a viewer reads, an operator also drains and revokes, an admin also changes the configuration,
    certificates and tokens; x-weir-role is the minimum role of each operation.'
servers:
- url: /
paths: {}
components:
  securitySchemes:
    token:
      type: http
      scheme: bearer
      description: the node's own token, or one of /v1/tokens
    certificate:
      type: mutualTLS
      description: a client certificate that weir.admin.tls gives a role
  responses:
    Problem:
      description: the error, its location and the expected value
      content:
        application/problem+json:
          schema:
            $ref: '#/components/schemas/Problem'
