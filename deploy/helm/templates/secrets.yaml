{{- /*
Secrets are generated only if the API server confirms that they do not exist. Otherwise each run of
`helm template` would replace the vault key, and make the volumes unreadable.
*/}}
{{- $state := include "watchfire.state" . | fromJson }}
{{- $vault := include "watchfire.vaultSecret" . }}
{{- $api := include "watchfire.apiSecret" . }}
{{- if $state.live }}

{{- if not (or .Values.vault.existingSecret (lookup "v1" "Secret" .Release.Namespace $vault)) }}
{{- if $state.claims }}
{{- fail (printf "the Secret %s with the key of the existing volumes is missing; restore it" $vault)
}}
{{- end }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $vault }}
  labels: {{- include "watchfire.labels" (list . "node") | nindent 4 }}
  annotations: {{- include "watchfire.createOnce" . | nindent 4 }}
    helm.sh/hook-weight: "-2"
data:
  keys: {{ print (randBytes 32) "\n" | b64enc }}
{{- end }}

{{- if not (or .Values.api.existingSecret (lookup "v1" "Secret" .Release.Namespace $api)) }}
{{- $service := printf "%s.%s" .Release.Name .Release.Namespace }}
{{- $full := printf "%s.%s" .Release.Name (include "watchfire.domain" .) }}
{{- $names := list .Release.Name $service (print $service ".svc") $full "localhost" }}
{{- $names = concat $names .Values.api.hostnames }}
{{- /* Apple's systems reject server certificates that are valid for longer. */}}
{{- $days := 825 }}
{{- $ca := genCA (print .Release.Name " API CA") $days }}
{{- $certificate := genSignedCert .Release.Name (list "127.0.0.1") $names $days $ca }}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ $api }}
  labels: {{- include "watchfire.labels" (list . "node") | nindent 4 }}
  annotations: {{- include "watchfire.createOnce" . | nindent 4 }}
    helm.sh/hook-weight: "-2"
data:
  ca.crt: {{ b64enc $ca.Cert }}
  tls.crt: {{ b64enc $certificate.Cert }}
  tls.key: {{ b64enc $certificate.Key }}
{{- end }}

{{- end }}
