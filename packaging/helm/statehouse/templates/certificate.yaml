{{- if .Values.tls.certManager.enabled }}
{{- $name := include "statehouse.name" . }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "statehouse.metadata" (list . "") | nindent 2 }}
spec:
  secretName: {{ include "statehouse.tlsSecret" . | quote }}
  commonName: {{ $name }}
  dnsNames:
    - localhost
    {{- include "statehouse.hosts" . | splitList "," | toYaml | nindent 4 }}
  ipAddresses: [127.0.0.1]
  # Every possible member, so that scaling needs no new certificate.
  uris:
    - urn:statehouse:bootstrap
    {{- range until 7 }}
    - urn:statehouse:node:{{ $name }}-{{ . }}
    {{- end }}
  usages: [digital signature, server auth, client auth]
  privateKey: { algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always }
  # statehousectl doctor warns 30 days before expiry.
  duration: 2160h
  renewBefore: 960h
  issuerRef:
    {{- .Values.tls.certManager.issuerRef | default (dict "name" (print $name "-ca")) | toYaml | nindent 4 }}
{{- if not .Values.tls.certManager.issuerRef }}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "statehouse.metadata" (list . "-ca") | nindent 2 }}
spec:
  ca: { secretName: {{ $name }}-ca }
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "statehouse.metadata" (list . "-ca") | nindent 2 }}
spec:
  isCA: true
  secretName: {{ $name }}-ca
  commonName: {{ $name }}-ca
  duration: 87600h
  # With a new key, members that have reloaded the CA would reject the others.
  privateKey: { algorithm: ECDSA, size: 256, rotationPolicy: Never }
  issuerRef: { name: {{ $name }}-self-signed }
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "statehouse.metadata" (list . "-self-signed") | nindent 2 }}
spec:
  selfSigned: {}
{{- end }}
{{- end }}
