# The starter project on three pods, each with a node. src-docs/platforms.md has the image, the
# secrets and the first start. The comments that begin with "Yours" mark what you have to set.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - settings.yaml
  - services.yaml
  - statefulset.yaml
  - disruption-budget.yaml
  - network-policy.yaml
  # For members of the journal without a disk:
  # - members.yaml
# For an application with the journal:
# patches: [{path: journal.yaml}]
images:
  # Yours: the image.
  - name: app
    newName: registry.example/wallet
    newTag: "1.0"
