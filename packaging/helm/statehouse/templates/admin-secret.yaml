{{- if not .Values.admin.existingSecret }}
{{- if not (include "statehouse.isLive" .) }}
{{- fail "without access to the cluster, each rendering would generate another admin token; set admin.existingSecret, or pass --dry-run=server" }}
{{- end }}
{{- $kept := lookup "v1" "Secret" .Release.Namespace (include "statehouse.adminSecret" .) }}
{{- $token := dig "data" "token" "" $kept | b64dec | default (randAlphaNum 48) }}
apiVersion: v1
kind: Secret
metadata:
  {{- include "statehouse.metadata" (list . "-admin") | nindent 2 }}
# Pods receive only the hash.
data:
  token: {{ $token | b64enc | quote }}
  sha256: {{ $token | sha256sum | b64enc | quote }}
{{- end }}
