# Nodes must find each other before any of them is ready.
apiVersion: v1
kind: Service
{{ include "weir.metadata" (list . "-nodes") }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "weir.selector" . | nindent 4 }}
  ports:
    - {name: nodes, port: 7070, targetPort: nodes}
---
apiVersion: v1
kind: Service
{{ include "weir.metadata" (list . "") }}
    app.kubernetes.io/component: api
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "weir.selector" . | nindent 4 }}
  ports:
    - {name: https, port: 7071, targetPort: https}
    {{- if .Values.postgres.enabled }}
    - {name: postgres, port: 5432, targetPort: postgres}
    {{- end }}
