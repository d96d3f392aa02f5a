{{- if .Values.monitoring.serviceMonitor }}
{{- if not (or .Values.monitoring.tokenSecret (eq (get .Values.settings "metrics.open" | toString) "true")) }}
{{- fail "Prometheus could not read the metrics; set monitoring.tokenSecret, or metrics.open: true in settings" }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "statehouse.metadata" (list . "") | nindent 2 }}
    {{- with .Values.monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "statehouse.selector" . | nindent 6 }}
      app.kubernetes.io/component: members
  endpoints:
    - port: http
      scheme: https
      interval: {{ .Values.monitoring.interval }}
      # Keeps the label "namespace" of the quota metrics, which the pod's namespace would replace.
      honorLabels: true
      tlsConfig:
        serverName: {{ include "statehouse.apiHost" . }}
        ca:
          secret: { name: {{ include "statehouse.tlsSecret" . | quote }}, key: ca.crt }
      {{- with .Values.monitoring.tokenSecret }}
      authorization:
        credentials: { name: {{ quote . }}, key: token }
      {{- end }}
      # The labels that the alert rules and the Grafana dashboard expect.
      relabelings:
        - { action: replace, targetLabel: job, replacement: statehouse }
        - { action: replace, targetLabel: cluster, replacement: {{ .Release.Namespace }}/{{ include "statehouse.name" . }} }
        - { action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name] }
{{- end }}
