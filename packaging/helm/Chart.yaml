apiVersion: v2
name: weir
description: Clustered API gateway and load balancer, with controllers for Gateway API and Ingress
type: application
version: 0.8.0
appVersion: 0.8.0
kubeVersion: ">=1.30.0-0"
keywords: [gateway-api, ingress, api-gateway, load-balancer]
