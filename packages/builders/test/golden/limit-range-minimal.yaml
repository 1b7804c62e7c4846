apiVersion: v1
kind: LimitRange
metadata:
  name: team
spec:
  limits:
    - default:
        memory: "512Mi"
      type: Container
