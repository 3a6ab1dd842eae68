# This module's operations of the admin API. ./weir docs --update makes openapi.json from them; OpenApiFile.java explains the form.

GET /v1/waf/tuning:
  id: wafTuning
  responses:
    200: {description: proposed exclusions, application/json: WafTuning}
  problems: [400]
