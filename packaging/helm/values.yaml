image:
  # Built from docker/Dockerfile and pushed to a registry of yours.
  repository: weir
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Core nodes form the majority, keep the data and run the controller.
core:
  # An odd number, at most 9.
  replicas: 3
  # Whether `helm upgrade` goes on while a core node is not ready.
  updateWhileDegraded: false
  # Raise the memory in `resources` by the same amount.
  heap: 512m
  resources:
    requests: { cpu: 500m, memory: 1Gi }
    limits: { memory: 1Gi }
  storage:
    size: 5Gi
    # Default: the cluster's default class.
    className: ""
  nodeSelector: {}
  tolerations: []
  affinity: {}

# Edge nodes serve traffic too, but have no vote and no disk.
edge:
  enabled: false
  # Used without autoscaling.
  replicas: 2
  autoscaling:
    enabled: true
    minReplicas: 2
    maxReplicas: 20
    # Percent of the requested CPU.
    targetCPU: 70
  heap: 512m
  resources:
    requests: { cpu: "1", memory: 1Gi }
    limits: { memory: 1Gi }
  nodeSelector: {}
  tolerations: []
  affinity: {}

# The way in. Its addresses become those of the Gateways and Ingresses.
service:
  type: LoadBalancer
  # Local keeps the client's address, which limits and source ranges need.
  externalTrafficPolicy: Local
  # Keeps traffic away from the core nodes, one of which runs the controller. Needs edge.enabled.
  edgeOnly: false
  annotations: {}
  loadBalancerClass: ""
  # The ports of the Gateways' listeners. An entry may have a `nodePort`.
  ports:
    - { name: http, port: 80 }
    - { name: https, port: 443 }

gatewayClass:
  # Only where Gateway API is installed.
  create: true
  name: weir

ingressClass:
  create: true
  name: weir
  # Also serve Ingresses that name no class.
  default: false

# A Secret with tls.crt, tls.key, ca.crt and cluster-secret, in place of the generated one.
# Needed by tools that render the chart without access to the cluster.
existingSecret: ""

# Needs the Prometheus Operator. It opens the admin API to the cluster, over TLS; Prometheus gets a viewer's certificate.
serviceMonitor:
  enabled: false
  interval: 30s
  labels: {}

# Node settings (docs/reference/node-settings.md), such as weir.access-log.output: stdout.
settings: {}

# How long a pod goes on serving before it stops. The load balancer needs that time to notice: its checks' interval times their threshold.
# auto: 70 with a LoadBalancer and the policy Local, otherwise 5.
preStopSeconds: auto
# A pod waits for responses that are still flowing until 45 s before this time. 0: preStopSeconds and 360.
terminationGracePeriodSeconds: 0

# The user and group of the pods. 0 leaves them to the platform, as OpenShift requires.
userId: 10001

podAnnotations: {}
podLabels: {}
priorityClassName: ""
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
