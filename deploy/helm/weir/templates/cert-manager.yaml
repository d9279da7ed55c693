{{- /* Nodes trust every certificate of their authority, so the cluster gets an authority of its own. */}}
{{- if .Values.tls.certManager }}
{{- if .Values.tls.existingSecret }}
  {{- fail "set either tls.certManager or tls.existingSecret" }}
{{- end }}
{{- $name := include "weir.name" . }}
apiVersion: cert-manager.io/v1
kind: Issuer
{{ include "weir.metadata" (list . "-self-signed") }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
{{ include "weir.metadata" (list . "-ca") }}
spec:
  isCA: true
  commonName: {{ $name }}-ca
  secretName: {{ $name }}-ca
  duration: 87600h
  privateKey:
    rotationPolicy: Never
  issuerRef:
    name: {{ $name }}-self-signed
---
apiVersion: cert-manager.io/v1
kind: Issuer
{{ include "weir.metadata" (list . "-ca") }}
spec:
  ca:
    secretName: {{ $name }}-ca
---
apiVersion: cert-manager.io/v1
kind: Certificate
{{ include "weir.metadata" (list . "-tls") }}
spec:
  commonName: {{ $name }}
  secretName: {{ $name }}-tls
  dnsNames: {{ include "weir.dnsNames" . }}
  ipAddresses: {{ include "weir.ipAddresses" . }}
  usages: [digital signature, key encipherment, server auth, client auth]
  issuerRef:
    name: {{ $name }}-ca
{{- end }}
