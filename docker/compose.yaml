# Three nodes that are one gateway, three backends, Prometheus and Grafana. From the root, after the image was built (see Dockerfile):
#   docker compose -f docker/compose.yaml up
# Then: curl http://127.0.0.1:8080/hello/you (or 8081, 8082).
# Grafana: http://127.0.0.1:3000. Prometheus: http://127.0.0.1:9090. Dashboard: https://127.0.0.1:8180, with the token from
#   docker compose -f docker/compose.yaml exec node-1 cat admin-token
x-node: &node
  image: weir
  restart: unless-stopped
  stop_grace_period: 6m
  # A node writes in its volume, /var/lib/weir, and nowhere else.
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  environment: &settings
    WEIR_PROFILE: static
    WEIR_CLUSTER_SEEDS: 172.30.77.11:7400,172.30.77.12:7400,172.30.77.13:7400
    WEIR_NODE_DOCUMENT: /etc/weir/conf/weir.yaml
    WEIR_CLUSTER_TLS_TRUST: /etc/weir/certs/cluster-ca.pem
    WEIR_ADMIN_ADDRESS: 0.0.0.0
    WEIR_ADMIN_TLS_CERTIFICATE: /etc/weir/certs/localhost.pem
    WEIR_ADMIN_TLS_KEY: /etc/weir/certs/localhost.key
    WEIR_ADMIN_TLS_TRUST: /etc/weir/certs/ca.pem
    WEIR_ADMIN_TLS_VIEWERS: prometheus
  depends_on:
    certs: { condition: service_completed_successfully }
x-backend: &backend
  image: weir
  restart: unless-stopped
  healthcheck: { disable: true }

services:
  # Nodes only talk to each other over mutual TLS. This makes their certificates, and those of the admin API.
  certs:
    image: weir
    user: "0"
    entrypoint: [sh, /certs.sh]
    healthcheck: { disable: true }
    volumes:
      - ./certs.sh:/certs.sh:ro
      - certs:/authority/cluster
      - admin-certs:/authority/admin
      - certs-node-1:/services/node-1
      - certs-node-2:/services/node-2
      - certs-node-3:/services/node-3
      - certs-prometheus:/services/prometheus
  node-1:
    <<: *node
    environment:
      <<: *settings
      WEIR_NODE_NAME: node-1
      WEIR_CLUSTER_ADDRESS: 172.30.77.11
      WEIR_CLUSTER_TLS_CERTIFICATE: /etc/weir/certs/node-node-1.pem
      WEIR_CLUSTER_TLS_KEY: /etc/weir/certs/node-node-1.key
    volumes:
      - node-1:/var/lib/weir
      - ./conf:/etc/weir/conf:ro
      - certs-node-1:/etc/weir/certs:ro
    ports: ["127.0.0.1:8080:8080", "127.0.0.1:8180:8180"]
    networks: { weir: { ipv4_address: 172.30.77.11 } }
  node-2:
    <<: *node
    environment:
      <<: *settings
      WEIR_NODE_NAME: node-2
      WEIR_CLUSTER_ADDRESS: 172.30.77.12
      WEIR_CLUSTER_TLS_CERTIFICATE: /etc/weir/certs/node-node-2.pem
      WEIR_CLUSTER_TLS_KEY: /etc/weir/certs/node-node-2.key
    volumes:
      - node-2:/var/lib/weir
      - ./conf:/etc/weir/conf:ro
      - certs-node-2:/etc/weir/certs:ro
    ports: ["127.0.0.1:8081:8080", "127.0.0.1:8181:8180"]
    networks: { weir: { ipv4_address: 172.30.77.12 } }
  node-3:
    <<: *node
    environment:
      <<: *settings
      WEIR_NODE_NAME: node-3
      WEIR_CLUSTER_ADDRESS: 172.30.77.13
      WEIR_CLUSTER_TLS_CERTIFICATE: /etc/weir/certs/node-node-3.pem
      WEIR_CLUSTER_TLS_KEY: /etc/weir/certs/node-node-3.key
    volumes:
      - node-3:/var/lib/weir
      - ./conf:/etc/weir/conf:ro
      - certs-node-3:/etc/weir/certs:ro
    ports: ["127.0.0.1:8082:8080", "127.0.0.1:8182:8180"]
    networks: { weir: { ipv4_address: 172.30.77.13 } }
  b1:
    <<: *backend
    command: [demo-backend, --name, b1, --address, 0.0.0.0]
    networks: { weir: { ipv4_address: 172.30.77.21 } }
  b2:
    <<: *backend
    command: [demo-backend, --name, b2, --address, 0.0.0.0]
    networks: { weir: { ipv4_address: 172.30.77.22 } }
  b3:
    <<: *backend
    command: [demo-backend, --name, b3, --address, 0.0.0.0]
    networks: { weir: { ipv4_address: 172.30.77.23 } }
  prometheus:
    image: prom/prometheus:v3.5.0
    restart: unless-stopped
    # The owner of the client key, and the group of the image's data directory.
    user: "10001:65534"
    volumes: ["./prometheus:/etc/prometheus:ro", "certs-prometheus:/etc/weir/admin:ro", "prometheus:/prometheus"]
    depends_on: { certs: { condition: service_completed_successfully } }
    ports: ["127.0.0.1:9090:9090"]
    networks: [weir]
  grafana:
    image: grafana/grafana:12.1.0
    restart: unless-stopped
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/boards/overview.json
    volumes: ["./grafana/provisioning:/etc/grafana/provisioning:ro", "./grafana/boards:/etc/grafana/boards:ro"]
    ports: ["127.0.0.1:3000:3000"]
    networks: [weir]

networks:
  weir:
    ipam: { config: [{ subnet: 172.30.77.0/24 }] }

# They outlive `docker compose down`. With -v, the cluster starts afresh.
volumes:
  node-1:
  node-2:
  node-3:
  certs:
  admin-certs:
  certs-node-1:
  certs-node-2:
  certs-node-3:
  certs-prometheus:
  prometheus:
