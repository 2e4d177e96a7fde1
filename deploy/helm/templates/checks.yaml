{{- /* Rejects the mistakes that values.schema.json cannot express. */}}
{{- $names := list }}
{{- range .Values.regions }}
  {{- $set := printf "%s-%s" $.Release.Name .name }}
  {{- if has .name $names }}
    {{- fail (printf "regions: %s is listed twice" .name) }}
  {{- end }}
  {{- $names = append $names .name }}
  {{- /* Kubernetes appends 11 characters to the name in a label of at most 63. */}}
  {{- if not (regexMatch "^[a-z][a-z0-9-]{0,51}$" $set) }}
    {{- fail (printf "%s must start with a letter, and have at most 52 characters and no dots" $set)
    }}
  {{- end }}
  {{- if gt (int (dig "voters" 1 .)) (int (dig "replicas" 1 .)) }}
    {{- fail (printf "regions: %s has more voters than replicas" .name) }}
  {{- end }}
{{- end }}
{{- if not (int (dig "voters" 1 (first .Values.regions))) }}
  {{- fail "regions: the first region founds the cluster, so it needs a voter" }}
{{- end }}

{{- if (include "watchfire.state" . | fromJson).live }}
  {{- $name := include "watchfire.caSecret" . }}
  {{- $ca := (lookup "v1" "Secret" .Release.Namespace $name).data | default dict }}
  {{- if not (and (get $ca "ca.pem") (get $ca "ca.key") (get $ca "cluster")) }}
    {{- $init := printf "watchfire ca init %s" .Values.cluster }}
    {{- $create := printf "kubectl -n %s create secret generic %s" .Release.Namespace $name }}
    {{- fail (printf "no CA in the Secret %s; run `%s && %s --from-file ca`" $name $init $create) }}
  {{- end }}
  {{- $cluster := $ca.cluster | b64dec | trim }}
  {{- if ne $cluster .Values.cluster }}
    {{- fail (printf "the CA in %s is for another cluster; set cluster=%s" $name $cluster) }}
  {{- end }}
{{- end }}
