# The operator manages the networks of the namespace that it is installed in, and has no access to any other.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: potoroo-operator
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: potoroo-operator
rules:
  - apiGroups: [potoroo.dev]
    resources: [potoroonetworks]
    verbs: [get, list]
  - apiGroups: [potoroo.dev]
    resources: [potoroonetworks/status]
    verbs: [update]
  # It can neither change nor delete a key.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [list, create]
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [list, create, patch]
  - apiGroups: [""]
    resources: [services, persistentvolumeclaims]
    verbs: [list, create, delete]
  # It creates pods only as dry runs, which need the same right.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, create, delete]
  - apiGroups: [""]
    resources: [events]
    verbs: [list]
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [list, create, patch, delete]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [list, create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: potoroo-operator
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: potoroo-operator
subjects:
  - kind: ServiceAccount
    name: potoroo-operator
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: potoroo-operator
  labels: &labels
    app.kubernetes.io/name: potoroo-operator
spec:
  replicas: 1
  # Two processes are safe, but two versions may want different pod templates.
  strategy:
    type: Recreate
  selector:
    matchLabels: *labels
  template:
    metadata:
      labels: *labels
    spec:
      serviceAccountName: potoroo-operator
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: operator
          image: potoroo-operator:2.0.0
          args: [--namespace, $(POD_NAMESPACE), --health-host, $(POD_IP)]
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
          ports:
            - name: health
              containerPort: 8081
          livenessProbe:
            httpGet: { path: /healthz, port: health }
            initialDelaySeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: health }
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests: { cpu: 50m, memory: 128Mi }
            limits: { memory: 512Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
