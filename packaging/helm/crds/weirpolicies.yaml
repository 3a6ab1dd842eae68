# ./weir docs --update writes this file. PolicyDefinition.java explains it.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: weirpolicies.weir.io
  labels: { gateway.networking.k8s.io/policy: Direct }
spec:
  group: weir.io
  scope: Namespaced
  names: { kind: WeirPolicy, plural: weirpolicies, singular: weirpolicy, categories: [gateway-api] }
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: { status: {} }
      additionalPrinterColumns:
        - { name: Accepted, type: string, jsonPath: '.status.ancestors[0].conditions[?(@.type=="Accepted")].status' }
        - { name: Reason, type: string, jsonPath: '.status.ancestors[0].conditions[?(@.type=="Accepted")].reason' }
        - { name: Age, type: date, jsonPath: .metadata.creationTimestamp }
      schema:
        openAPIV3Schema:
          description: A policy of Weir, for the routes that name it in an ExtensionRef filter and for its targets.
          type: object
          required: [spec]
          properties:
            status:
              type: object
              properties:
                ancestors:
                  description: Whether the policy is in force, for each target.
                  type: array
                  items: { type: object, x-kubernetes-preserve-unknown-fields: true }
            spec:
              description: One policy as in Weir's configuration, such as rate-limit, or the settings of Services, such as health.
              type: object
              x-kubernetes-preserve-unknown-fields: true
              properties:
                targetRefs:
                  description: Objects in the same namespace that the policy applies to.
                  type: array
                  maxItems: 16
                  items:
                    type: object
                    required: [kind, name]
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      group: { type: string, maxLength: 253 }
                      kind: { type: string, minLength: 1, maxLength: 63 }
                      name: { type: string, minLength: 1, maxLength: 253 }
                      sectionName: { description: "A listener, a named rule or a port's name.", type: string, minLength: 1, maxLength: 253 }
                "add-headers":
                  description: "Adds response headers that contain variables, such as the cache status.\n\nType: mapping. Default: none."
                  nullable: true
                  type: "object"
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    "maps":
                      description: "Tables (docs/reference/policies/rewrite.md#maps) that turn a part of the request into a value, which templates use as {map.NAME}.\n\nType: list of mappings. Default: none."
                      nullable: true
                      type: "array"
                      "items":
                        nullable: true
                        type: "object"
                        x-kubernetes-preserve-unknown-fields: true
                        properties:
                          "name": { description: "The name of the map.\n\nType: name. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "from": { description: "The template whose text is looked up, such as {request.host}.\n\nType: template. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "values": { description: "The results by the text. These are tried first.\n\nType: mapping of names to text. Default: required without regexes.", nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                          "regexes":
                            description: "Expressions that are tried in order if values does not have the text.\n\nType: list of mappings. Default: none."
                            nullable: true
                            type: "array"
                            "items":
                              nullable: true
                              type: "object"
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                "value": { description: "The result if the expression matches.\n\nType: text. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                "regex": { description: "A regular expression (docs/reference/routes.md#regular-expressions) in RE2 syntax.\n\nType: regular expression. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "default": { description: "The result for all other texts. The maps of a redirect need it.\n\nType: text. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "response": { description: "The headers by their names, with templates (docs/reference/policies/rewrite.md#templates) as values. They are added beside headers of the same name. A header is left out if one of its values is missing.\n\nType: mapping of names to text. Default: required.", nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                "address":
                  description: "Allows or denies requests by the client's address.\n\nType: mapping. Default: none."
                  nullable: true
                  type: "object"
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    "allow":
                      description: "Only clients in these networks are served, and all others get 403. A file or URL has a list of networks.\n\nType: list: network, file:PATH, URL, secret:NAME, env:NAME, bundle:PATH, country:CODE, asn:NUMBER. Default: every address."
                      nullable: true
                      type: "array"
                      "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "deny":
                      description: "Clients in these networks get 403. The policy needs allow, deny or both.\n\nType: list: network, file:PATH, URL, secret:NAME, env:NAME, bundle:PATH, country:CODE, asn:NUMBER. Default: none."
                      nullable: true
                      type: "array"
                      "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "except":
                      description: "deny does not apply to these networks, such as your own if a published list has the private ones.\n\nType: list: network, file:PATH, URL, secret:NAME, env:NAME, bundle:PATH, country:CODE, asn:NUMBER. Default: none."
                      nullable: true
                      type: "array"
                      "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "refresh": { description: "How often the lists that have a URL are downloaded.\n\nType: duration from 1s. Default: 1h.", nullable: true, type: "string" }
                "authenticate":
                  description: "Identifies the caller by a credential.\n\nType: mapping. Default: none."
                  nullable: true
                  type: "object"
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    "forward-credentials": { description: "Whether backends receive the valid credentials. If they do, a request that has a credential twice gets 401, because the backend could read the other one.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "any-of":
                      description: "The request needs one of these credentials, and the first valid one counts. Use either any-of or all-of. They can be nested four levels deep.\n\nType: list of mappings. Default: none."
                      nullable: true
                      type: "array"
                      "items":
                        nullable: true
                        type: "object"
                        x-kubernetes-preserve-unknown-fields: true
                        properties:
                          "api-key":
                            description: "An API key of a consumer (docs/reference/consumers.md).\n\nType: mapping. Default: none."
                            nullable: true
                            type: "object"
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              "scheme": { description: "A word that precedes the key in header, as in Authorization: Token KEY.\n\nType: word. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "keys": { description: "A list of keys (docs/reference/policies/authenticate.md#a-list-of-keys) that is accepted instead of the keys of consumers.\n\nType: secret:NAME, file:PATH, env:NAME. Default: the keys of consumers.", nullable: true, type: "string" }
                              "header": { description: "The header that has the key. Use exactly one of header, query and cookie.\n\nType: header name. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "query": { description: "The query parameter that has the key.\n\nType: parameter name. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "cookie": { description: "The cookie that has the key.\n\nType: cookie name. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "basic":
                            description: "A consumer's user name and password (RFC 7617).\n\nType: mapping. Default: none."
                            nullable: true
                            type: "object"
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              "realm": { description: "The realm that browsers show when they ask for the password.\n\nType: text. Default: weir.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "users": { description: "A file of htpasswd -B with further users, of up to 1 MiB, which each node watches (docs/reference/files.md). It may have apr1 hashes too, but those are quickly guessed. A user with the name of a consumer is that consumer, and the others have no groups.\n\nType: file:PATH, secret:NAME. Default: none.", nullable: true, type: "string" }
                          "jwt":
                            description: "A signed token (RFC 7519).\n\nType: mapping. Default: none."
                            nullable: true
                            type: "object"
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              "issuer": { description: "The token's iss must match one of these. See Several issuers (docs/reference/policies/authenticate-jwt.md#several-issuers).\n\nType: text, or a list. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "allow-plaintext": { description: "Allows http for discovery and keys. Use it in trusted networks only, because whoever can change the keys in transit can sign tokens.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "discovery": { description: "The document that has the URL of the issuer's keys. Use at most one of discovery, jwks and secret.\n\nType: URL. Default: the issuer's URL with /.well-known/openid-configuration.", nullable: true, type: "string" }
                              "trust": { description: "The certificate authorities with which the server of the keys is verified, in PEM.\n\nType: secret:NAME, file:PATH, env:NAME, bundle:PATH. Default: the system's authorities.", nullable: true, type: "string" }
                              "jwks": { description: "The issuer's keys: a JWK set, or PEM in a file or a variable.\n\nType: URL, secret:NAME, file:PATH, env:NAME, bundle:PATH. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "secret": { description: "A shared secret for HS256, HS384 and HS512, of at least 32, 48 and 64 bytes.\n\nType: secret:NAME, file:PATH, env:NAME. Default: none.", nullable: true, type: "string" }
                              "encoding": { description: "How secret is written. raw is any bytes, and line ends are removed only from the end of UTF-8 text. base64 also reads base64url.\n\nType: raw, base64. Default: raw.", nullable: true, type: "string", enum: ["raw","base64"] }
                              "audience": { description: "One of these must be in the token's aud. \"*\" accepts tokens for any service.\n\nType: text, or a list. Default: only tokens without aud.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "algorithms":
                                description: "The accepted algorithms. HS256, HS384 and HS512 are for secret, and the others for public keys.\n\nType: list: ES256, ES384, ES512, EdDSA, HS256, HS384, HS512, PS256, PS384, PS512, RS256, RS384, RS512. Default: those that fit the keys."
                                nullable: true
                                type: "array"
                                "items": { nullable: true, type: "string", enum: ["ES256","ES384","ES512","EdDSA","HS256","HS384","HS512","PS256","PS384","PS512","RS256","RS384","RS512"] }
                              "leeway": { description: "How far the issuer's clock may be from the node's.\n\nType: duration up to 5m. Default: 30s.", nullable: true, x-kubernetes-int-or-string: true }
                              "required-claims": { description: "The values that claims must have, by the claims' names. A claim that is a list must contain the value.\n\nType: mapping of names to text. Default: none.", nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                              "max-age": { description: "Tokens are rejected when this much time has passed since their iat.\n\nType: duration from 1s. Default: not checked.", nullable: true, type: "string" }
                              "typ": { description: "The type that tokens must have. at+jwt (RFC 9068) excludes ID tokens.\n\nType: text. Default: not checked.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "from":
                                description: "Where the token is.\n\nType: mapping. Default: Authorization: Bearer."
                                nullable: true
                                type: "object"
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  "header": { description: "The header that has the token. Use exactly one of header, cookie and query.\n\nType: header name. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                  "cookie": { description: "The cookie that has the token.\n\nType: cookie name. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                  "query": { description: "The query parameter that has the token.\n\nType: parameter name. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "accept-bound-tokens": { description: "Accepts a token with cnf, which is bound to a key (DPoP) or a certificate, without a proof. Use it where the backend checks that proof.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "consumer":
                                description: "How a token identifies a consumer.\n\nType: mapping. Default: none."
                                nullable: true
                                type: "object"
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  "claim": { description: "The claim that identifies the caller. The caller is the consumer with this subject in its jwt, otherwise the consumer of this name, and otherwise an undeclared one. The name of a consumer whose jwt lists other subjects is rejected.\n\nType: name of a claim. Default: sub.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                  "required": { description: "Only declared consumers are accepted.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                  "per-issuer": { description: "With true, the issuer is part of the name of a caller that is no consumer. With false, it is the same caller as an equal subject of another issuer. See Several issuers (docs/reference/policies/authenticate-jwt.md#several-issuers).\n\nType: true, false. Default: required where issuers meet.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                  "by-name": { description: "With false, consumers are matched by their jwt only, and a caller with the name of a consumer is rejected. Use that where people choose their own subjects.\n\nType: true, false. Default: true, unless per-issuer is.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "scopes-claim": { description: "The claim that has the scopes, as a list or as words in a text.\n\nType: name of a claim. Default: scope.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "groups-claim": { description: "The claim with groups that are added to those of the consumer. It is a list, or a text that is one group. scope and scp are read as words.\n\nType: name of a claim. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "trust-email": { description: "Whether the claim email counts if the issuer sends no email_verified. Set it only if users cannot choose their address.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "introspection":
                            description: "A token that its issuer checks (RFC 7662).\n\nType: mapping. Default: none."
                            nullable: true
                            type: "object"
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              "endpoint": { description: "The issuer's introspection endpoint. It needs https, except on loopback.\n\nType: URL. Default: required.", nullable: true, type: "string" }
                              "client-id": { description: "The gateway's client id at the issuer.\n\nType: text. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "client-secret": { description: "The gateway's client secret. It is read again for each call.\n\nType: secret:NAME, file:PATH, env:NAME. Default: required.", nullable: true, type: "string" }
                              "client-auth": { description: "How the client secret is sent.\n\nType: client_secret_basic, client_secret_post. Default: client_secret_basic.", nullable: true, type: "string", enum: ["client_secret_basic","client_secret_post"] }
                              "issuer": { description: "The value that iss must have if the response contains it. It is also the issuer in consumers[].jwt.\n\nType: text. Default: not checked.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "audience": { description: "One of these must be in the token's aud. \"*\" accepts tokens for any service.\n\nType: text, or a list. Default: only tokens without aud.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "required-claims": { description: "The values that claims must have, by the claims' names. A claim that is a list must contain the value.\n\nType: mapping of names to text. Default: none.", nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                              "cache": { description: "How long a result is used, at most until the token expires. A token that the issuer revokes stays valid for this time. With 0, the issuer is asked for each request.\n\nType: duration up to 1h. Default: 1m.", nullable: true, x-kubernetes-int-or-string: true }
                              "timeout": { description: "The request gets 503 if the issuer has given no valid response after this time.\n\nType: duration from 100ms to 4s. Default: 3s.", nullable: true, type: "string" }
                              "trust": { description: "The certificate authorities with which the issuer is verified, in PEM.\n\nType: secret:NAME, file:PATH, env:NAME, bundle:PATH. Default: the system's authorities.", nullable: true, type: "string" }
                              "from":
                                description: "Where the token is.\n\nType: mapping. Default: Authorization: Bearer."
                                nullable: true
                                type: "object"
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  "header": { description: "The header that has the token. Use exactly one of header, cookie and query.\n\nType: header name. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                  "cookie": { description: "The cookie that has the token.\n\nType: cookie name. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                  "query": { description: "The query parameter that has the token.\n\nType: parameter name. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "accept-bound-tokens": { description: "Accepts a token with cnf, which is bound to a key (DPoP) or a certificate, without a proof. Use it where the backend checks that proof.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "consumer":
                                description: "How a token identifies a consumer.\n\nType: mapping. Default: none."
                                nullable: true
                                type: "object"
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  "claim": { description: "The claim that identifies the caller. The caller is the consumer with this subject in its jwt, otherwise the consumer of this name, and otherwise an undeclared one. The name of a consumer whose jwt lists other subjects is rejected.\n\nType: name of a claim. Default: sub.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                  "required": { description: "Only declared consumers are accepted.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                  "per-issuer": { description: "With true, the issuer is part of the name of a caller that is no consumer. With false, it is the same caller as an equal subject of another issuer. See Several issuers (docs/reference/policies/authenticate-jwt.md#several-issuers).\n\nType: true, false. Default: required where issuers meet.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                  "by-name": { description: "With false, consumers are matched by their jwt only, and a caller with the name of a consumer is rejected. Use that where people choose their own subjects.\n\nType: true, false. Default: true, unless per-issuer is.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "scopes-claim": { description: "The claim that has the scopes, as a list or as words in a text.\n\nType: name of a claim. Default: scope.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "groups-claim": { description: "The claim with groups that are added to those of the consumer. It is a list, or a text that is one group. scope and scp are read as words.\n\nType: name of a claim. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "trust-email": { description: "Whether the claim email counts if the issuer sends no email_verified. Set it only if users cannot choose their address.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "forward-auth":
                            description: "Another server decides about each request.\n\nType: mapping. Default: none."
                            nullable: true
                            type: "object"
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              "url": { description: "The server that decides. It gets a GET with X-Forwarded-Method, -Uri, -Host, -Proto and -For.\n\nType: URL. Default: required.", nullable: true, type: "string" }
                              "copy-request-headers":
                                description: "The headers of the request that are sent to the server. \"*\" stands for all except those of the connection and the body, conditions and Range. Authorization is then not forwarded to the backend.\n\nType: list: header name. Default: [Authorization, Cookie]."
                                nullable: true
                                type: "array"
                                "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "copy-response-headers":
                                description: "The headers of the server's response that are sent to the backend. They are removed from client requests on all routes, unless the server gets them.\n\nType: list: header name. Default: none."
                                nullable: true
                                type: "array"
                                "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "consumer-header": { description: "The header of the server's response that has the consumer's name.\n\nType: header name. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "timeout": { description: "How long the server may take.\n\nType: duration from 100ms to 10m. Default: 2s.", nullable: true, type: "string" }
                              "when-down": { description: "What happens if the server gives no decision: the client gets 503, or the request is accepted without a consumer.\n\nType: deny, allow. Default: deny.", nullable: true, type: "string", enum: ["deny","allow"] }
                              "trust": { description: "The certificate authorities with which the server is verified, in PEM.\n\nType: secret:NAME, file:PATH, env:NAME, bundle:PATH. Default: the system's authorities.", nullable: true, type: "string" }
                              "login": { description: "After a 401 of the server, the client gets a 302 to this place. In its query, {url} stands for the escaped URL of the request, and {uri} for its path and query: https://login.example.com/?rd={url}.\n\nType: path or URL. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "original-url": { description: "The server also gets X-Original-URL, -URI, -Method, X-Auth-Request-Redirect and X-Real-IP, as servers that are set up for nginx expect.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "client-response-headers":
                                description: "The headers of a 2xx response of the server that are sent to the client, such as Set-Cookie for a renewed session.\n\nType: list: header name. Default: none."
                                nullable: true
                                type: "array"
                                "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "verify": { description: "With false, every certificate of the server is accepted.\n\nType: true, false. Default: true.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "oidc":
                            description: "A login for people with browsers (OpenID Connect).\n\nType: mapping. Default: none."
                            nullable: true
                            type: "object"
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              "issuer": { description: "The URL of the identity provider. It needs https, except on loopback.\n\nType: URL. Default: required.", nullable: true, type: "string" }
                              "discovery": { description: "The document that describes the provider.\n\nType: URL. Default: the issuer's URL with /.well-known/openid-configuration.", nullable: true, type: "string" }
                              "trust": { description: "The certificate authorities with which the provider is verified, in PEM.\n\nType: secret:NAME, file:PATH, env:NAME, bundle:PATH. Default: the system's authorities.", nullable: true, type: "string" }
                              "client-id": { description: "The gateway's client id at the provider.\n\nType: text. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "client-secret": { description: "The gateway's client secret. It is read again for each login.\n\nType: secret:NAME, file:PATH, env:NAME. Default: required.", nullable: true, type: "string" }
                              "scopes":
                                description: "The scopes that are requested. openid is always among them.\n\nType: list: scope. Default: [openid]."
                                nullable: true
                                type: "array"
                                "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "parameters": { description: "Further parameters of the authorization request, such as { audience: orders, prompt: consent }.\n\nType: mapping of names to text. Default: none.", nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                              "login": { description: "A request for this path starts a login. Its query parameter to names the page on this host that opens afterwards.\n\nType: path. Default: /.weir/oidc/login.", nullable: true, type: "string" }
                              "callback": { description: "The provider sends browsers back to this path. Register it at the provider, after the base URL.\n\nType: path. Default: /.weir/oidc/callback.", nullable: true, type: "string" }
                              "logout": { description: "A request for this path ends the session here and at the provider, and then opens /. Register the base URL with / at the provider for that.\n\nType: path. Default: /logout.", nullable: true, type: "string" }
                              "backchannel-logout": { description: "The provider reports ended sessions to this path. Register it at the provider, after the base URL, and with the session id (sid) if possible.\n\nType: path. Default: /.weir/oidc/backchannel-logout.", nullable: true, type: "string" }
                              "base-url": { description: "The gateway's public address, without a path. It is needed behind a proxy that terminates TLS.\n\nType: URL. Default: the scheme and Host of the request.", nullable: true, type: "string" }
                              "session":
                                description: "The session that a login creates.\n\nType: mapping. Default: none."
                                nullable: true
                                type: "object"
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  "cookie": { description: "The name of the session's cookie. Begin it with __Host- if others control hosts of the same site.\n\nType: cookie name. Default: weir-session.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                  "lifetime": { description: "The session ends this long after the login.\n\nType: duration from 1m to 30d. Default: 8h.", nullable: true, type: "string" }
                                  "idle": { description: "The session ends after this time without a request.\n\nType: duration from 1m to 30d. Default: 30m.", nullable: true, type: "string" }
                                  "refresh": { description: "How old the groups and other claims may get before they are fetched again. The provider must issue refresh tokens, which it often does only for the scope offline_access. Without one, the session ends after this time.\n\nType: duration from 1m to 30d. Default: never.", nullable: true, type: "string" }
                              "claims":
                                description: "The claims that the session keeps for forward and for authorization. Those that the ID token lacks are fetched from UserInfo (docs/reference/policies/authenticate-oidc.md#userinfo). The session's own id is {claim.weir-session}.\n\nType: list: name of a claim. Default: none."
                                nullable: true
                                type: "array"
                                "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "keep-groups":
                                description: "The groups that the session keeps, with * for any text. Keep every group that a rule uses, because the others count as unknown.\n\nType: list: group. Default: all."
                                nullable: true
                                type: "array"
                                "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "consumer":
                                description: "How a token identifies a consumer.\n\nType: mapping. Default: none."
                                nullable: true
                                type: "object"
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  "claim": { description: "The claim that identifies the caller. The caller is the consumer with this subject in its jwt, otherwise the consumer of this name, and otherwise an undeclared one. The name of a consumer whose jwt lists other subjects is rejected.\n\nType: name of a claim. Default: sub.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                  "required": { description: "Only declared consumers are accepted.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                  "per-issuer": { description: "With true, the issuer is part of the name of a caller that is no consumer. With false, it is the same caller as an equal subject of another issuer. See Several issuers (docs/reference/policies/authenticate-jwt.md#several-issuers).\n\nType: true, false. Default: required where issuers meet.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                  "by-name": { description: "With false, consumers are matched by their jwt only, and a caller with the name of a consumer is rejected. Use that where people choose their own subjects.\n\nType: true, false. Default: true, unless per-issuer is.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "scopes-claim": { description: "The claim that has the scopes, as a list or as words in a text.\n\nType: name of a claim. Default: scope.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "groups-claim": { description: "The claim with groups that are added to those of the consumer. It is a list, or a text that is one group. scope and scp are read as words.\n\nType: name of a claim. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "trust-email": { description: "Whether the claim email counts if the issuer sends no email_verified. Set it only if users cannot choose their address.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "client-auth": { description: "How the client secret is sent. Set it if the client is registered for one of the two.\n\nType: client_secret_basic, client_secret_post. Default: client_secret_basic, unless the provider lists only the other.", nullable: true, type: "string", enum: ["client_secret_basic","client_secret_post"] }
                              "forward-access-token": { description: "Backends get the access token (docs/reference/policies/authenticate-oidc.md#access-tokens) in this header.\n\nType: header name. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "provider-logout": { description: "What a logout sends to the provider. id-token sends id_token_hint, which Okta requires, and the session keeps ID tokens of up to 4 KiB for it. client-id keeps the cookie small, and is also used when the session has already ended. off ends only the session at the gateway.\n\nType: id-token, client-id, off. Default: id-token.", nullable: true, type: "string", enum: ["id-token","client-id","off"] }
                          "mtls":
                            description: "The client certificate, which the listener (docs/reference/listeners.md#tls) has verified.\n\nType: mapping. Default: none."
                            nullable: true
                            type: "object"
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              "by": { description: "The part of the certificate that is compared with the consumers' certificates. With subject-cn, the common name may also be a consumer's name. A certificate that matches several consumers is rejected.\n\nType: san-dns, san-uri, san-email, subject, subject-cn, fingerprint. Default: required.", nullable: true, type: "string", enum: ["san-dns","san-uri","san-email","subject","subject-cn","fingerprint"] }
                          "signature":
                            description: "A signed request (RFC 9421).\n\nType: mapping. Default: none."
                            nullable: true
                            type: "object"
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              "nonce": { description: "Whether a signature needs a nonce.\n\nType: optional, required. Default: optional.", nullable: true, type: "string", enum: ["optional","required"] }
                              "components":
                                description: "What must be signed: @method, @target-uri, @authority, @scheme, @request-target, @path, @query, or headers in lower case. Equivalent components are accepted, such as @authority, @path and @query for @target-uri. content-digest is required only for requests with a body.\n\nType: list: component. Default: [\"@method\", \"@target-uri\", content-digest]."
                                nullable: true
                                type: "array"
                                "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "algorithms":
                                description: "The accepted algorithms.\n\nType: list: rsa-pss-sha512, rsa-v1_5-sha256, ecdsa-p256-sha256, ecdsa-p384-sha384, ed25519, hmac-sha256. Default: [rsa-pss-sha512, rsa-v1_5-sha256, ecdsa-p256-sha256, ecdsa-p384-sha384, ed25519, hmac-sha256]."
                                nullable: true
                                type: "array"
                                "items": { nullable: true, type: "string", enum: ["rsa-pss-sha512","rsa-v1_5-sha256","ecdsa-p256-sha256","ecdsa-p384-sha384","ed25519","hmac-sha256"] }
                              "max-age": { description: "A signature is rejected when this much time has passed since its created, which it must have. expires is checked too.\n\nType: duration from 1s to 1d. Default: 5m.", nullable: true, type: "string" }
                              "leeway": { description: "How far the client's clock may be from the node's.\n\nType: duration up to 5m. Default: 10s.", nullable: true, x-kubernetes-int-or-string: true }
                              "tag": { description: "Only signatures with this tag are checked.\n\nType: text. Default: any tag.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "label": { description: "Only the signature with this label is checked.\n\nType: label. Default: the first signature with a known key.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "replay": { description: "Which requests are accepted only once, over all nodes: none (allow), those with a nonce (nonce), or all (refuse).\n\nType: allow, nonce, refuse. Default: nonce.", nullable: true, type: "string", enum: ["allow","nonce","refuse"] }
                              "body": { description: "The largest body whose Content-Digest is checked. The body is held in memory, and a larger one gets 413.\n\nType: size up to 16MiB. Default: 1MiB.", nullable: true, type: "string" }
                          "hmac":
                            description: "A request that is signed with a shared secret, as in Kong and draft-cavage.\n\nType: mapping. Default: none."
                            nullable: true
                            type: "object"
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              "headers":
                                description: "What must be signed besides date or x-date: headers in lower case, and request-line. digest is required only for requests with a body, and content-digest is accepted in its place.\n\nType: list: name in lower case. Default: [request-line, digest]."
                                nullable: true
                                type: "array"
                                "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "algorithms":
                                description: "The accepted algorithms.\n\nType: list: hmac-sha256, hmac-sha384, hmac-sha512. Default: [hmac-sha256, hmac-sha384, hmac-sha512]."
                                nullable: true
                                type: "array"
                                "items": { nullable: true, type: "string", enum: ["hmac-sha256","hmac-sha384","hmac-sha512"] }
                              "clock-skew": { description: "How far the signed date may be from the node's clock.\n\nType: duration from 1s to 1d. Default: 5m.", nullable: true, type: "string" }
                              "replay": { description: "With refuse, a signature is accepted only once, over all nodes. Two equal requests within a second then count as one.\n\nType: allow, refuse. Default: allow.", nullable: true, type: "string", enum: ["allow","refuse"] }
                              "body": { description: "The largest body whose Digest (SHA-256 or SHA-512) or Content-Digest is checked.\n\nType: size up to 16MiB. Default: 1MiB.", nullable: true, type: "string" }
                          "anonymous":
                            description: "Accepts requests without credentials. Invalid credentials still get 401. It can only be the last item of the outermost any-of.\n\nType: mapping. Default: none."
                            nullable: true
                            type: "object"
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              "consumer": { description: "Requests without credentials count as those of this consumer.\n\nType: text. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "any-of":
                            description: "The request needs one of these credentials, and the first valid one counts. Use either any-of or all-of. They can be nested four levels deep.\n\nType: list of mappings. Default: none."
                            nullable: true
                            type: "array"
                            "items": { nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                          "all-of":
                            description: "The request needs all of these credentials. The first one identifies the consumer, and the scopes and claims of all are combined.\n\nType: list of mappings. Default: none."
                            nullable: true
                            type: "array"
                            "items": { nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                    "all-of":
                      description: "The request needs all of these credentials. The first one identifies the consumer, and the scopes and claims of all are combined.\n\nType: list of mappings. Default: none."
                      nullable: true
                      type: "array"
                      "items":
                        nullable: true
                        type: "object"
                        x-kubernetes-preserve-unknown-fields: true
                        properties:
                          "api-key":
                            description: "An API key of a consumer (docs/reference/consumers.md).\n\nType: mapping. Default: none."
                            nullable: true
                            type: "object"
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              "scheme": { description: "A word that precedes the key in header, as in Authorization: Token KEY.\n\nType: word. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "keys": { description: "A list of keys (docs/reference/policies/authenticate.md#a-list-of-keys) that is accepted instead of the keys of consumers.\n\nType: secret:NAME, file:PATH, env:NAME. Default: the keys of consumers.", nullable: true, type: "string" }
                              "header": { description: "The header that has the key. Use exactly one of header, query and cookie.\n\nType: header name. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "query": { description: "The query parameter that has the key.\n\nType: parameter name. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "cookie": { description: "The cookie that has the key.\n\nType: cookie name. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "basic":
                            description: "A consumer's user name and password (RFC 7617).\n\nType: mapping. Default: none."
                            nullable: true
                            type: "object"
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              "realm": { description: "The realm that browsers show when they ask for the password.\n\nType: text. Default: weir.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "users": { description: "A file of htpasswd -B with further users, of up to 1 MiB, which each node watches (docs/reference/files.md). It may have apr1 hashes too, but those are quickly guessed. A user with the name of a consumer is that consumer, and the others have no groups.\n\nType: file:PATH, secret:NAME. Default: none.", nullable: true, type: "string" }
                          "jwt":
                            description: "A signed token (RFC 7519).\n\nType: mapping. Default: none."
                            nullable: true
                            type: "object"
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              "issuer": { description: "The token's iss must match one of these. See Several issuers (docs/reference/policies/authenticate-jwt.md#several-issuers).\n\nType: text, or a list. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "allow-plaintext": { description: "Allows http for discovery and keys. Use it in trusted networks only, because whoever can change the keys in transit can sign tokens.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "discovery": { description: "The document that has the URL of the issuer's keys. Use at most one of discovery, jwks and secret.\n\nType: URL. Default: the issuer's URL with /.well-known/openid-configuration.", nullable: true, type: "string" }
                              "trust": { description: "The certificate authorities with which the server of the keys is verified, in PEM.\n\nType: secret:NAME, file:PATH, env:NAME, bundle:PATH. Default: the system's authorities.", nullable: true, type: "string" }
                              "jwks": { description: "The issuer's keys: a JWK set, or PEM in a file or a variable.\n\nType: URL, secret:NAME, file:PATH, env:NAME, bundle:PATH. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "secret": { description: "A shared secret for HS256, HS384 and HS512, of at least 32, 48 and 64 bytes.\n\nType: secret:NAME, file:PATH, env:NAME. Default: none.", nullable: true, type: "string" }
                              "encoding": { description: "How secret is written. raw is any bytes, and line ends are removed only from the end of UTF-8 text. base64 also reads base64url.\n\nType: raw, base64. Default: raw.", nullable: true, type: "string", enum: ["raw","base64"] }
                              "audience": { description: "One of these must be in the token's aud. \"*\" accepts tokens for any service.\n\nType: text, or a list. Default: only tokens without aud.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "algorithms":
                                description: "The accepted algorithms. HS256, HS384 and HS512 are for secret, and the others for public keys.\n\nType: list: ES256, ES384, ES512, EdDSA, HS256, HS384, HS512, PS256, PS384, PS512, RS256, RS384, RS512. Default: those that fit the keys."
                                nullable: true
                                type: "array"
                                "items": { nullable: true, type: "string", enum: ["ES256","ES384","ES512","EdDSA","HS256","HS384","HS512","PS256","PS384","PS512","RS256","RS384","RS512"] }
                              "leeway": { description: "How far the issuer's clock may be from the node's.\n\nType: duration up to 5m. Default: 30s.", nullable: true, x-kubernetes-int-or-string: true }
                              "required-claims": { description: "The values that claims must have, by the claims' names. A claim that is a list must contain the value.\n\nType: mapping of names to text. Default: none.", nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                              "max-age": { description: "Tokens are rejected when this much time has passed since their iat.\n\nType: duration from 1s. Default: not checked.", nullable: true, type: "string" }
                              "typ": { description: "The type that tokens must have. at+jwt (RFC 9068) excludes ID tokens.\n\nType: text. Default: not checked.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "from":
                                description: "Where the token is.\n\nType: mapping. Default: Authorization: Bearer."
                                nullable: true
                                type: "object"
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  "header": { description: "The header that has the token. Use exactly one of header, cookie and query.\n\nType: header name. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                  "cookie": { description: "The cookie that has the token.\n\nType: cookie name. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                  "query": { description: "The query parameter that has the token.\n\nType: parameter name. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "accept-bound-tokens": { description: "Accepts a token with cnf, which is bound to a key (DPoP) or a certificate, without a proof. Use it where the backend checks that proof.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "consumer":
                                description: "How a token identifies a consumer.\n\nType: mapping. Default: none."
                                nullable: true
                                type: "object"
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  "claim": { description: "The claim that identifies the caller. The caller is the consumer with this subject in its jwt, otherwise the consumer of this name, and otherwise an undeclared one. The name of a consumer whose jwt lists other subjects is rejected.\n\nType: name of a claim. Default: sub.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                  "required": { description: "Only declared consumers are accepted.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                  "per-issuer": { description: "With true, the issuer is part of the name of a caller that is no consumer. With false, it is the same caller as an equal subject of another issuer. See Several issuers (docs/reference/policies/authenticate-jwt.md#several-issuers).\n\nType: true, false. Default: required where issuers meet.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                  "by-name": { description: "With false, consumers are matched by their jwt only, and a caller with the name of a consumer is rejected. Use that where people choose their own subjects.\n\nType: true, false. Default: true, unless per-issuer is.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "scopes-claim": { description: "The claim that has the scopes, as a list or as words in a text.\n\nType: name of a claim. Default: scope.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "groups-claim": { description: "The claim with groups that are added to those of the consumer. It is a list, or a text that is one group. scope and scp are read as words.\n\nType: name of a claim. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "trust-email": { description: "Whether the claim email counts if the issuer sends no email_verified. Set it only if users cannot choose their address.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "introspection":
                            description: "A token that its issuer checks (RFC 7662).\n\nType: mapping. Default: none."
                            nullable: true
                            type: "object"
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              "endpoint": { description: "The issuer's introspection endpoint. It needs https, except on loopback.\n\nType: URL. Default: required.", nullable: true, type: "string" }
                              "client-id": { description: "The gateway's client id at the issuer.\n\nType: text. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "client-secret": { description: "The gateway's client secret. It is read again for each call.\n\nType: secret:NAME, file:PATH, env:NAME. Default: required.", nullable: true, type: "string" }
                              "client-auth": { description: "How the client secret is sent.\n\nType: client_secret_basic, client_secret_post. Default: client_secret_basic.", nullable: true, type: "string", enum: ["client_secret_basic","client_secret_post"] }
                              "issuer": { description: "The value that iss must have if the response contains it. It is also the issuer in consumers[].jwt.\n\nType: text. Default: not checked.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "audience": { description: "One of these must be in the token's aud. \"*\" accepts tokens for any service.\n\nType: text, or a list. Default: only tokens without aud.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "required-claims": { description: "The values that claims must have, by the claims' names. A claim that is a list must contain the value.\n\nType: mapping of names to text. Default: none.", nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                              "cache": { description: "How long a result is used, at most until the token expires. A token that the issuer revokes stays valid for this time. With 0, the issuer is asked for each request.\n\nType: duration up to 1h. Default: 1m.", nullable: true, x-kubernetes-int-or-string: true }
                              "timeout": { description: "The request gets 503 if the issuer has given no valid response after this time.\n\nType: duration from 100ms to 4s. Default: 3s.", nullable: true, type: "string" }
                              "trust": { description: "The certificate authorities with which the issuer is verified, in PEM.\n\nType: secret:NAME, file:PATH, env:NAME, bundle:PATH. Default: the system's authorities.", nullable: true, type: "string" }
                              "from":
                                description: "Where the token is.\n\nType: mapping. Default: Authorization: Bearer."
                                nullable: true
                                type: "object"
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  "header": { description: "The header that has the token. Use exactly one of header, cookie and query.\n\nType: header name. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                  "cookie": { description: "The cookie that has the token.\n\nType: cookie name. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                  "query": { description: "The query parameter that has the token.\n\nType: parameter name. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "accept-bound-tokens": { description: "Accepts a token with cnf, which is bound to a key (DPoP) or a certificate, without a proof. Use it where the backend checks that proof.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "consumer":
                                description: "How a token identifies a consumer.\n\nType: mapping. Default: none."
                                nullable: true
                                type: "object"
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  "claim": { description: "The claim that identifies the caller. The caller is the consumer with this subject in its jwt, otherwise the consumer of this name, and otherwise an undeclared one. The name of a consumer whose jwt lists other subjects is rejected.\n\nType: name of a claim. Default: sub.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                  "required": { description: "Only declared consumers are accepted.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                  "per-issuer": { description: "With true, the issuer is part of the name of a caller that is no consumer. With false, it is the same caller as an equal subject of another issuer. See Several issuers (docs/reference/policies/authenticate-jwt.md#several-issuers).\n\nType: true, false. Default: required where issuers meet.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                  "by-name": { description: "With false, consumers are matched by their jwt only, and a caller with the name of a consumer is rejected. Use that where people choose their own subjects.\n\nType: true, false. Default: true, unless per-issuer is.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "scopes-claim": { description: "The claim that has the scopes, as a list or as words in a text.\n\nType: name of a claim. Default: scope.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "groups-claim": { description: "The claim with groups that are added to those of the consumer. It is a list, or a text that is one group. scope and scp are read as words.\n\nType: name of a claim. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "trust-email": { description: "Whether the claim email counts if the issuer sends no email_verified. Set it only if users cannot choose their address.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "forward-auth":
                            description: "Another server decides about each request.\n\nType: mapping. Default: none."
                            nullable: true
                            type: "object"
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              "url": { description: "The server that decides. It gets a GET with X-Forwarded-Method, -Uri, -Host, -Proto and -For.\n\nType: URL. Default: required.", nullable: true, type: "string" }
                              "copy-request-headers":
                                description: "The headers of the request that are sent to the server. \"*\" stands for all except those of the connection and the body, conditions and Range. Authorization is then not forwarded to the backend.\n\nType: list: header name. Default: [Authorization, Cookie]."
                                nullable: true
                                type: "array"
                                "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "copy-response-headers":
                                description: "The headers of the server's response that are sent to the backend. They are removed from client requests on all routes, unless the server gets them.\n\nType: list: header name. Default: none."
                                nullable: true
                                type: "array"
                                "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "consumer-header": { description: "The header of the server's response that has the consumer's name.\n\nType: header name. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "timeout": { description: "How long the server may take.\n\nType: duration from 100ms to 10m. Default: 2s.", nullable: true, type: "string" }
                              "when-down": { description: "What happens if the server gives no decision: the client gets 503, or the request is accepted without a consumer.\n\nType: deny, allow. Default: deny.", nullable: true, type: "string", enum: ["deny","allow"] }
                              "trust": { description: "The certificate authorities with which the server is verified, in PEM.\n\nType: secret:NAME, file:PATH, env:NAME, bundle:PATH. Default: the system's authorities.", nullable: true, type: "string" }
                              "login": { description: "After a 401 of the server, the client gets a 302 to this place. In its query, {url} stands for the escaped URL of the request, and {uri} for its path and query: https://login.example.com/?rd={url}.\n\nType: path or URL. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "original-url": { description: "The server also gets X-Original-URL, -URI, -Method, X-Auth-Request-Redirect and X-Real-IP, as servers that are set up for nginx expect.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "client-response-headers":
                                description: "The headers of a 2xx response of the server that are sent to the client, such as Set-Cookie for a renewed session.\n\nType: list: header name. Default: none."
                                nullable: true
                                type: "array"
                                "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "verify": { description: "With false, every certificate of the server is accepted.\n\nType: true, false. Default: true.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "oidc":
                            description: "A login for people with browsers (OpenID Connect).\n\nType: mapping. Default: none."
                            nullable: true
                            type: "object"
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              "issuer": { description: "The URL of the identity provider. It needs https, except on loopback.\n\nType: URL. Default: required.", nullable: true, type: "string" }
                              "discovery": { description: "The document that describes the provider.\n\nType: URL. Default: the issuer's URL with /.well-known/openid-configuration.", nullable: true, type: "string" }
                              "trust": { description: "The certificate authorities with which the provider is verified, in PEM.\n\nType: secret:NAME, file:PATH, env:NAME, bundle:PATH. Default: the system's authorities.", nullable: true, type: "string" }
                              "client-id": { description: "The gateway's client id at the provider.\n\nType: text. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "client-secret": { description: "The gateway's client secret. It is read again for each login.\n\nType: secret:NAME, file:PATH, env:NAME. Default: required.", nullable: true, type: "string" }
                              "scopes":
                                description: "The scopes that are requested. openid is always among them.\n\nType: list: scope. Default: [openid]."
                                nullable: true
                                type: "array"
                                "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "parameters": { description: "Further parameters of the authorization request, such as { audience: orders, prompt: consent }.\n\nType: mapping of names to text. Default: none.", nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                              "login": { description: "A request for this path starts a login. Its query parameter to names the page on this host that opens afterwards.\n\nType: path. Default: /.weir/oidc/login.", nullable: true, type: "string" }
                              "callback": { description: "The provider sends browsers back to this path. Register it at the provider, after the base URL.\n\nType: path. Default: /.weir/oidc/callback.", nullable: true, type: "string" }
                              "logout": { description: "A request for this path ends the session here and at the provider, and then opens /. Register the base URL with / at the provider for that.\n\nType: path. Default: /logout.", nullable: true, type: "string" }
                              "backchannel-logout": { description: "The provider reports ended sessions to this path. Register it at the provider, after the base URL, and with the session id (sid) if possible.\n\nType: path. Default: /.weir/oidc/backchannel-logout.", nullable: true, type: "string" }
                              "base-url": { description: "The gateway's public address, without a path. It is needed behind a proxy that terminates TLS.\n\nType: URL. Default: the scheme and Host of the request.", nullable: true, type: "string" }
                              "session":
                                description: "The session that a login creates.\n\nType: mapping. Default: none."
                                nullable: true
                                type: "object"
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  "cookie": { description: "The name of the session's cookie. Begin it with __Host- if others control hosts of the same site.\n\nType: cookie name. Default: weir-session.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                  "lifetime": { description: "The session ends this long after the login.\n\nType: duration from 1m to 30d. Default: 8h.", nullable: true, type: "string" }
                                  "idle": { description: "The session ends after this time without a request.\n\nType: duration from 1m to 30d. Default: 30m.", nullable: true, type: "string" }
                                  "refresh": { description: "How old the groups and other claims may get before they are fetched again. The provider must issue refresh tokens, which it often does only for the scope offline_access. Without one, the session ends after this time.\n\nType: duration from 1m to 30d. Default: never.", nullable: true, type: "string" }
                              "claims":
                                description: "The claims that the session keeps for forward and for authorization. Those that the ID token lacks are fetched from UserInfo (docs/reference/policies/authenticate-oidc.md#userinfo). The session's own id is {claim.weir-session}.\n\nType: list: name of a claim. Default: none."
                                nullable: true
                                type: "array"
                                "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "keep-groups":
                                description: "The groups that the session keeps, with * for any text. Keep every group that a rule uses, because the others count as unknown.\n\nType: list: group. Default: all."
                                nullable: true
                                type: "array"
                                "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "consumer":
                                description: "How a token identifies a consumer.\n\nType: mapping. Default: none."
                                nullable: true
                                type: "object"
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  "claim": { description: "The claim that identifies the caller. The caller is the consumer with this subject in its jwt, otherwise the consumer of this name, and otherwise an undeclared one. The name of a consumer whose jwt lists other subjects is rejected.\n\nType: name of a claim. Default: sub.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                  "required": { description: "Only declared consumers are accepted.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                  "per-issuer": { description: "With true, the issuer is part of the name of a caller that is no consumer. With false, it is the same caller as an equal subject of another issuer. See Several issuers (docs/reference/policies/authenticate-jwt.md#several-issuers).\n\nType: true, false. Default: required where issuers meet.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                  "by-name": { description: "With false, consumers are matched by their jwt only, and a caller with the name of a consumer is rejected. Use that where people choose their own subjects.\n\nType: true, false. Default: true, unless per-issuer is.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "scopes-claim": { description: "The claim that has the scopes, as a list or as words in a text.\n\nType: name of a claim. Default: scope.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "groups-claim": { description: "The claim with groups that are added to those of the consumer. It is a list, or a text that is one group. scope and scp are read as words.\n\nType: name of a claim. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "trust-email": { description: "Whether the claim email counts if the issuer sends no email_verified. Set it only if users cannot choose their address.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "client-auth": { description: "How the client secret is sent. Set it if the client is registered for one of the two.\n\nType: client_secret_basic, client_secret_post. Default: client_secret_basic, unless the provider lists only the other.", nullable: true, type: "string", enum: ["client_secret_basic","client_secret_post"] }
                              "forward-access-token": { description: "Backends get the access token (docs/reference/policies/authenticate-oidc.md#access-tokens) in this header.\n\nType: header name. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "provider-logout": { description: "What a logout sends to the provider. id-token sends id_token_hint, which Okta requires, and the session keeps ID tokens of up to 4 KiB for it. client-id keeps the cookie small, and is also used when the session has already ended. off ends only the session at the gateway.\n\nType: id-token, client-id, off. Default: id-token.", nullable: true, type: "string", enum: ["id-token","client-id","off"] }
                          "mtls":
                            description: "The client certificate, which the listener (docs/reference/listeners.md#tls) has verified.\n\nType: mapping. Default: none."
                            nullable: true
                            type: "object"
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              "by": { description: "The part of the certificate that is compared with the consumers' certificates. With subject-cn, the common name may also be a consumer's name. A certificate that matches several consumers is rejected.\n\nType: san-dns, san-uri, san-email, subject, subject-cn, fingerprint. Default: required.", nullable: true, type: "string", enum: ["san-dns","san-uri","san-email","subject","subject-cn","fingerprint"] }
                          "signature":
                            description: "A signed request (RFC 9421).\n\nType: mapping. Default: none."
                            nullable: true
                            type: "object"
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              "nonce": { description: "Whether a signature needs a nonce.\n\nType: optional, required. Default: optional.", nullable: true, type: "string", enum: ["optional","required"] }
                              "components":
                                description: "What must be signed: @method, @target-uri, @authority, @scheme, @request-target, @path, @query, or headers in lower case. Equivalent components are accepted, such as @authority, @path and @query for @target-uri. content-digest is required only for requests with a body.\n\nType: list: component. Default: [\"@method\", \"@target-uri\", content-digest]."
                                nullable: true
                                type: "array"
                                "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "algorithms":
                                description: "The accepted algorithms.\n\nType: list: rsa-pss-sha512, rsa-v1_5-sha256, ecdsa-p256-sha256, ecdsa-p384-sha384, ed25519, hmac-sha256. Default: [rsa-pss-sha512, rsa-v1_5-sha256, ecdsa-p256-sha256, ecdsa-p384-sha384, ed25519, hmac-sha256]."
                                nullable: true
                                type: "array"
                                "items": { nullable: true, type: "string", enum: ["rsa-pss-sha512","rsa-v1_5-sha256","ecdsa-p256-sha256","ecdsa-p384-sha384","ed25519","hmac-sha256"] }
                              "max-age": { description: "A signature is rejected when this much time has passed since its created, which it must have. expires is checked too.\n\nType: duration from 1s to 1d. Default: 5m.", nullable: true, type: "string" }
                              "leeway": { description: "How far the client's clock may be from the node's.\n\nType: duration up to 5m. Default: 10s.", nullable: true, x-kubernetes-int-or-string: true }
                              "tag": { description: "Only signatures with this tag are checked.\n\nType: text. Default: any tag.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "label": { description: "Only the signature with this label is checked.\n\nType: label. Default: the first signature with a known key.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "replay": { description: "Which requests are accepted only once, over all nodes: none (allow), those with a nonce (nonce), or all (refuse).\n\nType: allow, nonce, refuse. Default: nonce.", nullable: true, type: "string", enum: ["allow","nonce","refuse"] }
                              "body": { description: "The largest body whose Content-Digest is checked. The body is held in memory, and a larger one gets 413.\n\nType: size up to 16MiB. Default: 1MiB.", nullable: true, type: "string" }
                          "hmac":
                            description: "A request that is signed with a shared secret, as in Kong and draft-cavage.\n\nType: mapping. Default: none."
                            nullable: true
                            type: "object"
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              "headers":
                                description: "What must be signed besides date or x-date: headers in lower case, and request-line. digest is required only for requests with a body, and content-digest is accepted in its place.\n\nType: list: name in lower case. Default: [request-line, digest]."
                                nullable: true
                                type: "array"
                                "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "algorithms":
                                description: "The accepted algorithms.\n\nType: list: hmac-sha256, hmac-sha384, hmac-sha512. Default: [hmac-sha256, hmac-sha384, hmac-sha512]."
                                nullable: true
                                type: "array"
                                "items": { nullable: true, type: "string", enum: ["hmac-sha256","hmac-sha384","hmac-sha512"] }
                              "clock-skew": { description: "How far the signed date may be from the node's clock.\n\nType: duration from 1s to 1d. Default: 5m.", nullable: true, type: "string" }
                              "replay": { description: "With refuse, a signature is accepted only once, over all nodes. Two equal requests within a second then count as one.\n\nType: allow, refuse. Default: allow.", nullable: true, type: "string", enum: ["allow","refuse"] }
                              "body": { description: "The largest body whose Digest (SHA-256 or SHA-512) or Content-Digest is checked.\n\nType: size up to 16MiB. Default: 1MiB.", nullable: true, type: "string" }
                          "anonymous":
                            description: "Accepts requests without credentials. Invalid credentials still get 401. It can only be the last item of the outermost any-of.\n\nType: mapping. Default: none."
                            nullable: true
                            type: "object"
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              "consumer": { description: "Requests without credentials count as those of this consumer.\n\nType: text. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "any-of":
                            description: "The request needs one of these credentials, and the first valid one counts. Use either any-of or all-of. They can be nested four levels deep.\n\nType: list of mappings. Default: none."
                            nullable: true
                            type: "array"
                            "items": { nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                          "all-of":
                            description: "The request needs all of these credentials. The first one identifies the consumer, and the scopes and claims of all are combined.\n\nType: list of mappings. Default: none."
                            nullable: true
                            type: "array"
                            "items": { nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                    "forward": { description: "Further headers for backends, by their names. A value may contain {consumer.name}, {consumer.groups}, {consumer.plan}, {consumer.external-id}, {consumer.metadata.NAME}, {scope} and {claim.NAME}. A header is left out if one of its values is unknown.\n\nType: mapping of names to text. Default: none.", nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                    "failure-limit": { description: "Limits the failed attempts (docs/reference/policies/authenticate.md#failed-attempts) to guess a credential.\n\nType: off; mapping. Default: that of the fields below.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "other-routes": { description: "Routes without this policy remove its credentials and headers from requests. With keep they forward them (docs/reference/policies/authenticate.md#what-backends-receive), except X-Consumer-… and the sessions of oidc, and the policy counts failed attempts on its own. Use that for the routes of independent teams.\n\nType: keep, strip. Default: strip.", nullable: true, type: "string", enum: ["keep","strip"] }
                    "consumer-groups":
                      description: "Confines the policy to these groups, for credentials that one team controls. A caller with the name of a consumer outside them is rejected, and other groups that a token claims are dropped. A caller that is no consumer has limits of its own.\n\nType: list: name. Default: all groups."
                      nullable: true
                      type: "array"
                      "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "guessing": { description: "This is the earlier name of failure-limit.\n\nType: off; mapping. Default: that of the fields below.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                "authorize":
                  description: "Decides who may do what.\n\nType: mapping. Default: none."
                  nullable: true
                  type: "object"
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    "not":
                      description: "True if this condition is known to be false.\n\nType: mapping. Default: none."
                      nullable: true
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        "not": { description: "True if this condition is known to be false.\n\nType: mapping. Default: none.", nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                        "anyone": { description: "Always true. Use it for routes that are public on purpose, or that lead around a guard (docs/reference/policies/together.md#a-guard-covers-every-way) on purpose.\n\nType: true. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "authenticated": { description: "True if the caller has a valid credential other than anonymous.\n\nType: true. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "group": { description: "True if the consumer is in this group, by its configuration or by its token.\n\nType: text. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "scope": { description: "True if the credential has this scope. Tokens have scopes, and so do API keys with scopes.\n\nType: scope. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "claim":
                          description: "True if a claim of the token has a value.\n\nType: mapping. Default: none."
                          nullable: true
                          type: "object"
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            "name": { description: "The claim. It may be nested, as in realm_access.roles.\n\nType: text. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                            "value": { description: "The claim must equal this value, or be a list that contains it.\n\nType: text. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "consumer": { description: "True if the consumer has this name.\n\nType: text. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "plan": { description: "True if the consumer has this plan.\n\nType: name. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "method": { description: "True if the request has one of these methods. GET includes HEAD.\n\nType: method, or a list. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "certificate":
                          description: "True if the client certificate matches all of these patterns, in which * stands for any text. At least one is required.\n\nType: mapping. Default: none."
                          nullable: true
                          type: "object"
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            "san": { description: "A host, mail address, URI or IP address among the alternative names.\n\nType: text. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                            "subject": { description: "The subject, written as in CN=a,O=b (RFC 2253).\n\nType: text. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                            "issuer": { description: "The issuer, written like subject.\n\nType: text. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "cel": { description: "True if this expression (docs/reference/policies/authorize.md#expressions) is true.\n\nType: expression in CEL. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "all-of":
                          description: "True if all of these conditions are true. A mapping has exactly one condition, and conditions can be nested eight levels deep.\n\nType: list of mappings. Default: none."
                          nullable: true
                          type: "array"
                          "items": { nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                        "any-of":
                          description: "True if one of these conditions is true.\n\nType: list of mappings. Default: none."
                          nullable: true
                          type: "array"
                          "items": { nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                    "anyone": { description: "Always true. Use it for routes that are public on purpose, or that lead around a guard (docs/reference/policies/together.md#a-guard-covers-every-way) on purpose.\n\nType: true. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "authenticated": { description: "True if the caller has a valid credential other than anonymous.\n\nType: true. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "group": { description: "True if the consumer is in this group, by its configuration or by its token.\n\nType: text. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "scope": { description: "True if the credential has this scope. Tokens have scopes, and so do API keys with scopes.\n\nType: scope. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "claim":
                      description: "True if a claim of the token has a value.\n\nType: mapping. Default: none."
                      nullable: true
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        "name": { description: "The claim. It may be nested, as in realm_access.roles.\n\nType: text. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "value": { description: "The claim must equal this value, or be a list that contains it.\n\nType: text. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "consumer": { description: "True if the consumer has this name.\n\nType: text. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "plan": { description: "True if the consumer has this plan.\n\nType: name. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "method": { description: "True if the request has one of these methods. GET includes HEAD.\n\nType: method, or a list. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "certificate":
                      description: "True if the client certificate matches all of these patterns, in which * stands for any text. At least one is required.\n\nType: mapping. Default: none."
                      nullable: true
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        "san": { description: "A host, mail address, URI or IP address among the alternative names.\n\nType: text. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "subject": { description: "The subject, written as in CN=a,O=b (RFC 2253).\n\nType: text. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "issuer": { description: "The issuer, written like subject.\n\nType: text. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "cel": { description: "True if this expression (docs/reference/policies/authorize.md#expressions) is true.\n\nType: expression in CEL. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "groups":
                      description: "True if the consumer is in one of these groups. This short form can only be the whole policy.\n\nType: list: name. Default: none."
                      nullable: true
                      type: "array"
                      "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "all-of":
                      description: "True if all of these conditions are true. A mapping has exactly one condition, and conditions can be nested eight levels deep.\n\nType: list of mappings. Default: none."
                      nullable: true
                      type: "array"
                      "items":
                        nullable: true
                        type: "object"
                        x-kubernetes-preserve-unknown-fields: true
                        properties:
                          "not": { description: "True if this condition is known to be false.\n\nType: mapping. Default: none.", nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                          "anyone": { description: "Always true. Use it for routes that are public on purpose, or that lead around a guard (docs/reference/policies/together.md#a-guard-covers-every-way) on purpose.\n\nType: true. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "authenticated": { description: "True if the caller has a valid credential other than anonymous.\n\nType: true. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "group": { description: "True if the consumer is in this group, by its configuration or by its token.\n\nType: text. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "scope": { description: "True if the credential has this scope. Tokens have scopes, and so do API keys with scopes.\n\nType: scope. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "claim":
                            description: "True if a claim of the token has a value.\n\nType: mapping. Default: none."
                            nullable: true
                            type: "object"
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              "name": { description: "The claim. It may be nested, as in realm_access.roles.\n\nType: text. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "value": { description: "The claim must equal this value, or be a list that contains it.\n\nType: text. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "consumer": { description: "True if the consumer has this name.\n\nType: text. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "plan": { description: "True if the consumer has this plan.\n\nType: name. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "method": { description: "True if the request has one of these methods. GET includes HEAD.\n\nType: method, or a list. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "certificate":
                            description: "True if the client certificate matches all of these patterns, in which * stands for any text. At least one is required.\n\nType: mapping. Default: none."
                            nullable: true
                            type: "object"
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              "san": { description: "A host, mail address, URI or IP address among the alternative names.\n\nType: text. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "subject": { description: "The subject, written as in CN=a,O=b (RFC 2253).\n\nType: text. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "issuer": { description: "The issuer, written like subject.\n\nType: text. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "cel": { description: "True if this expression (docs/reference/policies/authorize.md#expressions) is true.\n\nType: expression in CEL. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "all-of":
                            description: "True if all of these conditions are true. A mapping has exactly one condition, and conditions can be nested eight levels deep.\n\nType: list of mappings. Default: none."
                            nullable: true
                            type: "array"
                            "items": { nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                          "any-of":
                            description: "True if one of these conditions is true.\n\nType: list of mappings. Default: none."
                            nullable: true
                            type: "array"
                            "items": { nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                    "any-of":
                      description: "True if one of these conditions is true.\n\nType: list of mappings. Default: none."
                      nullable: true
                      type: "array"
                      "items":
                        nullable: true
                        type: "object"
                        x-kubernetes-preserve-unknown-fields: true
                        properties:
                          "not": { description: "True if this condition is known to be false.\n\nType: mapping. Default: none.", nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                          "anyone": { description: "Always true. Use it for routes that are public on purpose, or that lead around a guard (docs/reference/policies/together.md#a-guard-covers-every-way) on purpose.\n\nType: true. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "authenticated": { description: "True if the caller has a valid credential other than anonymous.\n\nType: true. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "group": { description: "True if the consumer is in this group, by its configuration or by its token.\n\nType: text. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "scope": { description: "True if the credential has this scope. Tokens have scopes, and so do API keys with scopes.\n\nType: scope. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "claim":
                            description: "True if a claim of the token has a value.\n\nType: mapping. Default: none."
                            nullable: true
                            type: "object"
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              "name": { description: "The claim. It may be nested, as in realm_access.roles.\n\nType: text. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "value": { description: "The claim must equal this value, or be a list that contains it.\n\nType: text. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "consumer": { description: "True if the consumer has this name.\n\nType: text. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "plan": { description: "True if the consumer has this plan.\n\nType: name. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "method": { description: "True if the request has one of these methods. GET includes HEAD.\n\nType: method, or a list. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "certificate":
                            description: "True if the client certificate matches all of these patterns, in which * stands for any text. At least one is required.\n\nType: mapping. Default: none."
                            nullable: true
                            type: "object"
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              "san": { description: "A host, mail address, URI or IP address among the alternative names.\n\nType: text. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "subject": { description: "The subject, written as in CN=a,O=b (RFC 2253).\n\nType: text. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "issuer": { description: "The issuer, written like subject.\n\nType: text. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "cel": { description: "True if this expression (docs/reference/policies/authorize.md#expressions) is true.\n\nType: expression in CEL. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "all-of":
                            description: "True if all of these conditions are true. A mapping has exactly one condition, and conditions can be nested eight levels deep.\n\nType: list of mappings. Default: none."
                            nullable: true
                            type: "array"
                            "items": { nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                          "any-of":
                            description: "True if one of these conditions is true.\n\nType: list of mappings. Default: none."
                            nullable: true
                            type: "array"
                            "items": { nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                "cache":
                  description: "Stores responses and serves them to later requests, on all nodes.\n\nType: mapping. Default: none."
                  nullable: true
                  type: "object"
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    "memory": { description: "The memory for stored responses on each node. It is outside of the heap.\n\nType: size from 64KiB to 1024GiB. Default: 64MiB.", nullable: true, type: "string" }
                    "max-entry": { description: "The largest body that is stored. It must not be larger than memory.\n\nType: size from 1KiB to 1GiB. Default: 8MiB, or memory if that is less.", nullable: true, type: "string" }
                    "key":
                      description: "The parts of a request that distinguish one response from another.\n\nType: mapping. Default: none."
                      nullable: true
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        "headers":
                          description: "The request headers that distinguish responses, besides those in Vary.\n\nType: list: header name. Default: none."
                          nullable: true
                          type: "array"
                          "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "cookies":
                          description: "The cookies that distinguish responses.\n\nType: list: cookie name. Default: none."
                          nullable: true
                          type: "array"
                          "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "consumer": { description: "Each consumer gets separate responses, by its name, groups and plan. So does each Authorization header that is forwarded. The route needs authenticate.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "authenticated": { description: "A request with credentials gets a response that was stored for anonymous requests only if that has public, s-maxage or must-revalidate. With false, it always gets it.\n\nType: true, false. Default: true.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "sort-query": { description: "?a=1&b=2 and ?b=2&a=1 share a response. The values of one name keep their order, and the backend gets the client's order.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "ignore-query":
                          description: "The parameters that do not distinguish responses. They are not forwarded. A name that ends in * is a prefix, as in utm_*. Use either this or query.\n\nType: list: parameter name. Default: none."
                          nullable: true
                          type: "array"
                          "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "ignore-headers":
                          description: "Headers that policies set and on which responses do not depend, such as a trace id from ext-authz.\n\nType: list: header name. Default: none."
                          nullable: true
                          type: "array"
                          "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "ignore-cookies":
                          description: "Cookies that are not forwarded, unless they are in cookies or the request bypasses the cache. A name that ends in * is a prefix, as in _ga*.\n\nType: list: cookie name. Default: none."
                          nullable: true
                          type: "array"
                          "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "query":
                          description: "The parameters that distinguish responses. The others are not forwarded, unless a rule of the route uses them.\n\nType: list: parameter name. Default: the whole query."
                          nullable: true
                          type: "array"
                          "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "default-ttl": { description: "How long the statuses 200, 203 and 204 are fresh if they have no explicit lifetime. It takes the place of heuristic.\n\nType: duration. Default: 0s.", nullable: true, x-kubernetes-int-or-string: true }
                    "heuristic": { description: "A response without an explicit lifetime is fresh for a tenth of the time since its Last-Modified, but at most for this long. With 0, it is not fresh at all.\n\nType: duration. Default: 10m.", nullable: true, x-kubernetes-int-or-string: true }
                    "negative": { description: "How long the statuses 404, 405, 410, 414 and 501 are fresh if they have no explicit lifetime.\n\nType: duration. Default: 0s.", nullable: true, x-kubernetes-int-or-string: true }
                    "strip-tags": { description: "Removes Cache-Tag and Surrogate-Key from responses.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "cluster": { description: "The nodes share their stored responses.\n\nType: true, false. Default: true.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "disk":
                      description: "Stores responses on each node's disk too.\n\nType: mapping. Default: none."
                      nullable: true
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        "path": { description: "The folder, relative to weir.node.data-dir.\n\nType: path. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "size": { description: "The disk space on each node. It must be at least eight times max-entry.\n\nType: size from 1MiB to 16384GiB. Default: 1GiB.", nullable: true, type: "string" }
                    "client-no-cache": { description: "With ignore, the Cache-Control and Pragma of requests have no effect on the cache, so that a reload does not reach the backend.\n\nType: honor, ignore. Default: honor.", nullable: true, type: "string", enum: ["honor","ignore"] }
                    "bypass":
                      description: "A request that has one of these, with any value, neither uses nor fills the cache.\n\nType: mapping. Default: none."
                      nullable: true
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        "cookies":
                          description: "The names of cookies. A name that ends in * is a prefix, as in logged_in_*.\n\nType: list: cookie name. Default: none."
                          nullable: true
                          type: "array"
                          "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "headers":
                          description: "The names of request headers.\n\nType: list: header name. Default: none."
                          nullable: true
                          type: "array"
                          "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "query":
                          description: "The names of query parameters.\n\nType: list: parameter name. Default: none."
                          nullable: true
                          type: "array"
                          "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "status-header": { description: "A response header that says what the cache did, such as HIT, MISS or BYPASS. It has the access log's cache in capitals, and replaces the backend's header of that name.\n\nType: header name. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                "compress":
                  description: "Compresses responses.\n\nType: mapping. Default: none."
                  nullable: true
                  type: "object"
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    "encodings":
                      description: "The encodings that may be used. The client's preference (q) decides first, and then this order.\n\nType: list: br, zstd, gzip. Default: [br, zstd, gzip]."
                      nullable: true
                      type: "array"
                      "items": { nullable: true, type: "string" }
                    "types":
                      description: "The types that are compressed, which may be patterns such as text/* and application/*+json. application/grpc is never compressed.\n\nType: list: media type. Default: HTML, CSS, JavaScript, JSON, XML, CSV, Markdown, YAML, SVG, WebAssembly and uncompressed fonts."
                      nullable: true
                      type: "array"
                      "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "min-size": { description: "Shorter responses are not compressed, if their length is known.\n\nType: size up to 1GiB. Default: 1KiB.", nullable: true, x-kubernetes-int-or-string: true }
                    "level":
                      description: "The level of each encoding. Higher levels give smaller responses and take more time.\n\nType: mapping. Default: none."
                      nullable: true
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        "br": { description: "The level of br.\n\nType: 1 to 8. Default: 4.", nullable: true, x-kubernetes-int-or-string: true }
                        "zstd": { description: "The level of zstd.\n\nType: 1 to 9. Default: 3.", nullable: true, x-kubernetes-int-or-string: true }
                        "gzip": { description: "The level of gzip.\n\nType: 1 to 9. Default: 5.", nullable: true, x-kubernetes-int-or-string: true }
                "concurrency":
                  description: "Limits the requests in flight for each key, over all nodes.\n\nType: mapping. Default: none."
                  nullable: true
                  type: "object"
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    "key": { description: "The key (docs/reference/configuration.md#keys), or several. Each value, or combination of values, has its own limit. Requests without the key share one.\n\nType: key, or a list. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "max": { description: "The most requests of one key that may be in flight, over all nodes.\n\nType: 1 to 1000000. Default: required.", nullable: true, x-kubernetes-int-or-string: true }
                    "queue": { description: "How many further requests may wait for a slot, on all nodes together. An adaptive limit (docs/reference/concurrency.md#adaptive-limits) has a default of its own.\n\nType: 0 to 1000000. Default: 0.", nullable: true, x-kubernetes-int-or-string: true }
                    "wait": { description: "How long a request may wait for a slot. timeouts.total and grpc-timeout also apply.\n\nType: duration from 100ms. Default: 5s.", nullable: true, type: "string" }
                    "scope": { description: "With region, each region (docs/operate/regions.md) has the whole concurrency limit and its own queue. With gateway, all nodes decide together.\n\nType: gateway, region. Default: as defaults.scope.", nullable: true, type: "string", enum: ["gateway","region"] }
                    "plans":
                      description: "Other limits for the consumers with a plan. An item without queue, wait or scope has those of the policy.\n\nType: list of mappings. Default: none."
                      nullable: true
                      type: "array"
                      "items":
                        nullable: true
                        type: "object"
                        x-kubernetes-preserve-unknown-fields: true
                        properties:
                          "name": { description: "The plan of the consumers to whom this item applies.\n\nType: name. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "max": { description: "The most requests of one key that may be in flight, over all nodes.\n\nType: 1 to 1000000. Default: required.", nullable: true, x-kubernetes-int-or-string: true }
                          "queue": { description: "How many further requests may wait for a slot, on all nodes together. An adaptive limit (docs/reference/concurrency.md#adaptive-limits) has a default of its own.\n\nType: 0 to 1000000. Default: 0.", nullable: true, x-kubernetes-int-or-string: true }
                          "wait": { description: "How long a request may wait for a slot. timeouts.total and grpc-timeout also apply.\n\nType: duration from 100ms. Default: 5s.", nullable: true, type: "string" }
                          "scope": { description: "With region, each region (docs/operate/regions.md) has the whole concurrency limit and its own queue. With gateway, all nodes decide together.\n\nType: gateway, region. Default: as defaults.scope.", nullable: true, type: "string", enum: ["gateway","region"] }
                "cors":
                  description: "Allows the pages of other origins to read responses.\n\nType: mapping. Default: none."
                  nullable: true
                  type: "object"
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    "origins": { description: "The origins whose pages may read responses, as browsers send them: https://app.example.com or http://localhost:3000, without a path or a default port. https://*.example.com matches one label, and https://**.example.com one or more. null is for pages without an origin, and * alone for all.\n\nType: origin, or a list. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "unsafe-any-origin": { description: "Permits credentials together with origins: \"*\", and wildcards for a whole top-level domain. Every such site can then act in the name of its visitors.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "methods": { description: "The allowed methods, or * alone.\n\nType: method, or a list. Default: [GET, HEAD, POST].", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "headers": { description: "The allowed request headers, or * alone. Content-Type: application/json needs an entry too.\n\nType: header name, or a list. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "expose": { description: "Further response headers that pages may read, or * alone.\n\nType: header name, or a list. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "max-age": { description: "How long browsers may cache the response to a preflight, in whole seconds.\n\nType: duration up to 1d. Default: 10m.", nullable: true, x-kubernetes-int-or-string: true }
                    "credentials": { description: "Allows cookies, passwords and client certificates. It cannot be combined with * in origins or expose, or with the origin null.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "private-network": { description: "Allows pages from public networks although the gateway is in a private one.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "refused-preflight": { description: "A refused preflight gets 403 (error), or 204 without CORS headers (no-headers). Browsers treat both as a refusal.\n\nType: error, no-headers. Default: error.", nullable: true, type: "string", enum: ["error","no-headers"] }
                "csrf":
                  description: "Rejects requests that the pages of other origins have forged.\n\nType: mapping. Default: none."
                  nullable: true
                  type: "object"
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    "origins": { description: "The origins that are accepted besides the request's own. They are written as for cors (docs/reference/policies/cors.md), but without * and null.\n\nType: origin, or a list. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "require": { description: "Also rejects requests whose origin is unknown. Programs send such requests, and browsers do not.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                "decompress":
                  description: "Decodes compressed request bodies.\n\nType: mapping. Default: none."
                  nullable: true
                  type: "object"
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    "encodings":
                      description: "The accepted encodings. A body may have up to three in a row.\n\nType: list: br, zstd, gzip, deflate. Default: [br, zstd, gzip, deflate]."
                      nullable: true
                      type: "array"
                      "items": { nullable: true, type: "string" }
                    "max-size": { description: "The largest body, both compressed and decoded.\n\nType: size from 1KiB to 256MiB. Default: 1MiB.", nullable: true, type: "string" }
                    "max-ratio": { description: "How many times larger than its compressed form a decoded body may be. The first 64 KiB are exempt.\n\nType: 2 to 100000. Default: 100.", nullable: true, x-kubernetes-int-or-string: true }
                "errors":
                  description: "Sends your own error pages. Listeners can have it too.\n\nType: mapping. Default: none."
                  nullable: true
                  type: "object"
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    "pages":
                      description: "The pages that replace error responses. Which page is used (docs/reference/policies/errors.md#which-page-is-used) depends on the error and on what the client accepts.\n\nType: list of mappings. Default: required."
                      nullable: true
                      type: "array"
                      "items":
                        nullable: true
                        type: "object"
                        x-kubernetes-preserve-unknown-fields: true
                        properties:
                          "status": { description: "The statuses for which the page is sent, such as 404 or 5xx.\n\nType: 400 to 599, 4xx, 5xx, or a list. Default: 400 to 599.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "problem": { description: "The problem types (docs/reference/errors.md) for which the page is sent.\n\nType: name, or a list. Default: every type.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "type": { description: "The page's media type. The page is sent in UTF-8.\n\nType: media type. Default: text/html.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "body": { description: "The page, of at most 256 KiB. Each node watches (docs/reference/files.md) a file for changes.\n\nType: text, or file:PATH; mapping. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "backend": { description: "The page also replaces the bodies of the backends' errors. Headers such as Set-Cookie and WWW-Authenticate stay.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                "fault":
                  description: "Delays or fails requests, for tests.\n\nType: mapping. Default: none."
                  nullable: true
                  type: "object"
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    "delay": { description: "The request waits this long. The time counts towards timeouts.total and grpc-timeout, but not towards timeouts.response.\n\nType: duration. Default: none.", nullable: true, type: "string" }
                    "abort": { description: "The response after the delay; the upstream is not called. A gRPC call gets the code, or the code of the status. Other requests get the status, or the status of the code.\n\nType: 400 to 599, gRPC code such as grpc-unavailable. Default: none.", nullable: true, x-kubernetes-int-or-string: true }
                    "share": { description: "The share of the requests that is affected, drawn at random. Each policy of a route draws on its own.\n\nType: 0% to 100%, with decimals. Default: 100%.", nullable: true, type: "string" }
                "graphql":
                  description: "Limits the depth and the cost of GraphQL queries.\n\nType: mapping. Default: none."
                  nullable: true
                  type: "object"
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    "max-body": { description: "The largest request body.\n\nType: size from 1KiB to 16MiB. Default: 64KiB.", nullable: true, type: "string" }
                    "max-depth": { description: "How deeply fields may be nested, including those in fragments.\n\nType: 1 to 200. Default: 15.", nullable: true, x-kubernetes-int-or-string: true }
                    "max-tokens": { description: "The most tokens that a query may have.\n\nType: 10 to 100000. Default: 5000.", nullable: true, x-kubernetes-int-or-string: true }
                    "max-cost": { description: "The highest cost (docs/reference/policies/graphql.md#cost) that a request may have.\n\nType: 1 to 2147483647. Default: 5000.", nullable: true, x-kubernetes-int-or-string: true }
                    "field-costs": { description: "The costs of fields by their names, from 0 to 1000000. Other fields cost 1, and __typename costs nothing.\n\nType: mapping of names to 0 to 1000000. Default: none.", nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                    "lists":
                      description: "The arguments that hold the number of requested items.\n\nType: list: name. Default: [first, last, limit]."
                      nullable: true
                      type: "array"
                      "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "introspection": { description: "Allows __schema and __type.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "batch": { description: "The most operations in one request, which is then a JSON array.\n\nType: 1 to 100. Default: 1.", nullable: true, x-kubernetes-int-or-string: true }
                    "persisted":
                      description: "Queries that clients can refer to by an id.\n\nType: mapping. Default: none."
                      nullable: true
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        "queries": { description: "The queries by their ids, or a file with them in JSON or YAML. Each node reads the file when a revision is prepared, and after a change (docs/reference/files.md).\n\nType: file:PATH, bundle:PATH; mapping. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "only": { description: "All other queries are rejected.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "automatic": { description: "Hashes that are unknown here are forwarded to the backend. This cannot be combined with only.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                "grpc-web":
                  description: "Accepts gRPC-Web for gRPC backends.\n\nType: mapping. Default: none."
                  nullable: true
                  type: "object"
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    "max-message": { description: "The largest request body in the text form, which is held in memory. A larger one gets 413.\n\nType: size from 1KiB to 64MiB. Default: 4MiB.", nullable: true, type: "string" }
                "headers":
                  description: "Sets, adds and removes headers.\n\nType: mapping. Default: none."
                  nullable: true
                  type: "object"
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    "request":
                      description: "Changes the headers of requests before they are forwarded.\n\nType: mapping. Default: none."
                      nullable: true
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        "remove":
                          description: "The headers that are removed first.\n\nType: list: header name. Default: none."
                          nullable: true
                          type: "array"
                          "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "set": { description: "Headers that are set after remove, in place of those with the same name. In requests, a value may be a secret (docs/reference/policies/headers.md#secrets).\n\nType: mapping of names to text or mapping. Default: none.", nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                        "add": { description: "Headers that are added last, beside those with the same name.\n\nType: mapping of names to text. Default: none.", nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                    "response":
                      description: "Changes the headers of responses.\n\nType: mapping. Default: none."
                      nullable: true
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        "remove":
                          description: "The headers that are removed first.\n\nType: list: header name. Default: none."
                          nullable: true
                          type: "array"
                          "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "set": { description: "Headers that are set after remove, in place of those with the same name. In requests, a value may be a secret (docs/reference/policies/headers.md#secrets).\n\nType: mapping of names to text. Default: none.", nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                        "add": { description: "Headers that are added last, beside those with the same name.\n\nType: mapping of names to text. Default: none.", nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                "hsts":
                  description: "Tells browsers to use only HTTPS.\n\nType: mapping. Default: none."
                  nullable: true
                  type: "object"
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    "max-age": { description: "How long browsers use only HTTPS for the host. 0 removes their entry.\n\nType: duration. Default: 365d.", nullable: true, x-kubernetes-int-or-string: true }
                    "include-subdomains": { description: "This also applies to all hosts below this one.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "preload": { description: "Browsers may include the host in their built-in list, which is hard to undo. It needs include-subdomains and a max-age of a year.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                "https-redirect":
                  description: "Redirects plain HTTP requests to HTTPS.\n\nType: mapping. Default: none."
                  nullable: true
                  type: "object"
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    "status": { description: "The status of the redirect.\n\nType: 301, 302, 307, 308. Default: 308.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "port": { description: "The public port of HTTPS.\n\nType: 1 to 65535. Default: 443.", nullable: true, x-kubernetes-int-or-string: true }
                "maintenance":
                  description: "Responds with 503, except to some addresses. Listeners can have it too.\n\nType: mapping. Default: none."
                  nullable: true
                  type: "object"
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    "enabled": { description: "Whether maintenance is on, unless the admin API has switched it.\n\nType: true, false. Default: true.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "allow":
                      description: "Clients in these networks are served as usual. A file or URL has a list of networks.\n\nType: list: network, file:PATH, URL, secret:NAME, env:NAME, bundle:PATH. Default: none."
                      nullable: true
                      type: "array"
                      "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "retry-after": { description: "Sent to clients in Retry-After.\n\nType: duration from 1s. Default: none.", nullable: true, type: "string" }
                    "message": { description: "Sent to clients as the detail of the problem.\n\nType: text. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                "rate-limit":
                  description: "Limits the number of requests for each key, over all nodes.\n\nType: mapping. Default: none."
                  nullable: true
                  type: "object"
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    "key": { description: "The key (docs/reference/configuration.md#keys), or several. Each value, or combination of values, has its own bucket.\n\nType: key, or a list. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "cost": { description: "What a request takes from the bucket and the quota. It must not exceed burst. A mapping takes the cost from the response.\n\nType: 1 to 1000000000; mapping. Default: 1.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "scope": { description: "With region, each region (docs/operate/regions.md) has its own buckets, with the whole rate; a quota still counts over all regions. With gateway, all nodes decide together.\n\nType: gateway, region. Default: as defaults.scope.", nullable: true, type: "string", enum: ["gateway","region"] }
                    "unlimited": { description: "These requests are not counted. It takes the place of rate and quota. On the policy itself, it leaves only the limits of plans.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "rate": { description: "How fast a bucket fills, such as 100/s. A policy needs rate, quota or both.\n\nType: rate. Default: none.", nullable: true, type: "string" }
                    "burst": { description: "The capacity of a bucket, and so the most requests that can pass at once.\n\nType: 1 to 1000000000. Default: the amount in rate: 100 for 100/m.", nullable: true, x-kubernetes-int-or-string: true }
                    "quota":
                      description: "A number of requests for each calendar period, alone or beside rate.\n\nType: mapping. Default: none."
                      nullable: true
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        "requests": { description: "The number of requests in a period. In a policy, each counts with its cost.\n\nType: whole number. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "per": { description: "The calendar period. Weeks start on Monday.\n\nType: minute, hour, day, week, month, year. Default: required.", nullable: true, type: "string", enum: ["minute","hour","day","week","month","year"] }
                        "zone": { description: "The time zone at whose midnight periods start, such as Europe/Zurich.\n\nType: time zone. Default: UTC.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "credit": { description: "The part that all nodes together hold as credit (docs/reference/credit.md). It determines how long a region serves while it is cut off, and what a crash costs.\n\nType: 0.1% to 10%. Default: 0.1 %, for 30 s.", nullable: true, type: "string" }
                    "on-owner-unavailable": { description: "What a node does while it cannot reach the node that owns a key: it uses its own share of the limit, denies the requests, or allows them.\n\nType: share, deny, allow. Default: share.", nullable: true, type: "string" }
                    "plans":
                      description: "Other limits for the consumers with a plan. An item that has only rate or only quota takes the other from the policy, and likewise scope. Its buckets and counts are separate, and GET /v1/limits lists them as NAME/PLAN.\n\nType: list of mappings. Default: none."
                      nullable: true
                      type: "array"
                      "items":
                        nullable: true
                        type: "object"
                        x-kubernetes-preserve-unknown-fields: true
                        properties:
                          "name": { description: "The plan of the consumers to whom this item applies.\n\nType: name. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "scope": { description: "With region, each region (docs/operate/regions.md) has its own buckets, with the whole rate; a quota still counts over all regions. With gateway, all nodes decide together.\n\nType: gateway, region. Default: as defaults.scope.", nullable: true, type: "string", enum: ["gateway","region"] }
                          "unlimited": { description: "These requests are not counted. It takes the place of rate and quota. On the policy itself, it leaves only the limits of plans.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "rate": { description: "How fast a bucket fills, such as 100/s. A policy needs rate, quota or both.\n\nType: rate. Default: none.", nullable: true, type: "string" }
                          "burst": { description: "The capacity of a bucket, and so the most requests that can pass at once.\n\nType: 1 to 1000000000. Default: the amount in rate: 100 for 100/m.", nullable: true, x-kubernetes-int-or-string: true }
                          "quota":
                            description: "A number of requests for each calendar period, alone or beside rate.\n\nType: mapping. Default: none."
                            nullable: true
                            type: "object"
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              "requests": { description: "The number of requests in a period. In a policy, each counts with its cost.\n\nType: whole number. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "per": { description: "The calendar period. Weeks start on Monday.\n\nType: minute, hour, day, week, month, year. Default: required.", nullable: true, type: "string", enum: ["minute","hour","day","week","month","year"] }
                              "zone": { description: "The time zone at whose midnight periods start, such as Europe/Zurich.\n\nType: time zone. Default: UTC.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "credit": { description: "The part that all nodes together hold as credit (docs/reference/credit.md). It determines how long a region serves while it is cut off, and what a crash costs.\n\nType: 0.1% to 10%. Default: 0.1 %, for 30 s.", nullable: true, type: "string" }
                    "mode": { description: "With shadow, the policy counts, but denies and delays nothing and adds no headers. The metric weir_limit_shadow_denials_total shows what it would deny.\n\nType: enforce, shadow. Default: enforce.", nullable: true, type: "string", enum: ["enforce","shadow"] }
                    "when-owner-lost": { description: "This is the earlier name of on-owner-unavailable.\n\nType: share, deny, allow. Default: share.", nullable: true, type: "string" }
                "request-id":
                  description: "Names the header of the request id.\n\nType: mapping. Default: none."
                  nullable: true
                  type: "object"
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    "header": { description: "The header with the request id. Its name begins with X- or ends with -Id, and is none of X-Forwarded-* and X-Consumer-*. No other policy and no edit of the route may write it.\n\nType: header name. Default: X-Request-Id.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "trust": { description: "Keeps the id that the client sends, if that has 1 to 128 characters without spaces, quotes and backslashes. With false, each request gets a new id.\n\nType: true, false. Default: true.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                "request-limits":
                  description: "Limits the size and the type of requests.\n\nType: mapping. Default: none."
                  nullable: true
                  type: "object"
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    "content-types": { description: "The accepted types of bodies, such as application/json, text/* or application/*+json.\n\nType: media type, or a list. Default: any type.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "body": { description: "The largest body, as it is sent. For the decoded size of compressed bodies, see decompress (docs/reference/policies/decompress.md).\n\nType: size. Default: none.", nullable: true, type: "string" }
                    "uri": { description: "The greatest length of path and query together, in normal form.\n\nType: size up to 1MiB. Default: none.", nullable: true, type: "string" }
                    "require-content-type": { description: "Rejects bodies that have no type.\n\nType: true, false. Default: true with content-types, otherwise false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                "rewrite":
                  description: "Changes the method, path, query, headers and status, with templates.\n\nType: mapping. Default: none."
                  nullable: true
                  type: "object"
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    "maps":
                      description: "Tables (docs/reference/policies/rewrite.md#maps) that turn a part of the request into a value, which templates use as {map.NAME}.\n\nType: list of mappings. Default: none."
                      nullable: true
                      type: "array"
                      "items":
                        nullable: true
                        type: "object"
                        x-kubernetes-preserve-unknown-fields: true
                        properties:
                          "name": { description: "The name of the map.\n\nType: name. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "from": { description: "The template whose text is looked up, such as {request.host}.\n\nType: template. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "values": { description: "The results by the text. These are tried first.\n\nType: mapping of names to text. Default: required without regexes.", nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                          "regexes":
                            description: "Expressions that are tried in order if values does not have the text.\n\nType: list of mappings. Default: none."
                            nullable: true
                            type: "array"
                            "items":
                              nullable: true
                              type: "object"
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                "value": { description: "The result if the expression matches.\n\nType: text. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                "regex": { description: "A regular expression (docs/reference/routes.md#regular-expressions) in RE2 syntax.\n\nType: regular expression. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                          "default": { description: "The result for all other texts. The maps of a redirect need it.\n\nType: text. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "request":
                      description: "Changes requests before they are forwarded.\n\nType: mapping. Default: none."
                      nullable: true
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        "method": { description: "The method that the backend gets. It cannot be HEAD, CONNECT or TRACE, and HEAD requests keep their method.\n\nType: method. Default: that of the client.", nullable: true, type: "string" }
                        "path": { description: "The path that the backend gets, as a template (docs/reference/policies/rewrite.md#templates).\n\nType: template. Default: that of the client, after the route's path-rewrite.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "query":
                          description: "Changes the query parameters.\n\nType: mapping. Default: none."
                          nullable: true
                          type: "object"
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            "remove":
                              description: "The parameters that are removed first.\n\nType: list: parameter name. Default: none."
                              nullable: true
                              type: "array"
                              "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                            "rename": { description: "The new names by the old ones. Names are changed after remove.\n\nType: mapping of names to text. Default: none.", nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                            "set": { description: "Values that are set after rename, in place of those with the same name. They are templates (docs/reference/policies/rewrite.md#templates).\n\nType: mapping of names to text. Default: none.", nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                            "add": { description: "Values that are added last, beside those with the same name. They are templates too.\n\nType: mapping of names to text. Default: none.", nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                        "headers":
                          description: "Changes the request's headers. Some headers cannot be edited (docs/reference/policies/headers.md). Under set, a value may be a secret (docs/reference/policies/headers.md#secrets).\n\nType: mapping. Default: none."
                          nullable: true
                          type: "object"
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            "remove":
                              description: "The headers that are removed first.\n\nType: list: header name. Default: none."
                              nullable: true
                              type: "array"
                              "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                            "rename": { description: "The new names by the old ones. Names are changed after remove.\n\nType: mapping of names to text. Default: none.", nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                            "set": { description: "Values that are set after rename, in place of those with the same name. They are templates (docs/reference/policies/rewrite.md#templates).\n\nType: mapping of names to text or mapping. Default: none.", nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                            "add": { description: "Values that are added last, beside those with the same name. They are templates too.\n\nType: mapping of names to text. Default: none.", nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                    "response": { description: "Changes the responses of the backend. Of a list, all entries that match are applied in order.\n\nType: mapping, or a list. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                "security-headers":
                  description: "Sends security headers to browsers.\n\nType: mapping. Default: none."
                  nullable: true
                  type: "object"
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    "content-type-options": { description: "The header X-Content-Type-Options. Here and in the other fields, off omits the header.\n\nType: nosniff, off. Default: nosniff.", nullable: true, type: "string", enum: ["nosniff","off"] }
                    "referrer-policy": { description: "The header Referrer-Policy.\n\nType: no-referrer, no-referrer-when-downgrade, origin, origin-when-cross-origin, same-origin, strict-origin, strict-origin-when-cross-origin, unsafe-url, off. Default: strict-origin-when-cross-origin.", nullable: true, type: "string", enum: ["no-referrer","no-referrer-when-downgrade","origin","origin-when-cross-origin","same-origin","strict-origin","strict-origin-when-cross-origin","unsafe-url","off"] }
                    "permissions-policy": { description: "The header Permissions-Policy.\n\nType: text, off. Default: camera=(), geolocation=(), microphone=().", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "cross-origin-opener-policy": { description: "The header Cross-Origin-Opener-Policy. A login in a pop-up of another origin needs same-origin-allow-popups.\n\nType: noopener-allow-popups, same-origin, same-origin-allow-popups, unsafe-none, off. Default: same-origin.", nullable: true, type: "string", enum: ["noopener-allow-popups","same-origin","same-origin-allow-popups","unsafe-none","off"] }
                    "cross-origin-resource-policy": { description: "The header Cross-Origin-Resource-Policy. Images and scripts for other sites need cross-origin.\n\nType: cross-origin, same-origin, same-site, off. Default: same-origin.", nullable: true, type: "string", enum: ["cross-origin","same-origin","same-site","off"] }
                    "cross-origin-embedder-policy": { description: "The header Cross-Origin-Embedder-Policy.\n\nType: credentialless, require-corp, unsafe-none, off. Default: none.", nullable: true, type: "string", enum: ["credentialless","require-corp","unsafe-none","off"] }
                    "content-security-policy": { description: "The header Content-Security-Policy. Without it, that of the backend is kept.\n\nType: text, off. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "frames": { description: "Who may show the pages in a frame: nobody (deny), same-origin, or a list of same-origin and origins. It is sent as X-Frame-Options and frame-ancestors, and off sends neither. A frame-ancestors in content-security-policy takes precedence.\n\nType: off, deny, same-origin, origin, or a list. Default: deny.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "override": { description: "With false, the headers that the backend sends are kept.\n\nType: true, false. Default: true.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "remove":
                      description: "The headers that are removed from the responses of backends.\n\nType: list: header name. Default: [Server, X-Powered-By]."
                      nullable: true
                      type: "array"
                      "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                "transform":
                  description: "Converts bodies between formats, and edits them.\n\nType: mapping. Default: none."
                  nullable: true
                  type: "object"
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    "request":
                      description: "Converts and edits request bodies.\n\nType: mapping. Default: none."
                      nullable: true
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        "accept":
                          description: "The formats that are converted. Requests in other formats get 415, except those in the format of to.\n\nType: list: media type. Default: required, except with body alone."
                          nullable: true
                          type: "array"
                          "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "to": { description: "The format of the backend.\n\nType: media type. Default: application/json.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "body":
                          description: "The steps (docs/reference/policies/transform.md#editing-bodies) that edit the body, in order.\n\nType: list of mappings. Default: none."
                          nullable: true
                          type: "array"
                          "items":
                            nullable: true
                            type: "object"
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              "on-failure": { description: "What happens when the patch fails: the client gets an error, or the body stays unchanged.\n\nType: refuse, skip. Default: refuse.", nullable: true, type: "string", enum: ["refuse","skip"] }
                              "patch":
                                description: "A JSON Patch (RFC 6902).\n\nType: list of mappings. Default: none."
                                nullable: true
                                type: "array"
                                "items":
                                  nullable: true
                                  type: "object"
                                  x-kubernetes-preserve-unknown-fields: true
                                  properties:
                                    "op": { description: "The operation.\n\nType: add, remove, replace, move, copy, test. Default: required.", nullable: true, type: "string", enum: ["add","remove","replace","move","copy","test"] }
                                    "path": { description: "Where the operation applies.\n\nType: JSON Pointer. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                    "from": { description: "Where move and copy take the value from.\n\nType: JSON Pointer. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                    "value": { description: "The value for add, replace and test.\n\nType: any JSON value. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "merge": { description: "A JSON Merge Patch (RFC 7396).\n\nType: mapping. Default: none.", nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                              "project": { description: "An expression of up to 4,000 characters, whose result replaces the body. A step has exactly one of patch, merge and project.\n\nType: expression in JSONata. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "response":
                      description: "Converts and edits response bodies.\n\nType: mapping. Default: none."
                      nullable: true
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        "formats":
                          description: "The formats from which clients choose with Accept, the preferred one first.\n\nType: list: media type. Default: required, except with body alone."
                          nullable: true
                          type: "array"
                          "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "from": { description: "The format that the backend is asked for.\n\nType: media type. Default: request.to, or application/json.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "offer":
                          description: "This is the earlier name of formats.\n\nType: list: media type. Default: required, except with body alone."
                          nullable: true
                          type: "array"
                          "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "body":
                          description: "The steps (docs/reference/policies/transform.md#editing-bodies) that edit the body, in order.\n\nType: list of mappings. Default: none."
                          nullable: true
                          type: "array"
                          "items":
                            nullable: true
                            type: "object"
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              "on-failure": { description: "What happens when the patch fails: the client gets an error, or the body stays unchanged.\n\nType: refuse, skip. Default: refuse.", nullable: true, type: "string", enum: ["refuse","skip"] }
                              "patch":
                                description: "A JSON Patch (RFC 6902).\n\nType: list of mappings. Default: none."
                                nullable: true
                                type: "array"
                                "items":
                                  nullable: true
                                  type: "object"
                                  x-kubernetes-preserve-unknown-fields: true
                                  properties:
                                    "op": { description: "The operation.\n\nType: add, remove, replace, move, copy, test. Default: required.", nullable: true, type: "string", enum: ["add","remove","replace","move","copy","test"] }
                                    "path": { description: "Where the operation applies.\n\nType: JSON Pointer. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                    "from": { description: "Where move and copy take the value from.\n\nType: JSON Pointer. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                                    "value": { description: "The value for add, replace and test.\n\nType: any JSON value. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "merge": { description: "A JSON Merge Patch (RFC 7396).\n\nType: mapping. Default: none.", nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                              "project": { description: "An expression of up to 4,000 characters, whose result replaces the body. A step has exactly one of patch, merge and project.\n\nType: expression in JSONata. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                              "when":
                                description: "The step applies only to some responses.\n\nType: mapping. Default: 2xx, but members are removed at every status."
                                nullable: true
                                type: "object"
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  "status": { description: "The backend's statuses to which this applies, such as 404 or 4xx.\n\nType: 200 to 599, 2xx, 3xx, 4xx, 5xx, or a list. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "soap":
                      description: "Translates between JSON and SOAP. It takes the place of request and response.\n\nType: mapping. Default: none."
                      nullable: true
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        "operation": { description: "The element in the body of requests.\n\nType: element name. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "version": { description: "The version of SOAP.\n\nType: 1.1, 1.2. Default: 1.1.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "side": { description: "The side that uses SOAP. The other one uses JSON.\n\nType: backend, client. Default: backend.", nullable: true, type: "string", enum: ["backend","client"] }
                        "namespace": { description: "The namespace of the operation.\n\nType: URI. Default: required.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "answer": { description: "The element in the body of responses.\n\nType: element name. Default: the operation, followed by Response.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "action": { description: "Sent as SOAPAction, or as the action of the media type.\n\nType: URI. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "qualified": { description: "Whether inner elements are in the namespace (elementFormDefault).\n\nType: true, false. Default: true.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "header": { description: "The elements of the SOAP header for backends, with their texts. Do not put secrets here.\n\nType: mapping of names to text. Default: none.", nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                    "xml":
                      description: "How XML is mapped to JSON.\n\nType: mapping. Default: none."
                      nullable: true
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        "root": { description: "The root element, which is then not part of the data.\n\nType: element name. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "types": { description: "With inferred, texts that look like numbers and booleans become those.\n\nType: text, inferred. Default: text.", nullable: true, type: "string", enum: ["text","inferred"] }
                        "arrays":
                          description: "The elements that are always arrays, even if there is only one.\n\nType: list: element name. Default: none."
                          nullable: true
                          type: "array"
                          "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "texts":
                          description: "The elements that are always texts, such as postcodes.\n\nType: list: element name. Default: none."
                          nullable: true
                          type: "array"
                          "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "hints": { description: "Writes attributes of urn:weir:json for what XML cannot express.\n\nType: true, false. Default: true.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "form":
                      description: "How forms are mapped to JSON.\n\nType: mapping. Default: none."
                      nullable: true
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        "types": { description: "With inferred, texts that look like numbers and booleans become those.\n\nType: text, inferred. Default: text.", nullable: true, type: "string", enum: ["text","inferred"] }
                    "csv":
                      description: "How CSV is mapped to JSON.\n\nType: mapping. Default: none."
                      nullable: true
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        "delimiter": { description: "The separator of columns.\n\nType: a character, or tab. Default: ,.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "types": { description: "With inferred, texts that look like numbers and booleans become those.\n\nType: text, inferred. Default: text.", nullable: true, type: "string", enum: ["text","inferred"] }
                        "escape-formulas": { description: "Writes ' before texts that a spreadsheet would run as formulas.\n\nType: true, false. Default: true.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "max-body": { description: "The largest body that is converted, which is held in memory. Where bodies are streamed, it applies to each item.\n\nType: size from 1KiB to 64MiB. Default: 1MiB.", nullable: true, type: "string" }
                    "max-depth": { description: "How deeply objects, arrays and elements may be nested.\n\nType: 1 to 200. Default: 64.", nullable: true, x-kubernetes-int-or-string: true }
                "validate":
                  description: "Checks requests against JSON limits, a JSON Schema or an OpenAPI description.\n\nType: mapping. Default: none."
                  nullable: true
                  type: "object"
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    "max-body": { description: "The largest body, which is held in memory. A larger one gets 413.\n\nType: size from 1KiB to 16MiB. Default: 1MiB.", nullable: true, type: "string" }
                    "json":
                      description: "Limits for JSON bodies. It may be {}. The limits also apply with schema and openapi, and the policy needs at least one of the three.\n\nType: mapping. Default: none."
                      nullable: true
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        "max-depth": { description: "How deeply objects and arrays may be nested.\n\nType: 1 to 200. Default: 64.", nullable: true, x-kubernetes-int-or-string: true }
                        "max-members": { description: "The most members of one object.\n\nType: 1 to 1000000. Default: 1000.", nullable: true, x-kubernetes-int-or-string: true }
                        "max-items": { description: "The most items of one array.\n\nType: 1 to 10000000. Default: 10000.", nullable: true, x-kubernetes-int-or-string: true }
                        "max-string": { description: "The most characters of one text.\n\nType: 1 to 16777216. Default: 65536.", nullable: true, x-kubernetes-int-or-string: true }
                        "max-name": { description: "The most characters of a member's name.\n\nType: 1 to 10000. Default: 256.", nullable: true, x-kubernetes-int-or-string: true }
                        "duplicate-keys": { description: "Whether an object may have a name twice. Parsers differ in which of the values they take.\n\nType: refuse, allow. Default: refuse.", nullable: true, type: "string", enum: ["refuse","allow"] }
                    "schema": { description: "The JSON Schema (2020-12) of the body, or a file with it in JSON or YAML.\n\nType: file:PATH, bundle:PATH; mapping. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "openapi": { description: "A description in OpenAPI (docs/reference/policies/validate.md#openapi) 3.0 to 3.2 or Swagger 2.0, or a file with it. It cannot be combined with schema.\n\nType: file:PATH, bundle:PATH; mapping. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "required": { description: "POST, PUT and PATCH need a body. This field needs schema.\n\nType: true, false. Default: true.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "formats": { description: "Checks the keyword format (docs/reference/policies/validate.md#formats) too. This field needs schema or openapi.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "base-path": { description: "The part of request paths that precedes the paths of the description, or /. This field needs openapi.\n\nType: path. Default: from the first of servers, or basePath.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "unchecked":
                      description: "Bodies of these types are not checked. A place such as #/paths/~1files accepts what cannot be checked there and below. This field needs openapi.\n\nType: list: media type or place. Default: none."
                      nullable: true
                      type: "array"
                      "items": { nullable: true, x-kubernetes-preserve-unknown-fields: true }
                "websocket": { description: "Limits WebSockets. With false, requests to open one get 403.\n\nType: false; mapping. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                "balance": { description: "The strategy (docs/reference/balancing.md) by which requests are spread over the endpoints. A mapping chooses consistent hashing.\n\nType: round-robin, weighted-random, least-request, peak-ewma, first; mapping. Default: round-robin.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                "slow-start": { description: "A new or returning endpoint (docs/reference/balancing.md#slow-start) reaches its full weight in this time. It cannot be combined with balance: first.\n\nType: duration. Default: 0s.", nullable: true, x-kubernetes-int-or-string: true }
                "health":
                  description: "How Weir finds out which endpoints are healthy.\n\nType: mapping. Default: none."
                  nullable: true
                  type: "object"
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    "active":
                      description: "Probes that nodes send to each endpoint. Use exactly one of path, grpc and tcp.\n\nType: mapping. Default: none."
                      nullable: true
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        "tcp": { description: "The probe only opens a connection.\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "grpc":
                          description: "The probe calls grpc.health.v1. It may be {}. The upstream needs protocol: h2 or auto, unless the probe has its own port.\n\nType: mapping. Default: none."
                          nullable: true
                          type: "object"
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            "service": { description: "The full name of the service to check, such as demo.Greeter.\n\nType: name. Default: the whole server.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "path": { description: "The probe is an HTTP request for this path, which may have a query. This also works for the upstreams of TCP listeners.\n\nType: path. Default: none.", nullable: true, type: "string" }
                        "host": { description: "The Host header of the probe.\n\nType: host. Default: the upstream's host, or the endpoint.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "status": { description: "The statuses that count as healthy: one, or a range.\n\nType: 100 to 599, a range such as 200-299. Default: 200-399.", nullable: true, x-kubernetes-int-or-string: true }
                        "method": { description: "The method of the probe, which has no body.\n\nType: method. Default: GET.", nullable: true, type: "string" }
                        "headers": { description: "Headers of HTTP and gRPC probes. They can replace User-Agent: weir-health and Accept: */*. A value may be a secret (docs/reference/policies/headers.md#secrets).\n\nType: mapping of names to text or mapping. Default: none.", nullable: true, type: "object", x-kubernetes-preserve-unknown-fields: true }
                        "body": { description: "The first 64 KiB of the response must contain this text of up to 1000 characters. Case matters.\n\nType: text. Default: none.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                        "interval": { description: "The time between two probes of one node.\n\nType: duration from 50ms. Default: 1s.", nullable: true, type: "string" }
                        "timeout": { description: "A probe fails after this time, which must not be longer than interval.\n\nType: duration. Default: 300ms, or interval if that is shorter.", nullable: true, type: "string" }
                        "rise": { description: "The number of successful probes in a row that make an endpoint healthy.\n\nType: 1 to 100. Default: 2.", nullable: true, x-kubernetes-int-or-string: true }
                        "fall": { description: "The number of failed probes in a row that make an endpoint unhealthy.\n\nType: 1 to 100. Default: 2.", nullable: true, x-kubernetes-int-or-string: true }
                        "probers": { description: "The number of nodes that probe each endpoint. They are spread over the values of weir.node.zone. A node that is still starting is none of them.\n\nType: 1 to 100. Default: 3.", nullable: true, x-kubernetes-int-or-string: true }
                        "port": { description: "Probes go to this port of each endpoint's address, unless the endpoint has a probe-port. There, path uses HTTP/1.1 unless TLS negotiates HTTP/2.\n\nType: 1 to 65535. Default: the endpoint's port.", nullable: true, x-kubernetes-int-or-string: true }
                        "tls": { description: "With false, probes use no TLS. With true, they use the upstream's tls, or its defaults. A mapping replaces the upstream's tls for probes.\n\nType: true, false; mapping. Default: as the requests do.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "passive":
                      description: "Ejects an endpoint whose requests fail. This is on even without the field.\n\nType: mapping. Default: none."
                      nullable: true
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        "consecutive-failures": { description: "An endpoint is ejected after this many failed requests in a row, if it is their cause (docs/reference/health.md#whose-failure-it-is). Failures are connection errors, timeouts, invalid responses, and the statuses 502, 503 and 504. With 0, it is never ejected.\n\nType: 0 to 10000. Default: 5.", nullable: true, x-kubernetes-int-or-string: true }
                        "ejection": { description: "How long an endpoint stays ejected. It returns earlier if probes that had failed succeed again.\n\nType: duration from 100ms. Default: 10s.", nullable: true, type: "string" }
                    "panic-threshold": { description: "If a smaller share of the endpoints is healthy, all of them are used. With several priorities or balance: first, that happens only when none is healthy.\n\nType: 0% to 100%. Default: 50%.", nullable: true, type: "string" }
                    "close-connections": { description: "When probes find an endpoint unhealthy, all nodes reset their connections to it: TCP, WebSockets, requests in flight and idle ones. Requests are retried as after any reset. An ejection closes nothing. See Database failover (docs/guides/database-failover.md).\n\nType: true, false. Default: false.", nullable: true, x-kubernetes-preserve-unknown-fields: true }
                    "outliers":
                      description: "Ejects endpoints that do worse than the others (docs/reference/health.md#outliers). It may be {}. It cannot be combined with balance: first.\n\nType: mapping. Default: none."
                      nullable: true
                      type: "object"
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        "ejection": { description: "How long the first ejection lasts. Each further one lasts twice as long as the last.\n\nType: duration from 100ms. Default: 10s.", nullable: true, type: "string" }
                        "error-margin": { description: "An endpoint is an outlier if its error rate is this many points above that of the others, and at least 1.5 times theirs: 7% beside 2%, or 30% beside 20%. With 0%, errors eject no endpoint.\n\nType: 0% to 100%. Default: 5%.", nullable: true, type: "string" }
                        "latency-factor": { description: "An endpoint is an outlier if most of its responses take this many times the median of all endpoints, and at least 20 ms more: 25 ms beside 5 ms, or 300 ms beside 100 ms. With 0, latency ejects no endpoint. 1 is not allowed.\n\nType: 0 to 1000. Default: 3.", nullable: true, x-kubernetes-int-or-string: true }
                        "min-requests": { description: "An endpoint needs this many recent requests, over all nodes, before it is ejected or passes its trial.\n\nType: 1 to 100000. Default: 20.", nullable: true, x-kubernetes-int-or-string: true }
                        "max-ejection": { description: "The longest ejection. An endpoint that has been in use for this long starts again with ejection.\n\nType: duration from 100ms. Default: 5m.", nullable: true, type: "string" }
                        "max-share": { description: "The largest share of the endpoints that may be out, rounded down. Endpoints on trial count too, and so do those that are out for other reasons.\n\nType: 0% to 100%. Default: 50%.", nullable: true, type: "string" }
                    "panic": { description: "This is the earlier name of panic-threshold.\n\nType: 0% to 100%. Default: 50%.", nullable: true, type: "string" }
                "timeouts":
                  description: "How long Weir waits for an endpoint.\n\nType: mapping. Default: none."
                  nullable: true
                  type: "object"
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    "connect": { description: "How long it may take to open a connection, including TLS. Without this field, an endpoint is given up after 1 s if another one can be tried.\n\nType: duration. Default: 5s.", nullable: true, type: "string" }
                    "response": { description: "The longest time from the end of the request to the response head. With 0, there is no limit. The grpc-timeout of a call takes its place, but total still applies.\n\nType: duration. Default: 1m.", nullable: true, x-kubernetes-int-or-string: true }
                    "idle": { description: "The longest time without data in either direction. Unused connections are closed after it too.\n\nType: duration. Default: 60s, and 1h for TCP.", nullable: true, type: "string" }
                    "total": { description: "The longest time for the whole exchange, including retries. With 0, there is no limit. It applies to server-sent events and WebSockets only until they have started (docs/reference/protocols.md#streams-that-stay-open).\n\nType: duration. Default: 0s.", nullable: true, x-kubernetes-int-or-string: true }
                "max-connection-age": { description: "Connections to endpoints are replaced (docs/reference/listeners.md#connection-age) when they reach this age.\n\nType: duration from 100ms. Default: none.", nullable: true, type: "string" }
                "limits":
                  description: "Limits on the connections and requests to the endpoints.\n\nType: mapping. Default: none."
                  nullable: true
                  type: "object"
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    "connections": { description: "The most connections from one node to each endpoint. With 0, there is no limit. HTTP/2 needs one for each CPU.\n\nType: 0 to 1000000. Default: 0.", nullable: true, x-kubernetes-int-or-string: true }
                    "pending": { description: "The most requests of one node that may wait for a connection to an endpoint. They wait for up to timeouts.connect.\n\nType: 0 to 1000000. Default: 1024.", nullable: true, x-kubernetes-int-or-string: true }
                    "concurrency": { description: "The most requests that may be in flight to all endpoints together, over all nodes. With adaptive, Weir finds the limit (docs/reference/concurrency.md#adaptive-limits) itself. It is not available for TCP listeners or with hedge.\n\nType: 1 to 1000000, adaptive. Default: none.", nullable: true, x-kubernetes-int-or-string: true }
                    "queue": { description: "How many further requests may wait for a slot, on all nodes together. An adaptive limit (docs/reference/concurrency.md#adaptive-limits) has a default of its own.\n\nType: 0 to 1000000. Default: 1024.", nullable: true, x-kubernetes-int-or-string: true }
                    "wait": { description: "How long a request may wait for a slot. timeouts.total and grpc-timeout also apply.\n\nType: duration from 100ms. Default: 5s.", nullable: true, type: "string" }
                    "scope": { description: "With region, each region (docs/operate/regions.md) has the whole concurrency limit and its own queue. With gateway, all nodes decide together.\n\nType: gateway, region. Default: as defaults.scope.", nullable: true, type: "string", enum: ["gateway","region"] }
                    "endpoint-concurrency": { description: "The most requests that may be in flight to each endpoint (docs/reference/concurrency.md#a-limit-for-each-endpoint), over all nodes. It is not available for TCP listeners or with hedge.\n\nType: 1 to 1000000. Default: none.", nullable: true, x-kubernetes-int-or-string: true }
