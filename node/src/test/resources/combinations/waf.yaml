- policy: { workers: 1, responses: true, timeout: 30s, rules: ['SecRule ARGS|XML:/* "@contains admin" "id:1,phase:2,deny"'] }
  forbidden: { user: admin }
