- policy: {}
  forwards: false
