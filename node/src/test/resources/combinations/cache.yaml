- policy: { memory: 1MiB }
- policy: { memory: 1MiB, key: { headers: [X-Team] } }
- policy: { memory: 1MiB, key: { consumer: true } }
  needs: authenticate
