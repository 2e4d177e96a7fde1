{{- /*
Founds the cluster on the first pod's volume before any pod exists. The pods themselves never pass
--found, so neither a restart nor a lost volume can found a second cluster.
*/}}
{{- $state := include "watchfire.state" . | fromJson }}
{{- $name := print .Release.Name "-found" }}
{{- $region := first .Values.regions }}
{{- $pod := printf "%s-%s-0" .Release.Name $region.name }}
{{- $claim := print "data-" $pod }}
{{- $isNew := and $state.live (empty $state.claims) }}
{{- /* A failed attempt, such as with a wrong image, leaves the job and one volume behind. */}}
{{- $job := lookup "batch/v1" "Job" .Release.Namespace $name }}
{{- $isRetry := and $job (not (dig "status" "succeeded" 0 $job)) (le (len $state.claims) 1) }}
{{- $isForced := and (eq .Values.found "always") .Release.IsInstall }}
{{- if or $isForced (and (eq .Values.found "auto") (or $isNew $isRetry)) }}
{{- if not (has $claim $state.claims) }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  # The StatefulSet uses an existing claim of this name.
  name: {{ $claim }}
  labels: {{- include "watchfire.selector" (list . "node") | nindent 4 }}
    watchfire/region: {{ $region.name | quote }}
  annotations: {{- include "watchfire.createOnce" . | nindent 4 }}
    # Last before the job, because a claim without a job counts as an existing cluster.
    helm.sh/hook-weight: "-1"
spec: {{- include "watchfire.claim" . | nindent 2 }}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "watchfire.labels" (list . "found") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "-2"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
data:
  node.toml: | {{- include "watchfire.nodeConfig" (list . $region 0) | nindent 4 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  labels: {{- include "watchfire.labels" (list . "found") | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  template:
    metadata:
      labels: {{- include "watchfire.selector" (list . "found") | nindent 8 }}
    spec:
      {{- include "watchfire.pod" . | nindent 6 }}
      restartPolicy: Never
      # The volume is provisioned where this pod runs.
      nodeSelector: {{ toJson ($region.nodeSelector | default dict) }}
      tolerations: {{ toJson ($region.tolerations | default list) }}
      initContainers: {{- include "watchfire.issueNode" (list . $region $pod) | nindent 8 }}
      containers:
        - name: found
          {{- include "watchfire.container" . | nindent 10 }}
          args: [node, --config, /etc/watchfire/node.toml, --api, "off", --found, --end-when-ready]
          resources: {{ toJson .Values.resources }}
          volumeMounts: {{- include "watchfire.nodeMounts" . | nindent 12 }}
      volumes:
        {{- include "watchfire.nodeVolumes" . | nindent 8 }}
        - name: config
          configMap: {name: {{ $name }}}
        - name: data
          persistentVolumeClaim: {claimName: {{ $claim }}}
{{- end }}
