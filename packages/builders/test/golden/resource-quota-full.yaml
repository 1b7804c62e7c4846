apiVersion: v1
kind: ResourceQuota
metadata:
  name: team
  namespace: shop
spec:
  hard:
    limits.memory: "16Gi"
    pods: "50"
    requests.cpu: "4"
  scopes:
    - NotTerminating
