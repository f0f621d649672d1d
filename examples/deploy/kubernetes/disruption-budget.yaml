apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: app
spec:
  # One, however many pods there are: any two may hold two of a partition's three replicas.
  maxUnavailable: 1
  # A pod that is not ready may still vote.
  unhealthyPodEvictionPolicy: IfHealthyBudget
  selector:
    matchLabels:
      app.kubernetes.io/name: app
