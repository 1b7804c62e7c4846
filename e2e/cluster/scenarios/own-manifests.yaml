# The manifests of a user who writes them by hand. They rely only on what the manual documents.
apiVersion: v1
kind: ServiceAccount
metadata: { name: my-operator }
---
# The controller's permissions. They change with .owns(), .uses() and .onDelete(); k8sop manifests prints the current rules.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: my-operator }
rules:
  - { apiGroups: [example.com], resources: [webapps], verbs: [get, list, watch] }
  - { apiGroups: [example.com], resources: [webapps/status], verbs: [patch] }
  # Some clusters require this for the children's owner references.
  - { apiGroups: [example.com], resources: [webapps/finalizers], verbs: [update] }
  - { apiGroups: [apps], resources: [deployments], verbs: [get, list, watch, create, patch] }
  - { apiGroups: [events.k8s.io], resources: [events], verbs: [create, patch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: my-operator }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: my-operator }
subjects: [{ kind: ServiceAccount, name: my-operator, namespace: my-operator }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: my-operator }
rules:
  # The membership ConfigMap: without it, no leader is elected. RBAC cannot limit its creation to one name.
  - { apiGroups: [""], resources: [configmaps], verbs: [create] }
  - { apiGroups: [""], resources: [configmaps], resourceNames: [raft-my-operator], verbs: [get, patch] }
  # Readiness and the removal of members depend on the number of replicas.
  - { apiGroups: [apps], resources: [statefulsets], resourceNames: [my-operator], verbs: [get] }
  # The replicas issue and renew their certificates in this Secret.
  - {
      apiGroups: [""],
      resources: [secrets],
      resourceNames: [my-operator-tls],
      verbs: [get, list, watch, create, patch],
    }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: my-operator }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: my-operator }
subjects: [{ kind: ServiceAccount, name: my-operator }]
---
apiVersion: v1
kind: Service
metadata: { name: my-operator-peers } # as in .serviceName()
spec:
  clusterIP: None # gives each pod a DNS name
  publishNotReadyAddresses: true # a pod becomes ready only after its peers have reached it
  selector: { app: my-operator }
  ports: [{ name: raft, port: 8080 }]
---
# Keep the default podManagementPolicy, OrderedReady: it replaces no pod while another is unready.
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: my-operator }
spec:
  replicas: 3 # a majority survives the loss of one
  serviceName: my-operator-peers
  selector: { matchLabels: { app: my-operator } }
  template:
    metadata: { labels: { app: my-operator } }
    spec:
      serviceAccountName: my-operator
      # Spreads the pods, so that the loss of one node leaves a majority.
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          labelSelector: { matchLabels: { app: my-operator } }
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
      securityContext:
        fsGroup: 1000 # makes the volume writable; omit it on OpenShift
        # Pod Security "restricted" requires these two, and the container's securityContext.
        runAsNonRoot: true
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: operator
          image: registry.example.com/operator:1.0.0
          env:
            # Votes and ctx.replicated survive a restart.
            - { name: K8SOP_RAFT_DATA_DIR, value: /data/raft }
            # Peers authenticate each other. Each replica copies the Secret into the directory.
            - { name: K8SOP_RAFT_TLS_SECRET, value: my-operator-tls }
            - { name: K8SOP_RAFT_TLS_DIR, value: /tls }
            # Slow DNS lookups must not occupy the threads that fsyncs need.
            - { name: UV_THREADPOOL_SIZE, value: "16" }
          # A rolling update waits until the new pod has caught up. A period above one second
          # needs a minReadySeconds of more than three periods, or an update can take down the majority.
          readinessProbe:
            httpGet: { path: /readyz, port: 8081 }
            periodSeconds: 1
            timeoutSeconds: 2
          # The request reserves CPU for heartbeats. Set no CPU limit, because it stalls the leader.
          resources: { requests: { cpu: 250m, memory: 256Mi } }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tls, mountPath: /tls }
      volumes:
        - { name: tls, emptyDir: { medium: Memory } } # keeps the private key off the node's disk
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
---
# A node drain evicts one pod at a time, and an unready pod does not block it.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: my-operator }
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector: { matchLabels: { app: my-operator } }
