{{/* The labels that select a component's pods. Takes (list $ COMPONENT). */}}
{{- define "watchfire.selector" -}}
app.kubernetes.io/name: watchfire
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{/* Takes (list $ COMPONENT). */}}
{{- define "watchfire.labels" -}}
{{- $ := first . -}}
{{ include "watchfire.selector" . }}
app.kubernetes.io/version: {{ $.Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ $.Release.Service }}
helm.sh/chart: {{ $.Chart.Name }}-{{ $.Chart.Version }}
{{- end }}

{{- define "watchfire.caSecret" -}}
{{ .Values.ca.secret | default (print .Release.Name "-ca") }}
{{- end }}

{{- define "watchfire.apiSecret" -}}
{{ .Values.api.existingSecret | default (print .Release.Name "-api") }}
{{- end }}

{{- define "watchfire.vaultSecret" -}}
{{ .Values.vault.existingSecret | default (print .Release.Name "-vault") }}
{{- end }}

{{- define "watchfire.keySecret" -}}
{{ .Values.serviceMonitor.keySecret | default (print .Release.Name "-prometheus") }}
{{- end }}

{{- define "watchfire.domain" -}}
{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* A pod's peer address. Takes (list $ POD). */}}
{{- define "watchfire.address" -}}
{{- $ := first . -}}
{{ last . }}.{{ $.Release.Name }}-nodes.{{ include "watchfire.domain" $ }}:{{ $.Values.ports.peer }}
{{- end }}

{{/* The voters' addresses as a JSON array, which is also valid TOML. */}}
{{- define "watchfire.seeds" -}}
{{- $seeds := list }}
{{- range $region := .Values.regions }}
{{- range until (int (dig "voters" 1 $region)) }}
{{- $pod := printf "%s-%s-%d" $.Release.Name $region.name . }}
{{- $seeds = append $seeds (include "watchfire.address" (list $ $pod)) }}
{{- end }}
{{- end }}
{{- toJson $seeds }}
{{- end }}

{{/* A node's configuration without its API. Takes (list $ REGION ORDINAL). */}}
{{- define "watchfire.nodeConfig" -}}
{{- $ := first . }}
{{- $region := index . 1 }}
{{- $pod := printf "%s-%s-%d" $.Release.Name $region.name (last .) -}}
cluster = "{{ $.Values.cluster }}"
region = "{{ $region.name }}"
name = "{{ $pod }}"
listen = "0.0.0.0:{{ $.Values.ports.peer }}"
advertise = "{{ include "watchfire.address" (list $ $pod) }}"
# A subdirectory, because the volume's root belongs to root and may contain lost+found.
data = "/data/node"
seeds = {{ include "watchfire.seeds" $ }}
votes = {{ lt (last .) (int (dig "voters" 1 $region)) }}
profile = "{{ $.Values.profile }}"

[tls]
authorities = "/run/watchfire/trust/ca.pem"
certificate = "/run/watchfire/tls/{{ $pod }}.pem"
key = "/run/watchfire/tls/{{ $pod }}.key"
renew = "{{ $.Release.Name }}-ca.{{ include "watchfire.domain" $ }}:{{ $.Values.ports.renewal }}"

[vault]
key_file = "/run/watchfire/vault/keys"
seal = "{{ $.Values.vault.seal }}"
{{- end }}

{{/* Takes (list NODES OPERATOR). */}}
{{- define "watchfire.operatorConfig" -}}
nodes = {{ first . }}

[tls]
authorities = "/run/watchfire/trust/ca.pem"
certificate = "/run/watchfire/tls/{{ last . }}.pem"
key = "/run/watchfire/tls/{{ last . }}.key"
{{- end }}

{{/* With the settings of the containers, these meet the Pod Security level restricted. */}}
{{- define "watchfire.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . | quote }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "watchfire.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
command: [/bin/watchfire]
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{/*
An init container that issues a certificate. Takes (list $ CONTAINER ARGUMENTS).

`ca issue` writes next to the CA key, so the key is mounted into the output directory. The pod's
other containers see only the empty mount point.
*/}}
{{- define "watchfire.issue" -}}
{{- $ := first . -}}
- name: {{ index . 1 }}
  {{- include "watchfire.container" $ | nindent 2 }}
  args: {{ concat (list "ca" "issue") (last .) (list "--folder" "/run/watchfire/tls") | toJson }}
  env:
    - name: POD_NAME
      valueFrom: {fieldRef: {fieldPath: metadata.name}}
  resources: {{ toJson $.Values.ca.resources }}
  volumeMounts:
    - {name: tls, mountPath: /run/watchfire/tls}
    - {name: ca, mountPath: /run/watchfire/tls/ca.key, subPath: ca.key, readOnly: true}
    - {name: ca, mountPath: /run/watchfire/tls/cluster, subPath: cluster, readOnly: true}
{{- end }}

{{/* Issues a node's certificate. Takes (list $ REGION NODE). */}}
{{- define "watchfire.issueNode" -}}
{{- $ := first . }}
{{- $arguments := list (last .) "--region" (index . 1).name "--for" (printf "%vd" $.Values.ca.days) }}
{{- include "watchfire.issue" (list $ "certificate" $arguments) }}
{{- end }}

{{/*
Issues an operator certificate. Takes (list $ OPERATOR ROLE).

It cannot be renewed, so it must outlast the pod. Its key exists only in the pod's memory.
*/}}
{{- define "watchfire.issueOperator" -}}
{{- $arguments := list (index . 1) "--operator" "--role" (last .) "--for" "3650d" }}
{{- include "watchfire.issue" (list (first .) "operator-certificate" $arguments) }}
{{- end }}

{{- define "watchfire.volumes" -}}
- name: ca
  secret: {secretName: {{ include "watchfire.caSecret" . | quote }}, defaultMode: 0440}
- name: trust
  secret:
    secretName: {{ include "watchfire.caSecret" . | quote }}
    items: [{key: ca.pem, path: ca.pem}]
- name: tls
  emptyDir: {medium: Memory, sizeLimit: 1Mi}
- name: tmp
  emptyDir: {}
{{- end }}

{{- define "watchfire.mounts" -}}
- {name: trust, mountPath: /run/watchfire/trust, readOnly: true}
- {name: tls, mountPath: /run/watchfire/tls, readOnly: true}
- {name: tmp, mountPath: /tmp}
{{- end }}

{{- define "watchfire.nodeVolumes" -}}
{{ include "watchfire.volumes" . }}
- name: vault
  secret: {secretName: {{ include "watchfire.vaultSecret" . | quote }}, defaultMode: 0440}
{{- end }}

{{/* The vault is mounted as a directory, because Kubernetes never updates a subPath. */}}
{{- define "watchfire.nodeMounts" -}}
{{ include "watchfire.mounts" . }}
- {name: vault, mountPath: /run/watchfire/vault, readOnly: true}
- {name: config, mountPath: /etc/watchfire, readOnly: true}
- {name: data, mountPath: /data}
{{- end }}

{{- define "watchfire.claim" -}}
accessModes: [ReadWriteOnce]
resources: {requests: {storage: {{ .Values.storage.size }}}}
{{- with .Values.storage.className }}
storageClassName: {{ . | quote }}
{{- end }}
{{- end }}

{{/*
What the API server knows of this release, as JSON. `live` is false under `helm template`, where
every lookup is empty, and `claims` names the nodes' volumes.
*/}}
{{- define "watchfire.state" -}}
{{- $all := lookup "v1" "PersistentVolumeClaim" .Release.Namespace "" }}
{{- $claims := list }}
{{- range $all.items }}
{{- $instance := dig "metadata" "labels" "app.kubernetes.io/instance" "" . }}
{{- $prefix := printf "data-%s-" $.Release.Name }}
{{- if and (hasPrefix $prefix .metadata.name) (has $instance (list "" $.Release.Name)) }}
{{- $claims = append $claims .metadata.name }}
{{- end }}
{{- end }}
{{- toJson (dict "live" (not (empty $all)) "claims" $claims) }}
{{- end }}

{{/*
The annotations of a resource that is created once and never changed or deleted. Helm leaves hooks
alone after creating them. The policy only replaces the default, which deletes the existing one.
*/}}
{{- define "watchfire.createOnce" -}}
helm.sh/hook: pre-install,pre-upgrade
helm.sh/hook-delete-policy: hook-failed
{{- end }}
