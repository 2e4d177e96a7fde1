{{- /* Renews the nodes' certificates, and runs operator commands for `kubectl exec`. */}}
{{- $name := print .Release.Name "-ca" }}
{{- $seeds := include "watchfire.seeds" . }}
{{- $config := include "watchfire.operatorConfig" (list $seeds "kubernetes-admin") -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "watchfire.labels" (list . "ca") | nindent 4 }}
data:
  operator.toml: | {{- $config | nindent 4 }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {{- include "watchfire.labels" (list . "ca") | nindent 4 }}
spec:
  replicas: 1
  selector:
    matchLabels: {{- include "watchfire.selector" (list . "ca") | nindent 6 }}
  template:
    metadata:
      labels: {{- include "watchfire.selector" (list . "ca") | nindent 8 }}
      annotations:
        checksum/config: {{ sha256sum $config | quote }}
    spec:
      {{- include "watchfire.pod" . | nindent 6 }}
      {{- $region := first .Values.regions }}
      tolerations: {{ toJson ($region.tolerations | default list) }}
      initContainers:
        {{- include "watchfire.issueOperator" (list . "kubernetes-admin" "admin") | nindent 8 }}
      containers:
        - name: ca
          {{- include "watchfire.container" . | nindent 10 }}
          args:
            - ca
            - serve
            - --folder=/run/watchfire/ca
            - --listen=0.0.0.0:{{ .Values.ports.renewal }}
            - --certificate-lifetime={{ .Values.ca.days }}d
            - --cluster=watchfire-cluster/operator.toml
          # Commands find watchfire-cluster/operator.toml here without --cluster.
          workingDir: /etc/watchfire
          ports:
            - {name: renewal, containerPort: {{ .Values.ports.renewal }}}
          readinessProbe:
            tcpSocket: {port: renewal}
          resources: {{ toJson .Values.ca.resources }}
          volumeMounts:
            {{- include "watchfire.mounts" . | nindent 12 }}
            - {name: ca, mountPath: /run/watchfire/ca, readOnly: true}
            - {name: config, mountPath: /etc/watchfire, readOnly: true}
      volumes:
        {{- include "watchfire.volumes" . | nindent 8 }}
        - name: config
          configMap:
            name: {{ $name }}
            items: [{key: operator.toml, path: watchfire-cluster/operator.toml}]
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "watchfire.labels" (list . "ca") | nindent 4 }}
spec:
  selector: {{- include "watchfire.selector" (list . "ca") | nindent 4 }}
  ports:
    - {name: renewal, port: {{ .Values.ports.renewal }}, targetPort: renewal}
