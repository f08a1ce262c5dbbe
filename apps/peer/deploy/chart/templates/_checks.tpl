{{/* The checks that values.schema.json cannot express, or not with a clear message. All problems are listed at once. */}}

{{- define "yarrow.check" -}}
{{- $problems := print (include "yarrow.valueProblems" .) (include "yarrow.settingProblems" .) (include "yarrow.groupProblems" .) (include "yarrow.spaceProblems" .) -}}
{{- $problems = $problems | default (include "yarrow.upgradeProblems" .) -}}
{{- if $problems }}{{ fail (print "\nInvalid values:" $problems) }}{{ end -}}
{{- end }}

{{- define "yarrow.valueProblems" -}}
{{- $values := .Values -}}
{{- $name := include "yarrow.name" . -}}
{{- if not (regexMatch "^[a-z]([-a-z0-9]*[a-z0-9])?$" $name) }}
- "{{ $name }}" is not a valid Service name. Set fullnameOverride to lowercase letters, digits and hyphens, starting with a letter.
{{- end }}
{{- if and $values.auth.existingSecret (or $values.auth.keys $values.auth.issuers) }}
- auth.existingSecret replaces auth.keys and auth.issuers. Set only one kind.
{{- end }}
{{- if and (not $values.archive.url) (or $values.archive.existingSecret (hasKey $values.settings "archive-keep")) }}
- archive.existingSecret and settings.archive-keep need archive.url.
{{- end }}
{{- if and $values.ingress.enabled (not $values.ingress.host) }}
- ingress.enabled needs ingress.host, the host name that clients connect to.
{{- end }}
{{- if and $values.httpRoute.enabled (not $values.httpRoute.parentRefs) }}
- httpRoute.enabled needs httpRoute.parentRefs, the Gateway to attach to.
{{- end }}
{{- if and $values.sites.enabled (not $values.owner) }}
- sites.enabled needs owner, because the pods reject all other peers without one. `yarrow key --file owner.key` creates the key and prints the value.
{{- end }}
{{- range list "authorize-url" "load-url" "store-url" "webhook" }}
{{- if and (hasKey $values.settings .) (not (contains "\"YARROW_WEBHOOK_SECRET\"" (toJson $values.extraEnv))) }}
- settings.{{ . }} needs the variable YARROW_WEBHOOK_SECRET in extraEnv.
{{- end }}
{{- end }}
{{- if and (hasKey $values.settings "authorize-url") (or $values.auth.keys $values.auth.issuers $values.auth.existingSecret) }}
- settings.authorize-url replaces the values under auth. Set only one kind.
{{- end }}
{{- if and $values.validate $values.settings.validate }}
- validate is the text of a module, and settings.validate the path of one that you mount yourself. Set only one.
{{- end }}
{{- if and $values.validate (not (contains "export" $values.validate)) }}
- validate must be the text of an ES module, and not a file name. Pass it with --set-file validate=rules.mjs.
{{- end }}
{{- if and $values.spaces $values.settings.peer (not $values.keepUnlisted) }}
- settings.peer has no effect on spaces. Use spaces.NAME.peer.
{{- end }}
{{- if and $values.keepUnlisted (not (hasKey $values.groups "main")) }}
- keepUnlisted needs the group main.
{{- end }}
{{- range $label := list "name" "instance" "component" }}
{{- if hasKey $values.podLabels (print "app.kubernetes.io/" $label) }}
- podLabels must not set app.kubernetes.io/{{ $label }}, because the chart selects pods by it.
{{- end }}
{{- end }}
{{- end }}

