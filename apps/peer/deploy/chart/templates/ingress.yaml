{{- if .Values.ingress.enabled }}
{{- $ingress := .Values.ingress -}}
apiVersion: networking.k8s.io/v1
kind: Ingress
{{ include "yarrow.metadata" (dict "root" . "name" (include "yarrow.name" .) "annotations" $ingress.annotations) }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- with $ingress.tlsSecret }}
  tls:
    - hosts: [{{ quote $ingress.host }}]
      secretName: {{ quote . }}
  {{- end }}
  rules:
    - host: {{ quote $ingress.host }}
      http:
        paths:
          {{- /* Traefik compares prefixes as text, so the prefix /shop-7 without a slash would also match /shop-70. */}}
          {{- $backends := include "yarrow.spaceBackends" . | fromJson }}
          {{- range $space, $service := $backends }}
          - { pathType: Exact, path: /{{ $space }}, backend: { service: { name: {{ $service }}, port: { name: http } } } }
          {{- range include "yarrow.spacePaths" $space | splitList " " }}
          - { pathType: Prefix, path: {{ . }}/, backend: { service: { name: {{ $service }}, port: { name: http } } } }
          {{- end }}
          {{- end }}
          {{- if $backends }}
          {{- /*
          Without a path, this matches every request. Traefik ranks rules by the length of their text, so a rule for the
          prefix / would win against the exact path of a space with a short name.
          */}}
          - pathType: ImplementationSpecific
          {{- else }}
          - pathType: Prefix
            path: /
          {{- end }}
            backend: { service: { name: {{ include "yarrow.defaultBackend" . }}, port: { name: http } } }
{{- end }}
