apiVersion: v1
kind: Pod
metadata:
  name: shop
  labels:
    example.com/inject: "true"
spec:
  containers:
    - name: app
      image: nginx:1.27