{{/* Settings with which a pod would exit at startup, or would have nowhere to write. */}}
{{- define "yarrow.settingProblems" -}}
{{- $settings := .Values.settings -}}
{{- range $key, $_ := $settings }}
{{- range $prefix, $needed := dict "backup-" "backup-dir" "webhook-" "webhook" }}
{{- if and (hasPrefix $prefix $key) (not (hasKey $settings $needed)) }}
- settings.{{ $key }} needs settings.{{ $needed }}.
{{- end }}
{{- end }}
{{- end }}
{{- $ranges := dict
  "archive-keep" (list "1d" "100y")
  "auth-grace" (list "0" "10000d")
  "backup-every" (list "1s" "10000d")
  "copies-timeout" (list "1ms" "10000d")
  "history" (list (ternary "0" "1m" (empty .Values.archive.url)) "100y")
  "webhook-debounce" (list "0" "1d")
}}
{{- range $key, $range := $ranges }}
{{- if hasKey $settings $key }}
{{- $text := get $settings $key | toString }}
{{- $ms := include "yarrow.milliseconds" $text | int64 }}
{{- if and (regexMatch "mo|y" $text) (ne (last $range) "100y") }}
- settings.{{ $key }} is {{ $text }}, but months and years have no fixed length. Write it in days.
{{- else if or (lt $ms (include "yarrow.milliseconds" (first $range) | int64)) (gt $ms (include "yarrow.milliseconds" (last $range) | int64)) }}
- settings.{{ $key }} is {{ $text }}, but must be between {{ join " and " $range }}{{ if and (eq $key "history") $.Values.archive.url }} with an archive{{ end }}. The unit m means minutes.
{{- end }}
{{- end }}
{{- end }}
{{- $folders := pick $settings "backup-dir" }}
{{- if hasPrefix "file://" .Values.archive.url }}{{ $_ := set $folders "archive" (trimPrefix "file://" .Values.archive.url) }}{{ end }}
{{- range $key, $folder := $folders }}
{{- $isWritable := false }}
{{- range append $.Values.extraVolumeMounts (dict "mountPath" "/data") }}
{{- if and (not .readOnly) (hasPrefix (print (clean .mountPath) "/") (print (clean $folder) "/")) }}{{ $isWritable = true }}{{ end }}
{{- end }}
{{- if not $isWritable }}
- {{ ternary "archive.url" "settings.backup-dir" (eq $key "archive") }}: {{ $folder }} is not on a writable volume. Mount one there with extraVolumes and extraVolumeMounts.
{{- end }}
{{- end }}
{{- end }}

{{/* Converts a duration that the schema has accepted, such as 1h30m. */}}
{{- define "yarrow.milliseconds" -}}
{{- $units := dict "ms" 1 "s" 1000 "m" 60000 "h" 3600000 "d" 86400000 "w" 604800000 "mo" 2678400000 "y" 31622400000 -}}
{{- $sum := 0.0 -}}
{{- range regexFindAll "[0-9.]+[a-z]+" . -1 -}}
  {{- $sum = addf $sum (mulf (regexFind "[0-9.]+" .) (get $units (regexFind "[a-z]+" .))) -}}
{{- end -}}
{{- int64 $sum -}}
{{- end }}

{{- define "yarrow.groupProblems" -}}
{{- $values := .Values -}}
{{- if and (gt (len $values.groups) 1) (not $values.spaces) }}
- Several groups need spaces, because each group stores only the spaces that are assigned to it.
{{- end }}
{{- range $group, $_ := $values.groups }}
{{- $context := dict "root" $ "group" $group }}
{{- $name := include "yarrow.groupName" $context }}
{{- $own := include "yarrow.groupValues" $context | fromJson }}
{{- if or (not (regexMatch "^[a-z][a-z0-9]*$" $group)) (has $group (list "peers" "sites" "space")) }}
- groups.{{ $group }}: a group name consists of lowercase letters and digits, starts with a letter, and is not peers, sites or space.
{{- end }}
{{- if gt (len $name) 52 }}
- The StatefulSet name "{{ $name }}" is longer than 52 characters. Use a shorter release name, fullnameOverride or group name.
{{- end }}
{{- $copies := int $values.settings.copies }}
{{- if and (ge $copies (int $own.replicas)) (not $values.owner) }}
- settings.copies is {{ $copies }}, but each pod of group {{ $group }} has only {{ sub (int $own.replicas) 1 }} other peers to wait for. Raise replicas or lower copies.
{{- end }}
{{- $hosted := 0 }}
{{- range $values.spaces }}
{{- if or (eq (.group | default "main") $group) (has $group (.alsoIn | default list)) }}{{ $hosted = add1 $hosted }}{{ end }}
{{- end }}
{{- if gt $hosted 256 }}
- Group {{ $group }} would host {{ $hosted }} spaces; the limit is 256. Add a group.
{{- end }}
{{- end }}
{{- end }}

