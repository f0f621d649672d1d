# The key-value service on three pods. src-docs/platforms.md has the secrets and the first start.
# Follow its steps with kv for app, KV_BOOTSTRAP for RAFT_BOOTSTRAP, and "kubectl exec kv-0 --
# kv-admin" for admin. The pods need no files, and get new node ids from KV_GENERATIONS. A pod that
# joins needs the cluster's id in KV_CLUSTER_ID. Clients connect to https://kv.shop.svc:8081.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - settings.yaml
  - services.yaml
  - statefulset.yaml
  - disruption-budget.yaml
  - network-policy.yaml
images:
  - name: raft-actors-kv
    newName: registry.example/raft-actors-kv
    newTag: 0.9.0-SNAPSHOT
