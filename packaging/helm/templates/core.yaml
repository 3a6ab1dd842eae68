{{- /* An update stops the last pod even while another is down, and a PodDisruptionBudget does not prevent that. */ -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "weir.name" .) -}}
{{- $ready := int (dig "status" "readyReplicas" 0 .) -}}
{{- if and (lt $ready (int .spec.replicas)) (not $.Values.core.updateWhileDegraded) -}}
{{- fail (printf "only %d of %d core nodes are ready, so an update could stop their majority; repair them first, or set core.updateWhileDegraded" $ready (int .spec.replicas)) -}}
{{- end -}}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
{{ include "weir.metadata" (list . "") }}
spec:
  serviceName: {{ include "weir.name" . }}-core
  replicas: {{ .Values.core.replicas }}
  # A node is not ready until a majority runs.
  podManagementPolicy: Parallel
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
