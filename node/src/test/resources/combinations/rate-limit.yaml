- policy: { key: "header:X-Team", quota: { requests: 5, per: year } }
  shares-counts: true
- policy: { key: consumer, quota: { requests: 3, per: year } }
  needs: authenticate
- policy: { key: "header:X-Forwarded-For", quota: { requests: 8, per: year } }
  shares-counts: true
