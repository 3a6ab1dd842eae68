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
            spec:
              description: One policy as in Weir's configuration, such as rate-limit. The controller checks it.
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
                    properties:
                      group: { type: string, maxLength: 253 }
                      kind: { type: string, minLength: 1, maxLength: 63 }
                      name: { type: string, minLength: 1, maxLength: 253 }
                      sectionName: { description: A listener or a named rule., type: string, minLength: 1, maxLength: 253 }
            status:
              type: object
              properties:
                ancestors:
                  description: Whether the policy is in force, for each Gateway that it affects.
                  type: array
                  items: { type: object, x-kubernetes-preserve-unknown-fields: true }
