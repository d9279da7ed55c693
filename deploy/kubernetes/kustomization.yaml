# Three Weir nodes. Create the two Secrets as deploy/manual/operations/containers.md describes, then run kubectl apply -k deploy/kubernetes.
#
# The namespace also stands in weir.toml and in the StatefulSet, within the nodes' names.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: weir
resources:
  - namespace.yaml
  - weir.yaml
labels:
  - pairs:
      app.kubernetes.io/part-of: weir
images:
  - name: weir
    newTag: latest
# Under a name that changes with the content, so that other settings start the nodes anew, one after the other.
configMapGenerator:
  - name: weir
    files: [weir.toml]
