apiVersion: apps/v1
kind: StatefulSet
{{ include "weir.metadata" (list . "") }}
spec:
  serviceName: {{ include "weir.name" . }}-core
  replicas: {{ .Values.core.replicas }}
  # A node is not ready until a majority runs.
  podManagementPolicy: Parallel
  # In an update, the last node gets its partitions back before the next one stops.
  minReadySeconds: 10
  selector:
    matchLabels:
      {{- include "weir.selector" . | nindent 6 }}
      app.kubernetes.io/component: core
  template:
    {{- include "weir.pod" (list . "core") | nindent 4 }}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: {{ .Values.core.storage.size | quote }} } }
        {{- with .Values.core.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
---
apiVersion: v1
kind: Service
{{ include "weir.metadata" (list . "-core") }}
spec:
  clusterIP: None
  # Nodes look for each other before they are ready.
  publishNotReadyAddresses: true
  selector:
    {{- include "weir.selector" . | nindent 4 }}
    app.kubernetes.io/component: core
  ports: [{ name: cluster, port: 7400 }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "weir.metadata" (list . "-core") }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "weir.selector" . | nindent 6 }}
      app.kubernetes.io/component: core
