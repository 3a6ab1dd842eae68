# A ban begins after its requests have ended, so none is due here. BanPolicyTest has the bans.
- policy: { "on": [4xx], after: 1000, within: 1s }
