{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
{{ include "weir.metadata" (list . "") }}
    {{- with .Values.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "weir.selector" . | nindent 6 }}
      app.kubernetes.io/component: api
  endpoints:
    - port: https
      scheme: https
      path: /metrics
      interval: {{ .Values.serviceMonitor.interval | quote }}
      authorization:
        credentials:
          name: {{ required "serviceMonitor.tokenSecret must name a Secret with a reader's token" .Values.serviceMonitor.tokenSecret | quote }}
          key: token
      tlsConfig:
        serverName: {{ include "weir.name" . }}.{{ .Release.Namespace }}.svc
        ca:
          secret:
            name: {{ include "weir.tlsSecret" . | quote }}
            key: ca.crt
      # Every node reports the whole cluster. The alert rules merge series that differ only in the label `instance`.
      relabelings:
        - {action: labeldrop, regex: pod}
{{- end }}
