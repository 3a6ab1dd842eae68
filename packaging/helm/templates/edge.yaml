{{- if .Values.edge.enabled }}
apiVersion: apps/v1
kind: Deployment
{{ include "weir.metadata" (list . "-edge") }}
spec:
  {{- if not .Values.edge.autoscaling.enabled }}
  replicas: {{ .Values.edge.replicas }}
  {{- end }}
  strategy: { rollingUpdate: { maxUnavailable: 0, maxSurge: 25% } }
  selector:
    matchLabels:
      {{- include "weir.selector" . | nindent 6 }}
      app.kubernetes.io/component: edge
  template:
    {{- include "weir.pod" (list . "edge") | nindent 4 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "weir.metadata" (list . "-edge") }}
spec:
  maxUnavailable: 25%
  selector:
    matchLabels:
      {{- include "weir.selector" . | nindent 6 }}
      app.kubernetes.io/component: edge
{{- with .Values.edge.autoscaling }}
{{- if .enabled }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
{{ include "weir.metadata" (list $ "-edge") }}
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: {{ include "weir.name" $ }}-edge }
  minReplicas: {{ .minReplicas }}
  maxReplicas: {{ .maxReplicas }}
  metrics:
    - type: Resource
      resource: { name: cpu, target: { type: Utilization, averageUtilization: {{ .targetCPU }} } }
  # The CPU of a node that has just started would ask for more nodes.
  behavior: { scaleUp: { stabilizationWindowSeconds: 60 } }
{{- end }}
{{- end }}
{{- end }}
