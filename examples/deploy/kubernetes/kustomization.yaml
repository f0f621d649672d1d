# Your application on three pods, each with a node of the journal. src-docs/deploying.md has the
# secrets and the first start. The comments that begin with "Yours" mark what you have to set.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - settings.yaml
  - services.yaml
  - statefulset.yaml
  - disruption-budget.yaml
  - network-policy.yaml
  # For members without a disk:
  # - members.yaml
images:
  # Yours: the image.
  - name: app
    newName: registry.example/shop
    newTag: "1.0"
