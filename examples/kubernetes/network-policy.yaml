apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: kv
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: kv
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: kv
      ports:
        - port: 2551
        - port: 2552
        - port: 8081
    # Clients and Prometheus: labelled pods of this namespace, and all pods of labelled namespaces.
    - from:
        - podSelector:
            matchLabels:
              kv-client: "true"
        - namespaceSelector:
            matchLabels:
              kv-client: "true"
      ports:
        - port: 8081
