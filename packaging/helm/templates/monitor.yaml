{{- if .Values.serviceMonitor.enabled }}
{{- $name := include "weir.name" . }}
{{- $existing := lookup "v1" "Secret" .Release.Namespace (printf "%s-admin" $name) }}
# An authority of its own, so that Prometheus cannot join the cluster.
apiVersion: v1
kind: Secret
{{ include "weir.metadata" (list . "-admin") }}
{{- if $existing }}
data: {{ toJson $existing.data }}
{{- else }}
{{- $authority := genCA "Weir admin API" 3650 }}
{{- $server := genSignedCert "localhost" (list "127.0.0.1") (list "localhost") 3650 $authority }}
{{- $client := genSignedCert "prometheus" nil (list "prometheus") 3650 $authority }}
data:
  ca.crt: {{ b64enc $authority.Cert }}
  tls.crt: {{ b64enc $server.Cert }}
  tls.key: {{ b64enc $server.Key }}
  prometheus.crt: {{ b64enc $client.Cert }}
  prometheus.key: {{ b64enc $client.Key }}
{{- end }}
---
apiVersion: v1
kind: Service
{{ include "weir.metadata" (list . "-metrics") }}
    app.kubernetes.io/component: metrics
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "weir.selector" . | nindent 4 }}
  ports: [{ name: admin, port: 8180 }]
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
{{ include "weir.metadata" (list . "") }}
    {{- with .Values.serviceMonitor.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels:
      {{- include "weir.selector" . | nindent 6 }}
      app.kubernetes.io/component: metrics
  endpoints:
    - port: admin
      scheme: https
      interval: {{ .Values.serviceMonitor.interval | quote }}
      relabelings:
        - { action: replace, targetLabel: job, replacement: weir }
        - { action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name] }
        # It would displace the label of the same name in the metrics.
        - { action: labeldrop, regex: endpoint }
      tlsConfig:
        serverName: localhost
        ca: { secret: { name: {{ $name }}-admin, key: ca.crt } }
        cert: { secret: { name: {{ $name }}-admin, key: prometheus.crt } }
        keySecret: { name: {{ $name }}-admin, key: prometheus.key }
{{- end }}
