{{- /* One HTTPRoute per space, because a route can have only 16 rules. The Gateway API compares whole path segments. */}}
{{- if .Values.httpRoute.enabled }}
{{- $route := .Values.httpRoute }}
{{- $name := include "yarrow.name" . }}
{{- range $space, $service := set (include "yarrow.spaceBackends" . | fromJson) "" (include "yarrow.defaultBackend" .) }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
{{ include "yarrow.metadata" (dict "root" $ "name" (ternary $name (print $name "-space-" $space) (empty $space)) "annotations" $route.annotations) }}
spec:
  parentRefs: {{- toYaml $route.parentRefs | nindent 4 }}
  {{- with $route.hostnames }}
  hostnames: {{ toJson . }}
  {{- end }}
  {{- $matches := list }}
  {{- range ternary "/" (include "yarrow.spacePaths" $space) (empty $space) | splitList " " }}
  {{- $matches = append $matches (dict "path" (dict "type" "PathPrefix" "value" .)) }}
  {{- end }}
  {{- if $space }}
  {{- $matches = append $matches (dict "path" (dict "type" "PathPrefix" "value" "/") "queryParams" (list (dict "name" "space" "value" $space))) }}
  {{- end }}
  rules:
    {{- /* Before version 1.2 of the Gateway API, a rule can have only 8 matches. */}}
    {{- range chunk 8 $matches }}
    - backendRefs:
        - { name: {{ $service }}, port: 4321 }
      matches: {{- toYaml . | nindent 8 }}
    {{- end }}
{{- end }}
{{- end }}
