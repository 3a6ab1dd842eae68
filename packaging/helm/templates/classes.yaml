{{- if and .Values.gatewayClass.create (.Capabilities.APIVersions.Has "gateway.networking.k8s.io/v1/GatewayClass") }}
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  name: {{ .Values.gatewayClass.name | quote }}
  labels:
    {{- include "weir.labels" . | nindent 4 }}
spec:
  controllerName: weir.io/gateway-controller
{{- end }}
{{- if .Values.ingressClass.create }}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: {{ .Values.ingressClass.name | quote }}
  labels:
    {{- include "weir.labels" . | nindent 4 }}
  {{- if .Values.ingressClass.default }}
  annotations: { ingressclass.kubernetes.io/is-default-class: "true" }
  {{- end }}
spec:
  controller: weir.io/ingress-controller
{{- end }}
