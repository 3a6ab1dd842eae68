- policy: { max-store: 1MiB, max-response: 4KiB }
  needs: authenticate
- policy: { scope: "header:X-Team", max-store: 1MiB, max-response: 4KiB }
  needs: authenticate
