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
  rules:
    - backendRefs:
        - { name: {{ $service }}, port: 4321 }
      matches:
        {{- range ternary "/" (include "yarrow.spacePaths" $space) (empty $space) | splitList " " }}
        - path: { type: PathPrefix, value: {{ . }} }
        {{- end }}
        {{- if $space }}
        - path: { type: PathPrefix, value: / }
          queryParams: [{ name: space, value: {{ quote $space }} }]
        {{- end }}
{{- end }}
{{- end }}
