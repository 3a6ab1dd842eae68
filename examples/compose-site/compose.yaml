# Build the image first, in the root of the sources: docker build -f docker/Dockerfile -t weir .
services:
  gateway:
    image: weir
    ports: ["127.0.0.1:8080:8080"]
    volumes: [".:/etc/weir/site:ro", "gateway:/var/lib/weir"]
    environment:
      WEIR_NODE_NAME: gateway
      WEIR_NODE_DOCUMENT: /etc/weir/site/weir.yaml
      WEIR_NODE_DOCUMENT_MODE: always
      WEIR_ACCESS_LOG_OUTPUT: stdout
  site:
    image: nginx:stable
volumes:
  gateway:
