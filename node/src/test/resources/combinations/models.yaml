- policy: { routes: [{ model: m, to: [{ upstream: failing }, { upstream: spare }] }] }
  body: { model: m }
  forbidden: { model: large }
