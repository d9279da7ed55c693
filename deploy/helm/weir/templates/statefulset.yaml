{{- $name := include "weir.name" . -}}
apiVersion: apps/v1
kind: StatefulSet
{{ include "weir.metadata" (list . "") }}
spec:
  replicas: {{ int .Values.replicas }}
  serviceName: {{ $name }}-nodes
  # No node is ready until all seed nodes have started. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  minReadySeconds: 10
  selector:
    matchLabels:
      {{- include "weir.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{ merge (include "weir.selector" . | fromYaml) .Values.podLabels | toJson }}
      annotations: {{ merge (dict "checksum/config" (include "weir.config" . | sha256sum)) .Values.podAnnotations | toJson }}
    spec:
      serviceAccountName: {{ $name }}
      # Jobs run users' code, which must not get access to the Kubernetes API.
      automountServiceAccountToken: false
      # The variables of a Service, such as WEIR_PORT, would look like settings.
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ add .Values.drainSeconds 10 }}
      securityContext: {{ toJson .Values.podSecurityContext }}
      {{- range $key, $value := pick .Values "affinity" "nodeSelector" "tolerations" "topologySpreadConstraints" "priorityClassName" }}
      {{- if $value }}
      {{ $key }}: {{ toJson $value }}
      {{- end }}
      {{- end }}
      {{- if not .Values.affinity }}
      {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "weir.selector" . | fromYaml)) }}
      affinity:
        podAntiAffinity:
          {{ .Values.antiAffinity }}DuringSchedulingIgnoredDuringExecution:
            - {{ ternary $term (dict "weight" 100 "podAffinityTerm" $term) (eq .Values.antiAffinity "required") | toJson }}
      {{- end }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - {{ ternary (dict "name" .) . (kindIs "string" .) | toJson }}
        {{- end }}
      {{- end }}
      containers:
        - name: weir
          {{- $tag := .Values.image.tag | default .Chart.AppVersion }}
          image: {{ print .Values.image.repository (ternary "@" ":" (hasPrefix "sha256:" $tag)) $tag | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [node]
          env:
            - {name: WEIR_NODE_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: WEIR_NODE_LISTEN, value: "$(WEIR_NODE_NAME).{{ include "weir.nodeDomain" . }}:7070"}
            - {name: WEIR_NODE_CONFIG, value: /etc/weir/config/weir.toml}
            # The root of the volume belongs to root, so the node could not make it private.
            - {name: WEIR_NODE_DATA, value: /var/lib/weir/node}
            {{- if and .Values.zoneLabel (not (hasKey (default dict .Values.config) "zone")) }}
            - {name: WEIR_NODE_ZONE, valueFrom: {fieldRef: {fieldPath: "metadata.labels['{{ .Values.zoneLabel }}']"}}}
            {{- end }}
            {{- if .Values.backupKey.existingSecret }}
            - {name: WEIR_NODE_CHECKPOINT_KEY_FILE, value: /etc/weir/backup-key/key}
            {{- end }}
            # These two are for commands that run in the pod.
            - {name: WEIR_NODE, value: "localhost:7071"}
            - {name: WEIR_CA, value: /etc/weir/tls/ca.crt}
            {{- range .Values.env }}
            - {{ toJson . }}
            {{- end }}
          {{- with .Values.envFrom }}
          envFrom: {{ toJson . }}
          {{- end }}
          ports:
            - {name: nodes, containerPort: 7070}
            - {name: https, containerPort: 7071}
            {{- if .Values.postgres.enabled }}
            - {name: postgres, containerPort: 5432}
            {{- end }}
          # Only readiness requires a leader. A node without one must stay alive, because its tasks continue.
          startupProbe:
            httpGet: {scheme: HTTPS, port: https, path: /livez}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: {scheme: HTTPS, port: https, path: /livez}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {scheme: HTTPS, port: https, path: /healthz}
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 2
          resources: {{ toJson .Values.resources }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: data, mountPath: /var/lib/weir}
            - {name: tmp, mountPath: /tmp}
            - {name: config, mountPath: /etc/weir/config, readOnly: true}
            - {name: tls, mountPath: /etc/weir/tls, readOnly: true}
            - {name: token, mountPath: /etc/weir/token, readOnly: true}
            {{- if .Values.backupKey.existingSecret }}
            - {name: backup-key, mountPath: /etc/weir/backup-key, readOnly: true}
            {{- end }}
            {{- range .Values.volumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: config, configMap: {name: {{ $name }}}}
        - {name: tls, secret: {secretName: {{ include "weir.tlsSecret" . | quote }}, defaultMode: 0440}}
        - {name: token, secret: {secretName: {{ include "weir.tokenSecret" . | quote }}, defaultMode: 0440}}
        {{- with .Values.backupKey.existingSecret }}
        - {name: backup-key, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
        {{- end }}
        {{- range .Values.volumes }}
        - {{ toJson . }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ ternary "" . (eq . "-") | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size | quote }}
