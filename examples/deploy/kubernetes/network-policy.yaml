apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: app
spec:
  podSelector:
    matchExpressions:
      - {key: app.kubernetes.io/name, operator: In, values: [app, app-members]}
  policyTypes: [Ingress]
  ingress:
    # The pods, and members without a replica. All ports are open to them, because the nodes connect
    # to a command such as "events" at any free port.
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: app
        - podSelector:
            matchLabels:
              app-member: "true"
    # Callers: labelled pods of this namespace, and all pods of labelled namespaces.
    - from:
        - podSelector:
            matchLabels:
              app-client: "true"
        - namespaceSelector:
            matchLabels:
              app-client: "true"
      ports:
        - port: http
    # Prometheus and the operators' tools, labelled in the same way.
    - from:
        - podSelector:
            matchLabels:
              app-monitor: "true"
        - namespaceSelector:
            matchLabels:
              app-monitor: "true"
      ports:
        - port: admin
