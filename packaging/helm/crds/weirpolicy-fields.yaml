# ./weir docs --update writes this file. PolicyDefinition.java explains it.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: fields.weirpolicies.weir.io }
spec:
  # A policy that is too large for this check is left to the controller.
  failurePolicy: Ignore
  matchConstraints:
    resourceRules:
      - { apiGroups: [weir.io], apiVersions: [v1alpha1], resources: [weirpolicies], operations: [CREATE, UPDATE] }
  matchConditions:
    - { name: changed, expression: "oldObject == null || oldObject.spec != object.spec" }
  variables:
    # The fields of each mapping, with the mapping that each of them can hold.
    - name: fields
      expression: |
        {
          "spec.add-headers.maps.regexes": {"value":"","regex":""},
          "spec.add-headers.maps": {"name":"","from":"","values":"","regexes":"spec.add-headers.maps.regexes","default":""},
          "spec.add-headers": {"maps":"spec.add-headers.maps","response":""},
          "spec.address": {"allow":"","deny":"","except":"","refresh":""},
          "spec.authenticate.any-of.api-key": {"scheme":"","keys":"","header":"","query":"","cookie":""},
          "spec.authenticate.any-of.basic": {"realm":"","users":""},
          "spec.authenticate.any-of.jwt.from": {"header":"","cookie":"","query":""},
          "spec.authenticate.any-of.jwt.consumer": {"claim":"","required":"","per-issuer":"","by-name":""},
          "spec.authenticate.any-of.jwt": {"issuer":"","allow-plaintext":"","discovery":"","trust":"","jwks":"","secret":"","encoding":"","audience":"","algorithms":"","leeway":"","required-claims":"","max-age":"","typ":"","from":"spec.authenticate.any-of.jwt.from","accept-bound-tokens":"","consumer":"spec.authenticate.any-of.jwt.consumer","scopes-claim":"","groups-claim":"","trust-email":""},
          "spec.authenticate.any-of.introspection.from": {"header":"","cookie":"","query":""},
          "spec.authenticate.any-of.introspection.consumer": {"claim":"","required":"","per-issuer":"","by-name":""},
          "spec.authenticate.any-of.introspection": {"endpoint":"","client-id":"","client-secret":"","client-auth":"","issuer":"","audience":"","required-claims":"","cache":"","timeout":"","trust":"","from":"spec.authenticate.any-of.introspection.from","accept-bound-tokens":"","consumer":"spec.authenticate.any-of.introspection.consumer","scopes-claim":"","groups-claim":"","trust-email":""},
          "spec.authenticate.any-of.forward-auth": {"url":"","copy-request-headers":"","copy-response-headers":"","consumer-header":"","timeout":"","when-down":"","trust":"","login":"","original-url":"","client-response-headers":"","verify":""},
          "spec.authenticate.any-of.oidc.session": {"cookie":"","lifetime":"","idle":"","refresh":""},
          "spec.authenticate.any-of.oidc.consumer": {"claim":"","required":"","per-issuer":"","by-name":""},
          "spec.authenticate.any-of.oidc": {"issuer":"","discovery":"","trust":"","client-id":"","client-secret":"","scopes":"","parameters":"","login":"","callback":"","logout":"","backchannel-logout":"","base-url":"","session":"spec.authenticate.any-of.oidc.session","claims":"","keep-groups":"","consumer":"spec.authenticate.any-of.oidc.consumer","scopes-claim":"","groups-claim":"","trust-email":"","client-auth":"","forward-access-token":"","provider-logout":""},
          "spec.authenticate.any-of.mtls": {"by":""},
          "spec.authenticate.any-of.signature": {"nonce":"","components":"","algorithms":"","max-age":"","leeway":"","tag":"","label":"","replay":"","body":""},
          "spec.authenticate.any-of.hmac": {"headers":"","algorithms":"","clock-skew":"","replay":"","body":""},
          "spec.authenticate.any-of.anonymous": {"consumer":""},
          "spec.authenticate.any-of": {"api-key":"spec.authenticate.any-of.api-key","basic":"spec.authenticate.any-of.basic","jwt":"spec.authenticate.any-of.jwt","introspection":"spec.authenticate.any-of.introspection","forward-auth":"spec.authenticate.any-of.forward-auth","oidc":"spec.authenticate.any-of.oidc","mtls":"spec.authenticate.any-of.mtls","signature":"spec.authenticate.any-of.signature","hmac":"spec.authenticate.any-of.hmac","anonymous":"spec.authenticate.any-of.anonymous","any-of":"spec.authenticate.any-of","all-of":"spec.authenticate.any-of"},
          "spec.authenticate.all-of.api-key": {"scheme":"","keys":"","header":"","query":"","cookie":""},
          "spec.authenticate.all-of.basic": {"realm":"","users":""},
          "spec.authenticate.all-of.jwt.from": {"header":"","cookie":"","query":""},
          "spec.authenticate.all-of.jwt.consumer": {"claim":"","required":"","per-issuer":"","by-name":""},
          "spec.authenticate.all-of.jwt": {"issuer":"","allow-plaintext":"","discovery":"","trust":"","jwks":"","secret":"","encoding":"","audience":"","algorithms":"","leeway":"","required-claims":"","max-age":"","typ":"","from":"spec.authenticate.all-of.jwt.from","accept-bound-tokens":"","consumer":"spec.authenticate.all-of.jwt.consumer","scopes-claim":"","groups-claim":"","trust-email":""},
          "spec.authenticate.all-of.introspection.from": {"header":"","cookie":"","query":""},
          "spec.authenticate.all-of.introspection.consumer": {"claim":"","required":"","per-issuer":"","by-name":""},
          "spec.authenticate.all-of.introspection": {"endpoint":"","client-id":"","client-secret":"","client-auth":"","issuer":"","audience":"","required-claims":"","cache":"","timeout":"","trust":"","from":"spec.authenticate.all-of.introspection.from","accept-bound-tokens":"","consumer":"spec.authenticate.all-of.introspection.consumer","scopes-claim":"","groups-claim":"","trust-email":""},
          "spec.authenticate.all-of.forward-auth": {"url":"","copy-request-headers":"","copy-response-headers":"","consumer-header":"","timeout":"","when-down":"","trust":"","login":"","original-url":"","client-response-headers":"","verify":""},
          "spec.authenticate.all-of.oidc.session": {"cookie":"","lifetime":"","idle":"","refresh":""},
          "spec.authenticate.all-of.oidc.consumer": {"claim":"","required":"","per-issuer":"","by-name":""},
          "spec.authenticate.all-of.oidc": {"issuer":"","discovery":"","trust":"","client-id":"","client-secret":"","scopes":"","parameters":"","login":"","callback":"","logout":"","backchannel-logout":"","base-url":"","session":"spec.authenticate.all-of.oidc.session","claims":"","keep-groups":"","consumer":"spec.authenticate.all-of.oidc.consumer","scopes-claim":"","groups-claim":"","trust-email":"","client-auth":"","forward-access-token":"","provider-logout":""},
          "spec.authenticate.all-of.mtls": {"by":""},
          "spec.authenticate.all-of.signature": {"nonce":"","components":"","algorithms":"","max-age":"","leeway":"","tag":"","label":"","replay":"","body":""},
          "spec.authenticate.all-of.hmac": {"headers":"","algorithms":"","clock-skew":"","replay":"","body":""},
          "spec.authenticate.all-of.anonymous": {"consumer":""},
          "spec.authenticate.all-of": {"api-key":"spec.authenticate.all-of.api-key","basic":"spec.authenticate.all-of.basic","jwt":"spec.authenticate.all-of.jwt","introspection":"spec.authenticate.all-of.introspection","forward-auth":"spec.authenticate.all-of.forward-auth","oidc":"spec.authenticate.all-of.oidc","mtls":"spec.authenticate.all-of.mtls","signature":"spec.authenticate.all-of.signature","hmac":"spec.authenticate.all-of.hmac","anonymous":"spec.authenticate.all-of.anonymous","any-of":"spec.authenticate.all-of","all-of":"spec.authenticate.all-of"},
          "spec.authenticate.failure-limit": {"failures":"","per":"","scope":""},
          "spec.authenticate.guessing": {"failures":"","per":"","scope":""},
          "spec.authenticate": {"forward-credentials":"","any-of":"spec.authenticate.any-of","all-of":"spec.authenticate.all-of","forward":"","failure-limit":"spec.authenticate.failure-limit","other-routes":"","consumer-groups":"","guessing":"spec.authenticate.guessing"},
          "spec.authorize.not.claim": {"name":"","value":""},
          "spec.authorize.not.certificate": {"san":"","subject":"","issuer":""},
          "spec.authorize.not": {"not":"spec.authorize.not","anyone":"","authenticated":"","group":"","scope":"","claim":"spec.authorize.not.claim","consumer":"","plan":"","method":"","certificate":"spec.authorize.not.certificate","cel":"","all-of":"spec.authorize.not","any-of":"spec.authorize.not"},
          "spec.authorize.claim": {"name":"","value":""},
          "spec.authorize.certificate": {"san":"","subject":"","issuer":""},
          "spec.authorize.all-of.claim": {"name":"","value":""},
          "spec.authorize.all-of.certificate": {"san":"","subject":"","issuer":""},
          "spec.authorize.all-of": {"not":"spec.authorize.all-of","anyone":"","authenticated":"","group":"","scope":"","claim":"spec.authorize.all-of.claim","consumer":"","plan":"","method":"","certificate":"spec.authorize.all-of.certificate","cel":"","all-of":"spec.authorize.all-of","any-of":"spec.authorize.all-of"},
          "spec.authorize.any-of.claim": {"name":"","value":""},
          "spec.authorize.any-of.certificate": {"san":"","subject":"","issuer":""},
          "spec.authorize.any-of": {"not":"spec.authorize.any-of","anyone":"","authenticated":"","group":"","scope":"","claim":"spec.authorize.any-of.claim","consumer":"","plan":"","method":"","certificate":"spec.authorize.any-of.certificate","cel":"","all-of":"spec.authorize.any-of","any-of":"spec.authorize.any-of"},
          "spec.authorize": {"not":"spec.authorize.not","anyone":"","authenticated":"","group":"","scope":"","claim":"spec.authorize.claim","consumer":"","plan":"","method":"","certificate":"spec.authorize.certificate","cel":"","groups":"","all-of":"spec.authorize.all-of","any-of":"spec.authorize.any-of"},
          "spec.cache.key": {"headers":"","cookies":"","consumer":"","authenticated":"","sort-query":"","ignore-query":"","ignore-headers":"","ignore-cookies":"","query":""},
          "spec.cache.disk": {"path":"","size":""},
          "spec.cache.bypass": {"cookies":"","headers":"","query":""},
          "spec.cache": {"memory":"","max-entry":"","key":"spec.cache.key","default-ttl":"","heuristic":"","negative":"","strip-tags":"","cluster":"","disk":"spec.cache.disk","client-no-cache":"","bypass":"spec.cache.bypass","status-header":""},
          "spec.compress.level": {"br":"","zstd":"","gzip":""},
          "spec.compress": {"encodings":"","types":"","min-size":"","level":"spec.compress.level"},
          "spec.concurrency.plans": {"name":"","max":"","queue":"","wait":"","scope":""},
          "spec.concurrency": {"key":"","max":"","queue":"","wait":"","scope":"","plans":"spec.concurrency.plans"},
          "spec.cors": {"origins":"","unsafe-any-origin":"","methods":"","headers":"","expose":"","max-age":"","credentials":"","private-network":"","refused-preflight":""},
          "spec.csrf": {"origins":"","require":""},
          "spec.decompress": {"encodings":"","max-size":"","max-ratio":""},
          "spec.errors.pages.body": {"from":""},
          "spec.errors.pages": {"status":"","problem":"","type":"","body":"spec.errors.pages.body","backend":""},
          "spec.errors": {"pages":"spec.errors.pages"},
          "spec.fault": {"delay":"","abort":"","share":""},
          "spec.graphql.persisted": {"queries":"","only":"","automatic":""},
          "spec.graphql": {"max-body":"","max-depth":"","max-tokens":"","max-cost":"","field-costs":"","lists":"","introspection":"","batch":"","persisted":"spec.graphql.persisted"},
          "spec.grpc-web": {"max-message":""},
          "spec.headers.request.set.*": {"from":"","prefix":""},
          "spec.headers.request.set": {"*":"spec.headers.request.set.*"},
          "spec.headers.request": {"remove":"","set":"spec.headers.request.set","add":""},
          "spec.headers.response": {"remove":"","set":"","add":""},
          "spec.headers": {"request":"spec.headers.request","response":"spec.headers.response"},
          "spec.hsts": {"max-age":"","include-subdomains":"","preload":""},
          "spec.https-redirect": {"status":"","port":""},
          "spec.maintenance": {"enabled":"","allow":"","retry-after":"","message":""},
          "spec.rate-limit.cost": {"response-header":"","response-json":""},
          "spec.rate-limit.quota": {"requests":"","per":"","zone":"","credit":""},
          "spec.rate-limit.plans.quota": {"requests":"","per":"","zone":"","credit":""},
          "spec.rate-limit.plans": {"name":"","scope":"","unlimited":"","rate":"","burst":"","quota":"spec.rate-limit.plans.quota"},
          "spec.rate-limit": {"key":"","cost":"spec.rate-limit.cost","scope":"","unlimited":"","rate":"","burst":"","quota":"spec.rate-limit.quota","on-owner-unavailable":"","plans":"spec.rate-limit.plans","mode":"","when-owner-lost":""},
          "spec.request-id": {"header":"","trust":""},
          "spec.request-limits": {"content-types":"","body":"","uri":"","require-content-type":""},
          "spec.rewrite.maps.regexes": {"value":"","regex":""},
          "spec.rewrite.maps": {"name":"","from":"","values":"","regexes":"spec.rewrite.maps.regexes","default":""},
          "spec.rewrite.request.query": {"remove":"","rename":"","set":"","add":""},
          "spec.rewrite.request.headers.set.*": {"from":"","prefix":""},
          "spec.rewrite.request.headers.set": {"*":"spec.rewrite.request.headers.set.*"},
          "spec.rewrite.request.headers": {"remove":"","rename":"","set":"spec.rewrite.request.headers.set","add":""},
          "spec.rewrite.request": {"method":"","path":"","query":"spec.rewrite.request.query","headers":"spec.rewrite.request.headers"},
          "spec.rewrite.response.when": {"status":""},
          "spec.rewrite.response.headers": {"remove":"","rename":"","set":"","add":""},
          "spec.rewrite.response": {"when":"spec.rewrite.response.when","status":"","headers":"spec.rewrite.response.headers"},
          "spec.rewrite": {"maps":"spec.rewrite.maps","request":"spec.rewrite.request","response":"spec.rewrite.response"},
          "spec.security-headers": {"content-type-options":"","referrer-policy":"","permissions-policy":"","cross-origin-opener-policy":"","cross-origin-resource-policy":"","cross-origin-embedder-policy":"","content-security-policy":"","frames":"","override":"","remove":""},
          "spec.transform.request.body.patch": {"op":"","path":"","from":"","value":""},
          "spec.transform.request.body": {"on-failure":"","patch":"spec.transform.request.body.patch","merge":"","project":""},
          "spec.transform.request": {"accept":"","to":"","body":"spec.transform.request.body"},
          "spec.transform.response.body.patch": {"op":"","path":"","from":"","value":""},
          "spec.transform.response.body.when": {"status":""},
          "spec.transform.response.body": {"on-failure":"","patch":"spec.transform.response.body.patch","merge":"","project":"","when":"spec.transform.response.body.when"},
          "spec.transform.response": {"formats":"","from":"","offer":"","body":"spec.transform.response.body"},
          "spec.transform.soap": {"operation":"","version":"","side":"","namespace":"","answer":"","action":"","qualified":"","header":""},
          "spec.transform.xml": {"root":"","types":"","arrays":"","texts":"","hints":""},
          "spec.transform.form": {"types":""},
          "spec.transform.csv": {"delimiter":"","types":"","escape-formulas":""},
          "spec.transform": {"request":"spec.transform.request","response":"spec.transform.response","soap":"spec.transform.soap","xml":"spec.transform.xml","form":"spec.transform.form","csv":"spec.transform.csv","max-body":"","max-depth":""},
          "spec.validate.json": {"max-depth":"","max-members":"","max-items":"","max-string":"","max-name":"","duplicate-keys":""},
          "spec.validate": {"max-body":"","json":"spec.validate.json","schema":"","openapi":"","required":"","formats":"","base-path":"","unchecked":""},
          "spec.websocket": {"idle":"","lifetime":""},
          "spec.balance": {"hash":"","max-load":""},
          "spec.health.active.grpc": {"service":""},
          "spec.health.active.headers.*": {"from":"","prefix":""},
          "spec.health.active.headers": {"*":"spec.health.active.headers.*"},
          "spec.health.active.tls.verify-names": {"dns":"","uri":""},
          "spec.health.active.tls": {"trust":"","server-name":"","verify":"","certificate":"","profile":"","verify-names":"spec.health.active.tls.verify-names"},
          "spec.health.active": {"tcp":"","grpc":"spec.health.active.grpc","path":"","host":"","status":"","method":"","headers":"spec.health.active.headers","body":"","interval":"","timeout":"","rise":"","fall":"","probers":"","port":"","tls":"spec.health.active.tls"},
          "spec.health.passive": {"consecutive-failures":"","ejection":""},
          "spec.health.outliers": {"ejection":"","error-margin":"","latency-factor":"","min-requests":"","max-ejection":"","max-share":""},
          "spec.health": {"active":"spec.health.active","passive":"spec.health.passive","panic-threshold":"","close-connections":"","outliers":"spec.health.outliers","panic":""},
          "spec.timeouts": {"connect":"","response":"","idle":"","total":""},
          "spec.limits": {"connections":"","pending":"","concurrency":"","queue":"","wait":"","scope":"","endpoint-concurrency":""},
          "spec.targetRefs": {"group":"","kind":"","name":"","sectionName":""},
          "spec": {"add-headers":"spec.add-headers","address":"spec.address","authenticate":"spec.authenticate","authorize":"spec.authorize","cache":"spec.cache","compress":"spec.compress","concurrency":"spec.concurrency","cors":"spec.cors","csrf":"spec.csrf","decompress":"spec.decompress","errors":"spec.errors","fault":"spec.fault","graphql":"spec.graphql","grpc-web":"spec.grpc-web","headers":"spec.headers","hsts":"spec.hsts","https-redirect":"spec.https-redirect","maintenance":"spec.maintenance","rate-limit":"spec.rate-limit","request-id":"spec.request-id","request-limits":"spec.request-limits","rewrite":"spec.rewrite","security-headers":"spec.security-headers","transform":"spec.transform","validate":"spec.validate","websocket":"spec.websocket","balance":"spec.balance","slow-start":"","health":"spec.health","timeouts":"spec.timeouts","max-connection-age":"","limits":"spec.limits","targetRefs":"spec.targetRefs"}
        }
    - name: unknown
      expression: |
        (type(dyn(object.spec)) == list ? dyn(object.spec) : [dyn(object.spec)]).filter(m1, type(m1) == map).map(m1, m1.map(k1,
          !(k1 in variables.fields['spec'] || '*' in variables.fields['spec']) ? ' ' + 'spec' + '.' + string(k1) :
          [variables.fields['spec'][k1 in variables.fields['spec'] ? k1 : '*']].filter(t1, t1 != '').map(t1,
        (type(dyn(m1[k1])) == list ? dyn(m1[k1]) : [dyn(m1[k1])]).filter(m2, type(m2) == map).map(m2, m2.map(k2,
          !(k2 in variables.fields[t1] || '*' in variables.fields[t1]) ? ' ' + t1 + '.' + string(k2) :
          [variables.fields[t1][k2 in variables.fields[t1] ? k2 : '*']].filter(t2, t2 != '').map(t2,
        (type(dyn(m2[k2])) == list ? dyn(m2[k2]) : [dyn(m2[k2])]).filter(m3, type(m3) == map).map(m3, m3.map(k3,
          !(k3 in variables.fields[t2] || '*' in variables.fields[t2]) ? ' ' + t2 + '.' + string(k3) :
          [variables.fields[t2][k3 in variables.fields[t2] ? k3 : '*']].filter(t3, t3 != '').map(t3,
        (type(dyn(m3[k3])) == list ? dyn(m3[k3]) : [dyn(m3[k3])]).filter(m4, type(m4) == map).map(m4, m4.map(k4,
          !(k4 in variables.fields[t3] || '*' in variables.fields[t3]) ? ' ' + t3 + '.' + string(k4) :
          [variables.fields[t3][k4 in variables.fields[t3] ? k4 : '*']].filter(t4, t4 != '').map(t4,
        (type(dyn(m4[k4])) == list ? dyn(m4[k4]) : [dyn(m4[k4])]).filter(m5, type(m5) == map).map(m5, m5.map(k5,
          !(k5 in variables.fields[t4] || '*' in variables.fields[t4]) ? ' ' + t4 + '.' + string(k5) :
          [variables.fields[t4][k5 in variables.fields[t4] ? k5 : '*']].filter(t5, t5 != '').map(t5,
        (type(dyn(m5[k5])) == list ? dyn(m5[k5]) : [dyn(m5[k5])]).filter(m6, type(m6) == map).map(m6, m6.map(k6,
          !(k6 in variables.fields[t5] || '*' in variables.fields[t5]) ? ' ' + t5 + '.' + string(k6) :
          [variables.fields[t5][k6 in variables.fields[t5] ? k6 : '*']].filter(t6, t6 != '').map(t6,
        (type(dyn(m6[k6])) == list ? dyn(m6[k6]) : [dyn(m6[k6])]).filter(m7, type(m7) == map).map(m7, m7.map(k7,
          !(k7 in variables.fields[t6] || '*' in variables.fields[t6]) ? ' ' + t6 + '.' + string(k7) :
          [variables.fields[t6][k7 in variables.fields[t6] ? k7 : '*']].filter(t7, t7 != '').map(t7,
        (type(dyn(m7[k7])) == list ? dyn(m7[k7]) : [dyn(m7[k7])]).filter(m8, type(m8) == map).map(m8, m8.map(k8,
          !(k8 in variables.fields[t7] || '*' in variables.fields[t7]) ? ' ' + t7 + '.' + string(k8) :
          [variables.fields[t7][k8 in variables.fields[t7] ? k8 : '*']].filter(t8, t8 != '').map(t8,
        (type(dyn(m8[k8])) == list ? dyn(m8[k8]) : [dyn(m8[k8])]).filter(m9, type(m9) == map).map(m9, m9.map(k9,
          !(k9 in variables.fields[t8] || '*' in variables.fields[t8]) ? ' ' + t8 + '.' + string(k9) :
          [variables.fields[t8][k9 in variables.fields[t8] ? k9 : '*']].filter(t9, t9 != '').map(t9,
        (type(dyn(m9[k9])) == list ? dyn(m9[k9]) : [dyn(m9[k9])]).filter(m10, type(m10) == map).map(m10, m10.map(k10,
          !(k10 in variables.fields[t9] || '*' in variables.fields[t9]) ? ' ' + t9 + '.' + string(k10) :
          '').join('')).join('')).join('')).join('')).join('')).join('')).join('')).join('')).join('')).join('')).join('')).join('')).join('')).join('')).join('')).join('')).join('')).join('')).join('')).join('')).join('')).join('')).join('')).join('')).join('')).join('')).join('')).join('')).join('')
  validations:
    - expression: variables.unknown == ''
      messageExpression: "'unknown field' + variables.unknown + '; kubectl explain weirpolicy.spec lists what a WeirPolicy can have'"
      reason: Invalid
    - expression: |
        !has(object.spec.targetRefs) || object.spec.targetRefs.all(target, [{
          'Gateway': 'gateway.networking.k8s.io', 'ListenerSet': 'gateway.networking.k8s.io',
          'HTTPRoute': 'gateway.networking.k8s.io', 'GRPCRoute': 'gateway.networking.k8s.io',
          'Ingress': 'networking.k8s.io', 'Service': ''
        }].all(groups, target.kind in groups && (!has(target.group) || target.group in ['', groups[target.kind]])))
      message: a target has an unknown kind or group; expected a Gateway, ListenerSet, HTTPRoute, GRPCRoute, Ingress or Service, and its group without a version
      reason: Invalid
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: fields.weirpolicies.weir.io }
spec: { policyName: fields.weirpolicies.weir.io, validationActions: [Deny] }
