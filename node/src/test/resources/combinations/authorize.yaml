- policy: { method: [GET, POST] }
  needs: authenticate
- policy: { group: staff }
  needs: authenticate
  admits-customer: true
- policy: { cel: "!('x-team' in request.headers) || !request.headers['x-team'].startsWith('forged')" }
