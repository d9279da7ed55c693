{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "weir.metadata" (list . "") }}
spec:
  podSelector:
    matchLabels:
      {{- include "weir.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # Workers listen on ephemeral ports, so all ports are open between nodes.
    - from:
        - podSelector:
            matchLabels:
              {{- include "weir.selector" . | nindent 14 }}
    - ports:
        - port: https
        {{- if .Values.postgres.enabled }}
        - port: postgres
        {{- end }}
      {{- with .Values.networkPolicy.clients }}
      from: {{ toJson . }}
      {{- end }}
{{- end }}
