apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: potoroonetworks.potoroo.dev
spec:
  group: potoroo.dev
  scope: Namespaced
  names:
    kind: PotorooNetwork
    plural: potoroonetworks
    singular: potoroonetwork
    shortNames: [potnet]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
        scale:
          specReplicasPath: .spec.validators
          statusReplicasPath: .status.replicas
          labelSelectorPath: .status.selector
      additionalPrinterColumns:
        - { name: Validators, type: integer, jsonPath: .spec.validators }
        - { name: Healthy, type: integer, jsonPath: .status.healthy }
        - { name: Updated, type: integer, jsonPath: .status.updated }
        - { name: Height, type: integer, jsonPath: .status.journal.height }
        - { name: Status, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].reason' }
        - { name: Age, type: date, jsonPath: .metadata.creationTimestamp }
        - { name: Image, type: string, priority: 1, jsonPath: .spec.image }
        - { name: Message, type: string, priority: 1, jsonPath: '.status.conditions[?(@.type=="Ready")].message' }
      schema:
        openAPIV3Schema:
          type: object
          description: A Potoroo network whose validators run in this namespace.
          required: [spec]
          x-kubernetes-validations:
            # A validator's StatefulSet is named <name>-validator-<id>, and may have at most 52 characters.
            - rule: self.metadata.name.matches('^[a-z]([-a-z0-9]{0,34}[a-z0-9])?$')
              message: "metadata.name: use at most 36 lower-case letters, digits and hyphens, and begin with a letter"
            - rule: >-
                !has(oldSelf.status) || !has(oldSelf.status.journal) || !has(oldSelf.status.journal.genesisHash)
                || self.spec.genesis == oldSelf.spec.genesis
              fieldPath: .spec.genesis
              reason: FieldValueForbidden
              message: cannot change once the genesis file exists. Change parameters with `potoroo governance`, or create another network
          properties:
            spec:
              type: object
              required: [image]
              properties:
                validators:
                  type: integer
                  default: 4
                  description: Number of validators. A network needs four to survive the failure of one.
                  # Not a CEL rule, because those do not apply to `kubectl scale`.
                  minimum: 1
                  maximum: 100
                image:
                  type: string
                  maxLength: 512
                  description: Image of the node, with a digest or a tag other than `latest`. Changing it starts a rollout.
                  x-kubernetes-validations:
                    - rule: self.matches('^[a-z0-9][A-Za-z0-9._:/-]*(:[A-Za-z0-9_][A-Za-z0-9._-]*|@sha256:[0-9a-f]{64})$') && !self.endsWith(':latest')
                      message: name a version or digest, such as potoroo:2.0.0. With `latest` or no tag, any restart could change a validator's version
                stake:
                  type: string
                  default: "20000000000"
                  maxLength: 64
                  description: Stake of each new validator, in uPOKT. Existing stakes do not change.
                  x-kubernetes-validations:
                    - rule: self.matches('^[1-9][0-9]{0,17}$')
                      message: give a positive whole number of uPOKT with at most 18 digits, such as "20000000000"
                suspend:
                  type: boolean
                  default: false
                  description: If true, the operator only reports the status. The nodes keep running.
                genesis:
                  type: object
                  default: { blockIntervalMs: 500, emptyBlockIntervalMs: 1000 }
                  description: Settings of the genesis file. They cannot change once it exists.
                  x-kubernetes-validations:
                    - rule: self.emptyBlockIntervalMs >= self.blockIntervalMs
                      fieldPath: .emptyBlockIntervalMs
                      message: set it to at least blockIntervalMs
                  properties:
                    chainId:
                      type: string
                      maxLength: 256
                      description: ID of the network. The default is the name of the resource.
                      x-kubernetes-validations:
                        - rule: self.matches('^[!-~]{1,64}$')
                          message: use 1 to 64 printable ASCII characters without spaces
                    owner:
                      type: string
                      maxLength: 256
                      description: Address that owns every parameter. The default is the treasury.
                      x-kubernetes-validations:
                        - rule: self.matches('^[0-9a-fA-F]{40}$')
                          message: give an address of 40 hex digits, as `potoroo keys create` prints it
                    blockIntervalMs:
                      type: integer
                      default: 500
                      minimum: 200
                      maximum: 3600000
                      description: Time between blocks while there are transactions.
                    emptyBlockIntervalMs:
                      type: integer
                      default: 1000
                      minimum: 200
                      maximum: 3600000
                      description: Time between empty blocks.
                    treasuryBalance:
                      type: string
                      default: "100000000000000"
                      maxLength: 64
                      description: Balance of the account from which the operator pays stakes and fees, in uPOKT.
                      x-kubernetes-validations:
                        - rule: self.matches('^[1-9][0-9]{7,17}$')
                          message: give a whole number of uPOKT with 8 to 18 digits, such as "100000000000000"
                    accounts:
                      type: array
                      maxItems: 1000
                      description: Other funded accounts, each with `address` and `amount`.
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys: [address]
                      items:
                        type: object
                        required: [address, amount]
                        properties:
                          address:
                            type: string
                            maxLength: 256
                            x-kubernetes-validations:
                              - rule: self.matches('^[0-9a-fA-F]{40}$')
                                message: give an address of 40 hex digits, as `potoroo keys create` prints it
                          amount:
                            type: string
                            maxLength: 64
                            x-kubernetes-validations:
                              - rule: self.matches('^[0-9]{1,18}$')
                                message: give a whole number of uPOKT with at most 18 digits, such as "1000000"
                    params:
                      type: object
                      maxProperties: 500
                      description: Chain parameters that differ from those of `potoroo genesis`. The operator reports a wrong one in the conditions.
                      additionalProperties:
                        x-kubernetes-int-or-string: true
                storage:
                  type: object
                  default: {}
                  description: The volume of each new validator. Existing volumes do not change.
                  properties:
                    size:
                      type: string
                      default: 20Gi
                      description: Size of the volume, at least 1Gi.
                      maxLength: 64
                      x-kubernetes-validations:
                        - rule: isQuantity(self) && !quantity(self).isLessThan(quantity('1Gi'))
                          message: give a quantity of at least 1Gi, such as 20Gi
                    className:
                      type: string
                      description: Storage class. The default is the cluster's. Its file system must keep inode numbers.
                    accessMode:
                      type: string
                      default: ReadWriteOncePod
                      enum: [ReadWriteOncePod, ReadWriteOnce]
                      description: Use ReadWriteOnce only if the storage class lacks ReadWriteOncePod.
                env:
                  type: object
                  maxProperties: 100
                  description: Environment of the nodes, such as POTOROO_LOG__LEVEL. Validator 1 is an archive. To make all of them archives, set POTOROO_DATABASE__RETENTION to `archive`. Changing it starts a rollout.
                  additionalProperties:
                    type: string
                    maxLength: 4096
                  x-kubernetes-validations:
                    - rule: self.all(name, name.matches('^[A-Z_][A-Z0-9_]*$'))
                      message: write names in capitals, digits and underscores, such as POTOROO_LOG__LEVEL
                    - rule: >-
                        !self.exists(name, name.matches('^POTOROO_(HOME$|SIGNER__|DATABASE__(READ_)?URL|RPC__(HOST|PORT)|P2P__(LISTEN|ANNOUNCE))'))
                      message: remove POTOROO_HOME and the settings of the signer, the database URLs and the listen addresses. The operator sets them for each validator
                podAnnotations:
                  type: object
                  maxProperties: 100
                  description: Annotations of the pods. Changing one starts a rollout.
                  additionalProperties:
                    type: string
                  x-kubernetes-validations:
                    - rule: "!('potoroo.dev/maintenance' in self)"
                      message: remove potoroo.dev/maintenance, and set it on one pod with kubectl annotate
                podLabels:
                  type: object
                  maxProperties: 100
                  description: Labels of the pods. They cannot replace the operator's own. Changing one starts a rollout.
                  additionalProperties:
                    type: string
                    maxLength: 63
                    pattern: ^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$
                priorityClassName:
                  type: string
                  maxLength: 253
                  description: PriorityClass of the pods. Changing it starts a rollout.
                imagePullPolicy:
                  description: As in a pod. Changing it starts a rollout.
                  type: string
                  default: IfNotPresent
                  enum: [Always, IfNotPresent, Never]
                imagePullSecrets:
                  description: As in a pod. Changing it starts a rollout.
                  type: array
                  items:
                    type: object
                    required: [name]
                    properties:
                      name: { type: string }
                resources:
                  type: object
                  description: Requests and limits of each node. Changing them starts a rollout.
                  default:
                    requests: { cpu: 250m, memory: 512Mi }
                  properties:
                    requests: &quantities
                      type: object
                      maxProperties: 16
                      additionalProperties:
                        x-kubernetes-int-or-string: true
                        maxLength: 64
                        x-kubernetes-validations:
                          - rule: type(self) == int || isQuantity(self)
                            message: give a quantity, such as 500m for CPU or 1Gi for memory
                    limits: *quantities
                nodeSelector:
                  description: As in a pod. Changing it starts a rollout.
                  type: object
                  additionalProperties:
                    type: string
                tolerations:
                  description: As in a pod. Changing it starts a rollout.
                  type: array
                  items:
                    type: object
                    properties:
                      key: { type: string }
                      operator: { type: string, enum: [Exists, Equal] }
                      value: { type: string }
                      effect: { type: string, enum: [NoSchedule, PreferNoSchedule, NoExecute] }
                      tolerationSeconds: { type: integer }
            status:
              type: object
              properties:
                observedGeneration: { type: integer }
                conditions:
                  type: array
                  description: Ready, Progressing, Stalled and Available.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status, reason, message, observedGeneration, lastTransitionTime]
                    properties:
                      type:
                        type: string
                        description: |-
                          A condition is true in these cases:

                          - `Ready`: Every validator runs the desired version, is active and signs blocks.
                          - `Progressing`: The operator is working, or waits for something that needs no help.
                          - `Stalled`: You must intervene. The message says how.
                          - `Available`: A ready node serves the chain.
                      status: { type: string, enum: ["True", "False"] }
                      reason:
                        type: string
                        description: |-
                          The reason says what the operator is doing or waiting for:

                          - `UpToDate`, `Suspended`: There is nothing to do, or `suspend` is true.
                          - `Creating`, `Adopting`, `Repairing`, `Replacing`, `Removing`: The operator is changing Kubernetes objects.
                          - `Staking`, `Unstaking`, `Pausing`, `Unpausing`: A transaction is on its way.
                          - `WaitingForChain`, `WaitingForSync`, `WaitingForReadiness`: A node is not ready. The message has its pod's status or its health reasons.
                          - `WaitingToLeaveSet`, `WaitingForMinimumPause`, `WaitingForSignatures`: The chain must make a few more blocks.
                          - `Maintenance`: A pod that should be replaced is in maintenance.
                          - `WaitingForQuorum`: Removing a validator would halt the chain, because another is unhealthy.
                          - `InvalidSpec`, `StakeTooLow`, `InsufficientFunds`, `PauseTooShort`: Correct the field, fund the treasury, or change the parameter that the message names.
                          - `KeyMissing`, `GenesisMissing`, `GenesisMismatch`, `VolumesMissing`: Data of the network is gone or belongs to another one. The operator changes nothing until it is back.
                          - `Refused`: The cluster refuses a pod or another object. The message quotes it.
                          - `DoubleSigned`: The validator stays paused. Replace it, or stop the second signer and unpause it with the treasury key.
                          - `TransactionFailed`: It failed or expired. Retries back off from 4 blocks to 1,024.
                          - `Error`: A request failed. Retries back off to 30 s.
                      message: { type: string }
                      observedGeneration: { type: integer }
                      lastTransitionTime: { type: string, format: date-time }
                treasury: { type: string, description: Address of the account that pays stakes and fees. }
                selector: { type: string, description: Label selector of the pods. }
                replicas:
                  {
                    type: integer,
                    description: "Validators that the operator runs, including those that are joining or leaving.",
                  }
                healthy: { type: integer, description: "Validators that are ready, active and signing blocks." }
                updated: { type: integer, description: Validators with the desired pod template. }
                validators:
                  type: array
                  description: The name, address, state, readiness and image of each validator.
                  items:
                    type: object
                    properties:
                      name: { type: string }
                      address: { type: string }
                      state: { type: string, enum: [NotStaked, Active, Paused, Unstaking, Unknown] }
                      ready: { type: boolean }
                      image: { type: string }
                journal:
                  type: object
                  description: What the operator must remember across restarts. Do not edit it.
                  properties:
                    members:
                      type: array
                      items:
                        type: object
                        required: [id]
                        properties:
                          id: { type: integer }
                          address: { type: string }
                          volumeUid: { type: string }
                          punishedHeight: { type: integer, format: int64 }
                    nextId: { type: integer }
                    genesisHash: { type: string, description: SHA-256 of the genesis file. }
                    height: { type: integer, format: int64, description: The highest block seen. }
                    runningRevision: { type: string }
                    transaction:
                      type: object
                      required: [type, id, validUntilHeight]
                      properties:
                        type: { type: string, enum: [stake, unstake, pause, unpause] }
                        id: { type: integer }
                        stake:
                          type: object
                          required: [publicKey, amount]
                          properties:
                            publicKey: { type: string }
                            amount: { type: string }
                            hasKeyProof: { type: boolean }
                        validUntilHeight: { type: integer, format: int64 }
                    restart:
                      type: object
                      required: [id, podUid]
                      properties:
                        id: { type: integer }
                        podUid: { type: string }
                    failure:
                      type: object
                      required: [count, message, retryHeight]
                      properties:
                        count: { type: integer }
                        message: { type: string }
                        retryHeight: { type: integer, format: int64 }
