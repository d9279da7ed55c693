apiVersion: v1
kind: ConfigMap
{{ include "weir.metadata" (list . "") }}
data:
  weir.toml: |
    {{- include "weir.config" . | nindent 4 }}
