- policy: { schema: { type: object, properties: { user: { not: { const: admin } } } } }
  forbidden: { user: admin }
