# Each expression ends with its threshold. ProcessPrometheusTest requires that the part before it returns data.
groups:
  - name: weir
    rules:
      - alert: WeirNodeDown
        expr: up{job="weir"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped"
          description: Check the process and its log.
      - alert: WeirNodeIsolated
        expr: weir_cluster_isolated == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot reach a majority"
          description: Start the missing nodes or repair the network.
      - alert: WeirCredentialsEndSoon
        expr: weir_credentials_accepted_seconds and weir_cluster_isolated == 1 and delta(weir_credentials_accepted_seconds[5m]) < -60
          or weir_credentials_accepted_seconds == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} rejects all credentials in {{ $value | humanizeDuration }}"
          description: It gets no revocations. Repair the cut, or run weir isolation extend on its machine.
      - alert: WeirNodeNotReady
        expr: weir_config_ready == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has not caught up with the configuration"
          description: GET /health/ready has the reason.
      - alert: WeirRevisionsDiffer
        expr: max by (job) (weir_config_revision) - min by (job) (weir_config_revision) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The nodes run different configurations"
          description: GET /v1/cluster has the revision of each node.
      - alert: WeirHighErrorRate
        expr: sum by (job, route) (rate(weir_requests_total{status="5xx"}[5m])) / sum by (job, route) (rate(weir_requests_total[5m])) > 0.05
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests to {{ $labels.route }} fail"
          description: The page Errors of the dashboard has causes and samples.
      - alert: WeirSlowUpstream
        expr: histogram_quantile(0.99, sum by (job, upstream, le) (rate(weir_upstream_latency_seconds_bucket[5m]))) > 2
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "p99 of {{ $labels.upstream }} is {{ $value | humanizeDuration }}"
          description: Compare its endpoints on the board Weir / Upstream.
      - alert: WeirEndpointDown
        expr: max by (job, upstream, endpoint) (weir_endpoint_usable) == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.endpoint }} of {{ $labels.upstream }} is down"
          description: GET /v1/upstreams has the reason.
      - alert: WeirUpstreamDown
        expr: max by (job, upstream) (weir_endpoint_usable) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.upstream }} has no healthy endpoint"
          description: GET /v1/upstreams has the reasons.
      - alert: WeirCertificateExpires
        # It covers the certificates of the cluster and the admin API, trusted authorities and revocation lists too. A short-lived one never has 14 days left.
        expr: min by (job, certificate) (weir_certificate_expiry_days unless weir_certificate_on_schedule == 1) < 14
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.certificate }} expires in {{ $value | printf `%.1f` }} days"
          description: Replace it. weir status names its nodes, and why it is not renewed.
      - alert: WeirCertificateUnusable
        expr: weir_certificate_unusable == 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.certificate }} on {{ $labels.instance }} cannot be used, or its replacement is rejected"
          description: weir status has the reason. Correct the files before the node restarts.
      - alert: WeirLimitsWithoutOwner
        expr: weir_limit_shares_awake > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} uses fallback shares of rate limits"
          description: Look for a missing member in GET /v1/cluster.
      - alert: WeirAccessLogLoss
        expr: increase(weir_access_log_dropped_total[5m]) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} drops access log lines"
          description: Check the output of the access log.
      - alert: WeirUsageLoss
        expr: increase(weir_usage_dropped_total[5m]) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} leaves requests out of usage reports"
          description: Check its disk and CPU.
      - alert: WeirLongGarbageCollections
        expr: sum by (job, instance) (rate(weir_jvm_gc_pause_seconds_total[5m])) > 0.05
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} spends {{ $value | humanizePercentage }} of its time on garbage collection"
          description: Raise -Xmx in WEIR_JAVA_OPTS.
      - alert: WeirFewFileDescriptors
        expr: weir_process_open_files / weir_process_max_files > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors"
          description: Raise the limit or add nodes.
