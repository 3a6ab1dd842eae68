- policy: { request: { headers: { set: { X-Team: "{consumer.metadata.team}" } } } }
  needs: authenticate
- policy: { request: { headers: { remove: [X-Team] } } }
