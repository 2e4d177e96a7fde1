apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  labels: {{- include "watchfire.labels" (list . "node") | nindent 4 }}
spec:
  clusterIP: None
  # Nodes need each other's addresses to form the quorum that makes them ready.
  publishNotReadyAddresses: true
  selector: {{- include "watchfire.selector" (list . "node") | nindent 4 }}
  ports:
    - {name: peer, port: {{ .Values.ports.peer }}, targetPort: peer}
    - {name: https, port: {{ .Values.ports.api }}, targetPort: https}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "watchfire.labels" (list . "api") | nindent 4 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "watchfire.selector" (list . "node") | nindent 4 }}
  ports:
    - {name: https, port: {{ .Values.ports.api }}, targetPort: https}
    {{- with .Values.service.extraPorts }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
