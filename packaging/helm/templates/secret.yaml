{{- if not .Values.existingSecret }}
{{- $existing := lookup "v1" "Secret" .Release.Namespace (printf "%s-cluster" (include "weir.name" .)) }}
apiVersion: v1
kind: Secret
{{ include "weir.metadata" (list . "-cluster") }}
  # The volumes outlive the release, and what they store is encrypted with the cluster secret.
  annotations: { helm.sh/resource-policy: keep }
{{- if $existing }}
data: {{ toJson $existing.data }}
{{- else }}
{{- $authority := genCA "Weir cluster" 3650 }}
{{- $node := genSignedCert "weir-node" nil (list "weir-node") 3650 $authority }}
data:
  ca.crt: {{ b64enc $authority.Cert }}
  tls.crt: {{ b64enc $node.Cert }}
  tls.key: {{ b64enc $node.Key }}
  cluster-secret: {{ randBytes 32 | b64enc }}
{{- end }}
{{- end }}
