# The key-value service on three pods. src-docs/deploying.md has the secrets and the first start.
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
