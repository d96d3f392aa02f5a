apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "statehouse.metadata" (list . "-members") | nindent 2 }}
# Nodes reread this file, and the leader admits and removes members to match it.
data:
  members: |
    {{- include "statehouse.members" . | trim | nindent 4 }}
