apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "statehouse.metadata" (list . "") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "statehouse.selector" . | nindent 6 }}
