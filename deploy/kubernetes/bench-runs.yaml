# The volume of bench-job.yaml, and a pod through which to reach it. The volume has the only copy of the shards' keys:
# do not delete it until `bench refund` shows nothing outstanding for any shard.
#
#   kubectl exec bench-runs -- potoroo bench refund /runs/shard-0
#   kubectl exec bench-runs -- sh -c 'potoroo bench merge /runs/shard-* --out /runs/merged'
#   kubectl cp bench-runs:/runs/merged merged
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: bench-runs
spec:
  # Pods on several machines write to it, so set a storageClassName that allows this.
  accessModes: [ReadWriteMany]
  resources:
    requests: { storage: 1Gi }
---
apiVersion: v1
kind: Pod
metadata:
  name: bench-runs
spec:
  automountServiceAccountToken: false
  enableServiceLinks: false
  securityContext:
    runAsNonRoot: true
    runAsUser: 1000
    runAsGroup: 1000
    fsGroup: 1000
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: { type: RuntimeDefault }
  containers:
    - name: shell
      image: potoroo:2.0.0
      imagePullPolicy: IfNotPresent
      command: [sleep, infinity]
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: { drop: [ALL] }
      volumeMounts:
        - { name: runs, mountPath: /runs }
  volumes:
    - name: runs
      persistentVolumeClaim: { claimName: bench-runs }
