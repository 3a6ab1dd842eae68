# A login in front of an application; README.md beside this file has the commands.
weir: 1
listeners:
  - { name: public, address: "127.0.0.1:8080" }
upstreams:
  - { name: app, endpoints: ["127.0.0.1:9501"] }
policies:
  - name: login
    authenticate:
      any-of:
        - oidc:
            issuer: "http://127.0.0.1:9501/provider"
            client-id: example
            client-secret: "env:CLIENT_SECRET"
            scopes: [openid, email]
            claims: [email]
            groups-claim: groups
            forward-access-token: Authorization
      forward: { X-Email: "{claim.email}" }
  - { name: admins, authorize: { group: admins } }
routes:
  - { name: admin, match: { path: /admin/** }, policies: [login, admins], to: app }
  # This route also covers the callback and /logout.
  - { name: app, match: { path: /** }, policies: [login], to: app }
