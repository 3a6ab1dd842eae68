{{- with .Values.service }}
apiVersion: v1
kind: Service
{{ include "weir.metadata" (list $ "") }}
  {{- with .annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  type: {{ .type }}
  {{- if ne .type "ClusterIP" }}
  externalTrafficPolicy: {{ .externalTrafficPolicy }}
  {{- end }}
  {{- with .loadBalancerClass }}
  loadBalancerClass: {{ quote . }}
  {{- end }}
  selector:
    {{- include "weir.selector" $ | nindent 4 }}
  ports:
    {{- range .ports }}
    {{- if has (int .port) (list 7400 7401 8180 8181) }}
    {{- fail (printf "service.ports: %d is a port of the nodes themselves; expected another than 7400, 7401, 8180 and 8181" (int .port)) }}
    {{- end }}
    - {{ toJson . }}
    {{- end }}
{{- end }}
