/** Coded errors of the Kubernetes operator. */
export const OPERATOR_ERRORS = {
  OPERATOR_SPEC_INVALID:
    'A PotorooNetwork does not give a valid genesis file. The message names the field and the fix.',
  OPERATOR_CONFLICT:
    'A Kubernetes object changed after the operator read it, or its name is taken. The operator retries. If the error persists, rename the network.',
  OPERATOR_API_FAILED:
    'The Kubernetes API server refused a request or did not respond. Check that both files in operator/manifests are applied.',
} as const;
