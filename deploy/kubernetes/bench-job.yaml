# Loads a network from four pods, each of which runs one shard of `potoroo bench`. It spends real funds without asking:
# first run one shard by hand, which states the most that a shard can cost.
#
#   kubectl create secret generic bench-payer --from-file=key.json=PAYER.json --from-file=password=PASSWORD
#   kubectl apply -f bench-runs.yaml
#   kubectl set env --local -f bench-job.yaml -o yaml NODES=URL,URL START_AT=$(date -u -d '+3 min' +%FT%TZ) | kubectl create -f -
apiVersion: batch/v1
kind: Job
metadata:
  name: bench
spec:
  completionMode: Indexed
  # All shards run at once. Change both numbers together with that of --shard.
  completions: 4
  parallelism: 4
  # A second attempt would pay again. Unlike backoffLimit, this lets the other shards finish and return their funds.
  backoffLimitPerIndex: 0
  podReplacementPolicy: Failed
  template:
    spec:
      restartPolicy: Never
      # Time to return the funds when a pod is deleted.
      terminationGracePeriodSeconds: 120
      automountServiceAccountToken: false
      # A Service named potoroo-… would add POTOROO_… variables.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: bench
          image: potoroo:2.0.0
          imagePullPolicy: IfNotPresent
          args:
            - bench
            - --node=$(NODES)
            - --from=/etc/potoroo/payer/key.json
            - --password-file=/etc/potoroo/payer/password
            - --yes
            - --rate=1000
            - --seconds=60
            - --shard=$(JOB_COMPLETION_INDEX)/4
            - --start-at=$(START_AT)
            - --out=/runs/shard-$(JOB_COMPLETION_INDEX)
          env:
            - { name: NODES, value: "" }
            # Late enough for every pod to start and fund its accounts.
            - { name: START_AT, value: "" }
          resources:
            requests: { cpu: "1", memory: 512Mi }
            limits: { memory: 1Gi }
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: payer, mountPath: /etc/potoroo/payer, readOnly: true }
            - { name: runs, mountPath: /runs }
      volumes:
        - name: payer
          secret: { secretName: bench-payer, defaultMode: 0440 }
        - name: runs
          persistentVolumeClaim: { claimName: bench-runs }
