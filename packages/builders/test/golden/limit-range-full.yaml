apiVersion: v1
kind: LimitRange
metadata:
  name: team
  namespace: shop
spec:
  limits:
    - default:
        cpu: "500m"
      defaultRequest:
        cpu: "100m"
      max:
        cpu: "2"
      maxLimitRequestRatio:
        cpu: "10"
      min:
        cpu: "10m"
      type: Container
    - max:
        memory: "4Gi"
      type: Pod
    - max:
        storage: "10Gi"
      min:
        storage: "1Gi"
      type: PersistentVolumeClaim
