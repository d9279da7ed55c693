{{/* The nodes' configuration file. Only the first three nodes are seeds, so that scaling beyond them restarts no node. */}}
{{- define "weir.config" -}}
{{- range list "name" "listen" "http" "postgres" "data" "join" "token_file" "tls" "drain_timeout" -}}
  {{- if hasKey (default dict $.Values.config) . -}}
    {{- fail (printf "remove config.%s, because the chart derives this setting from its other values" .) -}}
  {{- end -}}
{{- end -}}
{{- $seeds := list -}}
{{- range until (int (min 3 .Values.replicas)) -}}
  {{- $seeds = append $seeds (printf "%s-%d.%s:7070" (include "weir.name" $) . (include "weir.nodeDomain" $)) -}}
{{- end -}}
http = "0.0.0.0:7071"
{{- if .Values.postgres.enabled }}
postgres = "0.0.0.0:5432"
{{- end }}
join = {{ toJson $seeds }}
token_file = "/etc/weir/token/token"
drain_timeout = "{{ int .Values.drainSeconds }}s"
{{- include "weir.settings" .Values.config }}

[tls]
certificate = "/etc/weir/tls/tls.crt"
key = "/etc/weir/tls/tls.key"
ca = "/etc/weir/tls/ca.crt"
{{- range $table, $settings := .Values.config }}
{{- if kindIs "map" $settings }}

[{{ $table }}]
{{- include "weir.settings" $settings }}
{{- end }}
{{- end }}
{{- end -}}

{{/* Writes the values as JSON, because toToml turns the integers of a values file into floating-point numbers. */}}
{{- define "weir.settings" -}}
{{- range $key, $value := . }}
{{- if not (has (kindOf $value) (list "map" "invalid")) }}
{{ $key }} = {{ toRawJson $value }}
{{- end }}
{{- end }}
{{- end -}}
