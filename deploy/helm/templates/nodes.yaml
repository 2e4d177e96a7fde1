{{- range $region := .Values.regions }}
{{- $name := printf "%s-%s" $.Release.Name $region.name }}
{{- $replicas := int (dig "replicas" 1 $region) }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-config
  labels: {{- include "watchfire.labels" (list $ "node") | nindent 4 }}
data:
  {{- range until $replicas }}
  {{ $name }}-{{ . }}.toml: |
    {{- include "watchfire.nodeConfig" (list $ $region .) | nindent 4 }}

    [api]
    listen = "0.0.0.0:{{ $.Values.ports.api }}"
    certificate = "/run/watchfire/api/tls.crt"
    key = "/run/watchfire/api/tls.key"
    {{- with $.Values.extraConfig }}
    {{- . | nindent 4 }}
    {{- end }}
  {{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "watchfire.labels" (list $ "node") | nindent 4 }}
spec:
  replicas: {{ $replicas }}
  serviceName: {{ $.Release.Name }}-nodes
  # A pod is ready only with a quorum, so it must not wait for the previous one.
  podManagementPolicy: Parallel
  updateStrategy: {type: {{ $.Values.updateStrategy }}}
  selector:
    matchLabels: {{- include "watchfire.selector" (list $ "node") | nindent 6 }}
      watchfire/region: {{ $region.name | quote }}
  template:
    metadata:
      labels: {{- include "watchfire.selector" (list $ "node") | nindent 8 }}
        watchfire/region: {{ $region.name | quote }}
      annotations:
        {{- $config := include "watchfire.nodeConfig" (list $ $region 0) }}
        checksum/config: {{ print $config $.Values.extraConfig | sha256sum | quote }}
        {{- with $.Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "watchfire.pod" $ | nindent 6 }}
      # A drain waits for 20 seconds at most, and the shutdown follows.
      terminationGracePeriodSeconds: 60
      nodeSelector: {{ toJson ($region.nodeSelector | default dict) }}
      tolerations: {{ toJson ($region.tolerations | default list) }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "watchfire.selector" (list $ "node") | nindent 20 }}
      initContainers:
        {{- include "watchfire.issueNode" (list $ $region "$(POD_NAME)") | nindent 8 }}
      containers:
        - name: node
          {{- include "watchfire.container" $ | nindent 10 }}
          args: [node, --drain, --config, /etc/watchfire/$(POD_NAME).toml]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            {{- with $.Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: peer, containerPort: {{ $.Values.ports.peer }}}
            - {name: https, containerPort: {{ $.Values.ports.api }}}
          startupProbe:
            httpGet: {path: /livez, port: https, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 360
          livenessProbe:
            httpGet: {path: /livez, port: https, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: https, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 3
          resources: {{ toJson $.Values.resources }}
          volumeMounts:
            {{- include "watchfire.nodeMounts" $ | nindent 12 }}
            - {name: api, mountPath: /run/watchfire/api, readOnly: true}
            {{- with $.Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        {{- include "watchfire.nodeVolumes" $ | nindent 8 }}
        - name: config
          configMap: {name: {{ $name }}-config}
        - name: api
          secret: {secretName: {{ include "watchfire.apiSecret" $ | quote }}, defaultMode: 0440}
        {{- with $.Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data}
      spec: {{- include "watchfire.claim" $ | nindent 8 }}
{{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "watchfire.labels" (list . "node") | nindent 4 }}
spec:
  # One budget for all regions, because they share one quorum.
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "watchfire.selector" (list . "node") | nindent 6 }}
