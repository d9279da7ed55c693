{{- /* An upgrade keeps the certificate authority, and issues a new certificate only if the names have changed. */}}
{{- if not (or .Values.tls.existingSecret .Values.tls.certManager) }}
{{- $name := include "weir.name" . }}
{{- $names := include "weir.dnsNames" . }}
{{- $addresses := include "weir.ipAddresses" . | fromJsonArray }}
{{- $days := 3650 }}
{{- $ca := dict }}
{{- with lookup "v1" "Secret" .Release.Namespace (print $name "-ca") }}
  {{- $ca = buildCustomCert (get .data "tls.crt") (get .data "tls.key") }}
{{- else }}
  {{- $ca = genCA (print $name "-ca") $days }}
{{- end }}
{{- $inputs := print $ca.Cert $names (rest $addresses | join ",") | sha256sum }}
{{- $installed := lookup "v1" "Secret" .Release.Namespace (print $name "-tls") }}
{{- $certificate := dict }}
{{- if eq $inputs (dig "metadata" "annotations" "checksum/inputs" "" $installed) }}
  {{- $certificate = buildCustomCert (get $installed.data "tls.crt") (get $installed.data "tls.key") }}
{{- else }}
  {{- $certificate = genSignedCert $name $addresses (fromJsonArray $names) $days $ca }}
{{- end }}
apiVersion: v1
kind: Secret
{{ include "weir.metadata" (list . "-ca") }}
type: kubernetes.io/tls
data:
  tls.crt: {{ b64enc $ca.Cert }}
  tls.key: {{ b64enc $ca.Key }}
---
apiVersion: v1
kind: Secret
{{ include "weir.metadata" (list . "-tls") }}
  annotations:
    checksum/inputs: {{ quote $inputs }}
type: kubernetes.io/tls
data:
  ca.crt: {{ b64enc $ca.Cert }}
  tls.crt: {{ b64enc $certificate.Cert }}
  tls.key: {{ b64enc $certificate.Key }}
{{- end }}
