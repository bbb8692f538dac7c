# Three nodes on an existing PostgreSQL, Redis and S3 bucket. docs/operating/cluster.md lists the Secret that they need.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: vivim
resources:
  - deployment.yaml
  - service.yaml
  - disruption-budget.yaml
  - network-policy.yaml
labels:
  - pairs:
      app.kubernetes.io/name: vivim
    includeSelectors: true
images:
  # A release names its image here. From a checkout, push your own build and name that.
  - name: vivim
    newName: registry.example.org/vivim
    newTag: 0.11.0
configMapGenerator:
  - name: vivim
    literals:
      - VIVIM_PUBLIC_URL=https://vivim.example.org
      # The addresses of your ingress controller's pods.
      - VIVIM_TRUSTED_PROXIES=10.0.0.0/8
      - VIVIM_S3_URL=https://s3.example.org/vivim
      - VIVIM_S3_REGION=us-east-1
