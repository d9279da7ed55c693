{{- if not .Values.token.existingSecret }}
{{- $installed := lookup "v1" "Secret" .Release.Namespace (include "weir.tokenSecret" .) }}
apiVersion: v1
kind: Secret
{{ include "weir.metadata" (list . "-token") }}
data:
  token: {{ dig "data" "token" (randAlphaNum 32 | b64enc) $installed | quote }}
{{- end }}
