{{- if .Values.serviceMonitor.enabled -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}
  {{- $labels := include "watchfire.labels" (list . "node") | fromYaml }}
  labels: {{- merge $labels .Values.serviceMonitor.labels | toYaml | nindent 4 }}
spec:
  # The alerts and dashboards expect the job name watchfire.
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {{- include "watchfire.selector" (list . "node") | nindent 6 }}
  endpoints:
    - port: https
      scheme: https
      path: /metrics
      interval: {{ .Values.serviceMonitor.interval }}
      authorization:
        credentials: {name: {{ include "watchfire.keySecret" . | quote }}, key: key}
      tlsConfig:
        {{- with .Values.serviceMonitor.tlsConfig }}
        {{- toYaml . | nindent 8 }}
        {{- else }}
        serverName: {{ .Release.Name }}.{{ .Release.Namespace }}.svc
        ca:
          secret: {name: {{ include "watchfire.apiSecret" . | quote }}, key: ca.crt}
        {{- end }}
{{- end }}
