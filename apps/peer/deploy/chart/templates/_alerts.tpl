{{/*
The rules of files/alerts.yaml, restricted to the pods that this release should have. A PrometheusRule applies to every
series of its Prometheus, so they would otherwise also fire for other releases, and for pods removed by a scale-down.
Series without the labels namespace and pod still match, so that a hand-written scrape job cannot silence the rules.
*/}}
{{- define "yarrow.alertRules" -}}
{{- $namespace := .Release.Namespace -}}
{{- $pods := list -}}
{{- range $group, $_ := .Values.groups -}}
  {{- $pods = concat $pods (include "yarrow.podNames" (dict "root" $ "group" $group) | fromJsonArray) -}}
{{- end -}}
{{- $scope := printf `{namespace=~"%s|", pod=~"%s|"` $namespace (join "|" $pods) -}}
{{- $file := .Files.Get "files/alerts.yaml" | fromYaml -}}
{{- range $file.groups -}}
  {{- range $rule := .rules -}}
    {{- $expr := regexReplaceAll `\b(up|(?:yarrow|process)_\w+)\b` $rule.expr (print "${1}" $scope "}") -}}
    {{- $expr = replace (print $scope "}{") (print $scope ", ") $expr -}}
    {{- if eq $rule.alert "YarrowGone" -}}
      {{- $expr = printf "%s or on (namespace, pod) (%s)" (include "yarrow.absentPods" (dict "namespace" $namespace "pods" $pods)) $expr -}}
    {{- end -}}
    {{- $_ := set $rule "expr" $expr -}}
  {{- end -}}
{{- end -}}
{{- toYaml $file -}}
{{- end }}

{{/*
A query for the pods that are not scraped, including those that have never been scheduled. It is empty unless Prometheus
has scraped some pod of the release with these labels. Takes namespace and pods.
*/}}
{{- define "yarrow.absentPods" -}}
{{- $target := printf `job=~".*yarrow.*", namespace="%s"` .namespace -}}
{{- $absent := list -}}
{{- range .pods }}{{ $absent = append $absent (printf `absent(up{%s, pod="%s"})` $target .) }}{{ end -}}
label_join({{ join " or " $absent }}, "instance", "/", "namespace", "pod") and on () count(max_over_time(up{ {{- $target }}, pod=~"{{ join "|" .pods }}"}[7d]))
{{- end }}
