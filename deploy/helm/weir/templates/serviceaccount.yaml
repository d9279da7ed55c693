apiVersion: v1
kind: ServiceAccount
{{ include "weir.metadata" (list . "") }}
  annotations: {{ toJson .Values.serviceAccount.annotations }}