{{- define "yarrow.spaceProblems" -}}
{{- $groups := keys .Values.groups | sortAlpha -}}
{{- $lengthMax := sub 63 (len (print (include "yarrow.name" .) "-space-")) -}}
{{- range $name, $space := .Values.spaces }}
{{- $group := $space.group | default "main" }}
{{- if not (regexMatch "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$" $name) }}
- spaces.{{ $name }}: a space name consists of lowercase letters, digits and hyphens, and starts and ends with a letter or digit.
{{- else if gt (len $name) $lengthMax }}
- spaces.{{ $name }}: the name is part of a Service name, so it can have at most {{ $lengthMax }} characters in this release.
{{- else if has $name (include "yarrow.reservedNames" $ | splitList " ") }}
- spaces.{{ $name }}: this name is reserved, because /{{ $name }} is a path of the HTTP API.
{{- end }}
{{- range append ($space.alsoIn | default list) $group }}
{{- if not (has . $groups) }}
- spaces.{{ $name }}: there is no group "{{ . }}". The groups are: {{ join ", " $groups }}.
{{- end }}
{{- end }}
{{- if has $group ($space.alsoIn | default list) }}
- spaces.{{ $name }}: alsoIn repeats the space's own group, {{ $group }}.
{{- end }}
{{- end }}
{{- end }}

{{/* Changes that the installed release cannot follow. Without `lookup`, as in `helm template`, this finds nothing. */}}
{{- define "yarrow.upgradeProblems" -}}
{{- range $group, $_ := .Values.groups }}
{{- $context := dict "root" $ "group" $group }}
{{- with lookup "apps/v1" "StatefulSet" $.Release.Namespace (include "yarrow.groupName" $context) }}
{{- $cluster := $.Values.cluster | default $.Release.Name }}
{{- range (first .spec.template.spec.containers).env }}
{{- if and (eq .name "YARROW_CLUSTER") (ne .value $cluster) }}
- The volumes of group {{ $group }} belong to the cluster "{{ .value }}", so cluster cannot become "{{ $cluster }}".
{{- end }}
{{- end }}
{{- $image := (first .spec.template.spec.containers).image }}
{{- if and (eq $.Values.image.repository "yarrow") (not (hasPrefix "yarrow:" $image)) }}
- Group {{ $group }} runs {{ $image }}, but these values do not set image.repository. Add it, and image.tag if you set one, to your values file.
{{- end }}
{{- $hadSpaces := contains "\"YARROW_CONFIG\"" (toJson .spec.template.spec.containers) }}
{{- if and $.Values.spaces (not $hadSpaces) (not $.Values.keepUnlisted) }}
- Group {{ $group }} has run without spaces. Set keepUnlisted: true, so that its pods keep replicating the documents that they hold.
{{- end }}
{{- $persistence := (include "yarrow.groupValues" $context | fromJson).persistence }}
{{- $installed := dig "metadata" "annotations" "yarrow/persistence" (toJson $persistence) . }}
{{- if ne $installed (toJson $persistence) }}
- Kubernetes cannot change a StatefulSet's volumes, which are {{ $installed }}. Resize the claims, run `kubectl delete statefulset {{ .metadata.name }} --cascade=orphan`, and upgrade again.
{{- end }}
{{- end }}
{{- end }}
{{- $routed := dict }}
{{- if .Values.spaces }}
{{- range (lookup "v1" "Service" .Release.Namespace "").items }}
{{- $_ := set $routed .metadata.name (dig "metadata" "labels" "app.kubernetes.io/component" "" .) }}
{{- end }}
{{- end }}
{{- range $name, $space := .Values.spaces }}
{{- $from := get $routed (print (include "yarrow.name" $) "-space-" $name) }}
{{- $to := $space.group | default "main" }}
{{- if and $from (not (has $from (append ($space.alsoIn | default list) $to))) }}
- spaces.{{ $name }}: its documents are in group {{ $from }}, so group {{ $to }} would start without them. Keep group: {{ $from }}, and add alsoIn: [{{ $to }}] first.
{{- end }}
{{- end }}
{{- end }}

{{/* This list never grows, because an existing space may have the name of a new route. */}}
{{- define "yarrow.reservedNames" -}}
alive authors backup bridge changes compact console console-url copy documents erase healthz history import links members metrics past quarantine query readyz rename revert role search status stop verify versions wait writers
{{- end }}
