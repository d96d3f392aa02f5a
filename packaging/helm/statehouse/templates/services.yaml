apiVersion: v1
kind: Service
metadata:
  {{- include "statehouse.metadata" (list . "") | nindent 2 }}
    app.kubernetes.io/component: members
spec:
  clusterIP: None
  # Members must reach each other before they are ready, and while they wait to stop.
  publishNotReadyAddresses: true
  selector:
    {{- include "statehouse.selector" . | nindent 4 }}
  ports:
    - { name: api, port: 50051, targetPort: api }
    - { name: raft, port: 50061, targetPort: raft }
    - { name: http, port: 3030, targetPort: http, appProtocol: https }
---
apiVersion: v1
kind: Service
metadata:
  {{- include "statehouse.metadata" (list . "-api") | nindent 2 }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "statehouse.selector" . | nindent 4 }}
  ports:
    - { name: api, port: 50051, targetPort: api }
    - { name: https, port: 3030, targetPort: http, appProtocol: https }
