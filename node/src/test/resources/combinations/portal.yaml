- policy: { plans: [gold] }
  needs: login
  forwards: false
