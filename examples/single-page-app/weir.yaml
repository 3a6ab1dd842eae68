# A single-page application and its API on one origin; README.md beside this file has the commands.
weir: 1
listeners:
  - { name: public, address: "127.0.0.1:8080", policies: [pages] }
upstreams:
  - { name: api, endpoints: ["127.0.0.1:9401"] }
policies:
  - { name: own-pages, csrf: {} }
  - { name: works, maintenance: { enabled: false, retry-after: 5m } }
  - name: pages
    errors:
      pages: [{ status: 5xx, type: text/html, body: "<h1>{title}</h1><p>Error {status}, reference {request.id}" }]
routes:
  - { name: api, match: { path: /api/** }, path-rewrite: { strip-prefix: /api }, policies: [own-pages, works], to: api }
  # A missing file gets 404, not the page. /api/** is more specific, so /api/report.json stays with the API.
  - { name: files, match: { path: { regex: '\.(js|css|json|map|png|svg|ico|woff2)$' } }, files: { root: public } }
  # All other paths belong to the router in the browser.
  - { name: page, policies: [works], files: { root: public, fallback: /index.html } }
