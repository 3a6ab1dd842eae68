# The server sets X-Team from X-Login, and denies a JSON body with "user": "admin".
- policy: { upstream: authz, timeout: 30s }
  asks-a-server: true
- policy: { upstream: authz, timeout: 30s, body: 64KiB }
  asks-a-server: true
  forbidden: { user: admin }
