{{/* The name of a StatefulSet may have 52 characters, because a pod label contains it and a hash. */}}
{{- define "weir.name" -}}
{{- $name := ternary .Release.Name (printf "%s-weir" .Release.Name) (contains "weir" .Release.Name) -}}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,51}$" $name) -}}
{{- fail (printf "choose another release name: '%s' must begin with a letter and have at most 52 letters, digits and hyphens" $name) -}}
{{- end -}}
{{- $name -}}
{{- end -}}

{{- define "weir.selector" -}}
app.kubernetes.io/name: weir
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{/* Takes the root context and a suffix for the name. The labels come last, so that the caller can add some. */}}
{{- define "weir.metadata" -}}
{{- $root := first . -}}
metadata:
  name: {{ include "weir.name" $root }}{{ last . }}
  namespace: {{ $root.Release.Namespace | quote }}
  labels:
    {{- include "weir.selector" $root | nindent 4 }}
    app.kubernetes.io/version: {{ $root.Chart.AppVersion | quote }}
    app.kubernetes.io/managed-by: {{ $root.Release.Service }}
{{- end -}}

{{- define "weir.nodeDomain" -}}
{{ include "weir.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{/* The DNS names of the nodes' certificate, in JSON. The wildcard covers nodes that are added later. */}}
{{- define "weir.dnsNames" -}}
{{- $name := include "weir.name" . -}}
{{- $service := printf "%s.%s" $name .Release.Namespace -}}
{{- $services := list $name $service (print $service ".svc") (print $service ".svc." .Values.clusterDomain) -}}
{{- $names := concat (list "localhost" (print "*." (include "weir.nodeDomain" .))) $services .Values.tls.extraNames -}}
{{- range include "weir.ipAddresses" . | fromJsonArray -}}
  {{- $names = without $names . -}}
{{- end -}}
{{- toJson $names -}}
{{- end -}}

{{/* Its IP addresses, in JSON. Clients do not compare an address with the DNS names. */}}
{{- define "weir.ipAddresses" -}}
{{- $addresses := list "127.0.0.1" -}}
{{- range .Values.tls.extraNames -}}
  {{- if regexMatch "^[0-9.]+$|:" . -}}
    {{- $addresses = append $addresses . -}}
  {{- end -}}
{{- end -}}
{{- toJson $addresses -}}
{{- end -}}

{{- define "weir.tlsSecret" -}}
{{ .Values.tls.existingSecret | default (print (include "weir.name" .) "-tls") }}
{{- end -}}

{{- define "weir.tokenSecret" -}}
{{ .Values.token.existingSecret | default (print (include "weir.name" .) "-token") }}
{{- end -}}
