{{/* What the peers of a group are told. Templates take (dict "root" $ "group" NAME); data is returned as JSON. */}}

{{/* The release's values with the group's overrides. */}}
{{- define "yarrow.groupValues" -}}
{{- $shared := pick .root.Values "replicas" "resources" "persistence" "nodeSelector" "tolerations" "affinity" "topologySpreadConstraints" "sites" -}}
{{- mergeOverwrite (deepCopy $shared) (deepCopy (get .root.Values.groups .group)) | toJson -}}
{{- end }}

{{- define "yarrow.podNames" -}}
{{- $names := list -}}
{{- range until (include "yarrow.groupValues" . | fromJson | dig "replicas" 0 | int) -}}
  {{- $names = append $names (printf "%s-%d" (include "yarrow.groupName" $) .) -}}
{{- end -}}
{{- toJson $names -}}
{{- end }}

{{/*
The address of every pod of the group. The headless Service's name would not do: it omits a pod that has no IP address
yet, so two empty pods could not tell that the pod with the data is missing.
*/}}
{{- define "yarrow.podUrls" -}}
{{- $urls := list -}}
{{- range include "yarrow.podNames" . | fromJsonArray -}}
  {{- $urls = append $urls (printf "ws://%s.%s:4321" . (include "yarrow.peersDomain" $)) -}}
{{- end -}}
{{- toJson $urls -}}
{{- end }}

{{/* The names of the spaces whose route and DNS name lead to the group. */}}
{{- define "yarrow.routedSpaces" -}}
{{- $names := list -}}
{{- range $name, $space := .root.Values.spaces -}}
  {{- if eq ($space.group | default "main") $.group }}{{ $names = append $names $name }}{{ end -}}
{{- end -}}
{{- toJson $names -}}
{{- end }}

{{/* The group's `spaces` setting. While several groups host a space, each pod links with the pods of all of them. */}}
{{- define "yarrow.spaces" -}}
{{- $urls := dict -}}
{{- range keys .root.Values.groups -}}
  {{- $_ := set $urls . (include "yarrow.podUrls" (dict "root" $.root "group" .) | fromJsonArray) -}}
{{- end -}}
{{- $spaces := dict -}}
{{- range $name, $space := .root.Values.spaces -}}
  {{- $hosts := append ($space.alsoIn | default list) ($space.group | default "main") | sortAlpha -}}
  {{- $peers := $space.peer | default list -}}
  {{- range $hosts }}{{ $peers = concat $peers (get $urls .) }}{{ end -}}
  {{- $_ := set $spaces $name (ternary (set (pick $space "role" "closed") "peer" $peers) "away" (has $.group $hosts)) -}}
{{- end -}}
{{- toJson $spaces -}}
{{- end }}

{{/*
All settings except `spaces`, by configuration file key. They become environment variables, so that a change replaces
the pods one by one, and a pod that restarts during an upgrade keeps the settings that match its image.
*/}}
{{- define "yarrow.settings" -}}
{{- $values := .root.Values -}}
{{- $settings := dict
  "data" "/data/peer"
  "listen" "[::]:4321"
  "admin" "127.0.0.1:4322"
  "metrics" "[::]:9464"
  "cluster" ($values.cluster | default .root.Release.Name)
  "advertise" (printf "ws://$(POD_NAME).%s:4321" (include "yarrow.peersDomain" .))
  "key" "/etc/yarrow/key/identity.key"
  "auth" "/etc/yarrow/auth/auth.yaml"
  "catch-up" true
-}}
{{- /* A data folder remembers a protection that is left out, so a value that was removed is stated as its default. */ -}}
{{- $defaults := dict
  "history" "1d"
  "keep-deleted" false
  "authors" false
  "role" "writer"
  "copies" 0
  "when-missing" "wait"
  "copies-timeout" "10s"
  "hocuspocus" true
  "validate" "none"
  "load-url" "none"
  "store-url" "none"
  "archive" "none"
  "backup-dir" "none"
-}}
{{- if hasKey $values.settings "backup-dir" }}{{ $_ := merge $defaults (dict "backup-every" "1h" "backup-keep" 48) }}{{ end -}}
{{- range $key, $value := $defaults -}}
  {{- $variable := printf "\"YARROW_%s\"" ($key | upper | replace "-" "_") -}}
  {{- if not (contains $variable (toJson $values.extraEnv)) }}{{ $_ := set $settings $key $value }}{{ end -}}
{{- end -}}
{{- /* The chart lists every pod. Discovery would only add the pods that were removed, and report them as unreachable. */ -}}
{{- $hasOtherPeers := or $values.owner $values.settings.peer -}}
{{- range $values.spaces }}{{ $hasOtherPeers = or $hasOtherPeers .peer }}{{ end -}}
{{- if not $hasOtherPeers }}{{ $_ := set $settings "discovery" false }}{{ end -}}
{{- if $values.spaces }}{{ $_ := set $settings "config" "/etc/yarrow/spaces/yarrow.yaml" }}{{ end -}}
{{- $keepsUnlisted := and $values.spaces $values.keepUnlisted (eq .group "main") -}}
{{- if $keepsUnlisted }}{{ $_ := set $settings "keep-unlisted" true }}{{ end -}}
{{- if or (not $values.spaces) $keepsUnlisted -}}
  {{- $_ := set $settings "peer" (concat (include "yarrow.podUrls" . | fromJsonArray) ($values.settings.peer | default list)) -}}
{{- end -}}
{{- if $values.validate }}{{ $_ := set $settings "validate" "/etc/yarrow/validate/rules.mjs" }}{{ end -}}
{{- with $values.owner }}{{ $_ := set $settings "owner" . }}{{ end -}}
{{- with $values.archive.url -}}
  {{- $_ := set $settings "archive" . -}}
  {{- $_ := set $settings "restore-if-empty" $values.archive.restoreIfEmpty -}}
{{- end -}}
{{- range $key, $value := omit $values.settings "peer" }}{{ $_ := set $settings $key $value }}{{ end -}}
{{- if hasKey $settings "authorize-url" }}{{ $_ := unset $settings "auth" }}{{ end -}}
{{- toJson $settings -}}
{{- end }}

{{- define "yarrow.env" -}}
- name: POD_NAME
  valueFrom:
    fieldRef:
      fieldPath: metadata.name
{{- range $key, $value := include "yarrow.settings" . | fromJson }}
- name: YARROW_{{ $key | upper | replace "-" "_" }}
  {{- if kindIs "slice" $value }}
  value: {{ join "," $value | quote }}
  {{- else if kindIs "string" $value }}
  value: {{ quote $value }}
  {{- else }}
  {{- /* Without toJson, a million would be written as 1e+06. */}}
  value: {{ toJson $value | quote }}
  {{- end }}
{{- end }}
{{- with .root.Values.extraEnv }}
{{ toYaml . }}
{{- end }}
{{- end }}
