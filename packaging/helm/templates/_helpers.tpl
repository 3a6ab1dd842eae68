{{/* Short enough for the suffixes of the objects, and for the revision label of a StatefulSet's pods. */}}
{{- define "weir.name" -}}
{{- (contains "weir" .Release.Name | ternary .Release.Name (printf "%s-weir" .Release.Name)) | trunc 44 | trimSuffix "-" -}}
{{- end }}

{{- define "weir.selector" -}}
app.kubernetes.io/name: weir
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "weir.labels" -}}
{{ include "weir.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{/* The metadata of an object in the release's namespace. Takes the root and a suffix for the name. */}}
{{- define "weir.metadata" -}}
{{- $root := index . 0 -}}
metadata:
  name: {{ include "weir.name" $root }}{{ index . 1 }}
  namespace: {{ $root.Release.Namespace | quote }}
  labels:
    {{- include "weir.labels" $root | nindent 4 }}
{{- end }}

{{/* The template of a pod. Takes the root and a role: core or edge. */}}
{{- define "weir.pod" -}}
{{- $root := index . 0 -}}
{{- $role := index . 1 -}}
{{- $values := $root.Values -}}
{{- $own := get $values $role -}}
{{- $name := include "weir.name" $root -}}
{{- $checked := and (eq $values.service.type "LoadBalancer") (eq $values.service.externalTrafficPolicy "Local") -}}
{{- $preStop := int (eq (toString $values.preStopSeconds) "auto" | ternary ($checked | ternary 70 5) $values.preStopSeconds) -}}
metadata:
  labels:
    {{- include "weir.labels" $root | nindent 4 }}
    app.kubernetes.io/component: {{ $role }}
    {{- with $values.podLabels }}{{ toYaml . | nindent 4 }}{{ end }}
  {{- with $values.podAnnotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  {{- if eq $role "core" }}
  serviceAccountName: {{ $name }}
  {{- else }}
  automountServiceAccountToken: false
  {{- end }}
  # Their variables would be taken for settings.
  enableServiceLinks: false
  {{- $toStop := default (add $preStop 360) $values.terminationGracePeriodSeconds }}
  terminationGracePeriodSeconds: {{ $toStop }}
  securityContext:
    runAsNonRoot: true
    {{- with $values.userId }}
    runAsUser: {{ int64 . }}
    runAsGroup: {{ int64 . }}
    fsGroup: {{ int64 . }}
    {{- end }}
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: { type: RuntimeDefault }
    # Ports 80 and 443 without a capability.
    sysctls: [{ name: net.ipv4.ip_unprivileged_port_start, value: "0" }]
  topologySpreadConstraints:
    {{- range list "topology.kubernetes.io/zone" "kubernetes.io/hostname" }}
    - maxSkew: 1
      topologyKey: {{ . }}
      whenUnsatisfiable: ScheduleAnyway
      labelSelector:
        matchLabels:
          {{- include "weir.selector" $root | nindent 10 }}
          app.kubernetes.io/component: {{ $role }}
    {{- end }}
  {{- range $field, $value := dict "imagePullSecrets" $values.image.pullSecrets "priorityClassName" $values.priorityClassName "nodeSelector" $own.nodeSelector "tolerations" $own.tolerations "affinity" $own.affinity }}
  {{- with $value }}
  {{ $field }}: {{ toJson . }}
  {{- end }}
  {{- end }}
  containers:
    - name: weir
      image: {{ printf "%s:%s" $values.image.repository (default $root.Chart.AppVersion $values.image.tag) | quote }}
      imagePullPolicy: {{ $values.image.pullPolicy }}
      args:
        - node
        {{- range $key, $value := $values.settings }}
        - --set
        - {{ printf "%s=%s" $key (kindIs "string" $value | ternary $value (toJson $value)) | quote }}
        {{- end }}
      env:
        - { name: WEIR_JAVA_OPTS, value: -Xmx{{ $own.heap }} }
        - { name: WEIR_PROFILE, value: kubernetes }
        - { name: WEIR_NODE_ROLE, value: {{ $role }} }
        - { name: WEIR_NODE_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
        # Empty where Kubernetes does not copy this label from the node to the pod.
        - { name: WEIR_NODE_ZONE, valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } } }
        - { name: WEIR_NODE_DATA_DIR, value: /var/lib/weir/data }
        - { name: WEIR_SHUTDOWN_MAX_WAIT, value: {{ max 0 (sub $toStop (add $preStop 45)) }}s }
        - { name: WEIR_HEALTH_ADDRESS, value: "0.0.0.0:8181" }
        - { name: WEIR_CLUSTER_ADDRESS, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
        - { name: WEIR_CLUSTER_DISCOVERY_SERVICE, value: {{ $name }}-core }
        - { name: WEIR_CLUSTER_TLS_CERTIFICATE, value: /etc/weir/cluster/tls.crt }
        - { name: WEIR_CLUSTER_TLS_KEY, value: /etc/weir/cluster/tls.key }
        - { name: WEIR_CLUSTER_TLS_TRUST, value: /etc/weir/cluster/ca.crt }
        - { name: WEIR_CLUSTER_SECRET_FILE, value: /etc/weir/cluster/cluster-secret }
        - { name: WEIR_KUBERNETES_ENABLED, value: "true" }
        - { name: WEIR_KUBERNETES_SERVICE, value: {{ $root.Release.Namespace }}/{{ $name }} }
        - { name: WEIR_KUBERNETES_INGRESS_CLASS, value: {{ $values.ingressClass.name | quote }} }
        {{- if $values.serviceMonitor.enabled }}
        - { name: WEIR_ADMIN_TLS_CERTIFICATE, value: /etc/weir/admin/tls.crt }
        - { name: WEIR_ADMIN_TLS_KEY, value: /etc/weir/admin/tls.key }
        - { name: WEIR_ADMIN_TLS_TRUST, value: /etc/weir/admin/ca.crt }
        - { name: WEIR_ADMIN_TLS_VIEWERS, value: prometheus }
        {{- else }}
        # kubectl port-forward reaches it.
        - { name: WEIR_ADMIN_ADDRESS, value: 127.0.0.1 }
        {{- end }}
        {{- with $values.extraEnv }}{{ toYaml . | nindent 8 }}{{ end }}
      ports:
        - { name: cluster, containerPort: 7400 }
        - { name: peer, containerPort: 7401 }
        - { name: admin, containerPort: 8180 }
        - { name: health, containerPort: 8181 }
      # Not /health/ready, which also waits for a majority and for up to 20 s of warm-up.
      startupProbe: { httpGet: { path: /health/live, port: health }, periodSeconds: 1, failureThreshold: 120 }
      livenessProbe: { httpGet: { path: /health/live, port: health }, periodSeconds: 10, timeoutSeconds: 5 }
      # In an update, a core node gets its partitions back before the next one stops. Before 1.34, Kubernetes ignores minReadySeconds here.
      readinessProbe: { httpGet: { path: /health/ready, port: health }, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 2, successThreshold: {{ eq $role "core" | ternary 6 1 }} }
      {{- with $preStop }}
      # The pod stays ready meanwhile, so kube-proxy still sends it what the load balancer sends to its machine.
      lifecycle: { preStop: { sleep: { seconds: {{ . }} } } }
      {{- end }}
      resources: {{ toJson $own.resources }}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: { drop: [ALL] }
      volumeMounts:
        - { name: data, mountPath: /var/lib/weir }
        - { name: cluster, mountPath: /etc/weir/cluster, readOnly: true }
        {{- if $values.serviceMonitor.enabled }}
        - { name: admin, mountPath: /etc/weir/admin, readOnly: true }
        {{- end }}
        {{- with $values.extraVolumeMounts }}{{ toYaml . | nindent 8 }}{{ end }}
  volumes:
    - name: cluster
      secret: { secretName: {{ default (printf "%s-cluster" $name) $values.existingSecret | quote }}, defaultMode: 288 }
    {{- if $values.serviceMonitor.enabled }}
    - name: admin
      secret: { secretName: {{ $name }}-admin, defaultMode: 288 }
    {{- end }}
    {{- if eq $role "edge" }}
    - { name: data, emptyDir: {} }
    {{- end }}
    {{- with $values.extraVolumes }}{{ toYaml . | nindent 4 }}{{ end }}
{{- end }}
