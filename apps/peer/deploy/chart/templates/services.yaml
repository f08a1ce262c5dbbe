{{- range $group, $_ := .Values.groups }}
{{- $context := dict "root" $ "group" $group }}
{{- $name := include "yarrow.groupName" $context }}
{{- $spaces := include "yarrow.routedSpaces" $context | fromJsonArray }}
---
# Clients reach the ready pods here.
apiVersion: v1
kind: Service
{{ include "yarrow.metadata" (dict "root" $ "group" $group "name" $name "annotations" $.Values.service.annotations) }}
spec:
  selector: {{- include "yarrow.selector" $context | nindent 4 }}
  ports:
    - { name: http, port: 4321, targetPort: http }
---
# Gives each pod its DNS name. Pods must find each other before they can become ready.
apiVersion: v1
kind: Service
{{ include "yarrow.metadata" (dict "root" $ "group" $group "name" (print $name "-peers")) }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "yarrow.selector" $context | nindent 4 }}
  ports:
    - { name: tcp-links, port: 4321, targetPort: http }

{{- range $spaces }}
---
# The space's DNS name inside Kubernetes, which follows it to another group.
apiVersion: v1
kind: Service
{{ include "yarrow.metadata" (dict "root" $ "group" $group "name" (print (include "yarrow.name" $) "-space-" .)) }}
spec:
  type: ExternalName
  externalName: {{ $name }}.{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}
{{- end }}

{{- $sites := (include "yarrow.groupValues" $context | fromJson).sites }}
{{- if $sites.enabled }}
{{- $annotations := $sites.annotations }}
{{- $hosts := list }}
{{- range $spaces }}{{ $hosts = append $hosts (print . "." $sites.domain) }}{{ end }}
{{- if or (not $.Values.spaces) (and $.Values.keepUnlisted (eq $group "main")) }}{{ $hosts = append $hosts $sites.domain }}{{ end }}
{{- if and $sites.domain $hosts }}
{{- $_ := set $annotations "external-dns.alpha.kubernetes.io/hostname" (join "," $hosts) }}
{{- end }}
---
# Peers outside Kubernetes use their own TLS, which no HTTP router can terminate.
apiVersion: v1
kind: Service
{{ include "yarrow.metadata" (dict "root" $ "group" $group "name" (print $name "-sites") "annotations" $annotations) }}
spec:
  type: {{ $sites.type }}
  {{- if ne $sites.type "ClusterIP" }}
  # Keeps the caller's address. With a node's address, every caller would count as a trusted proxy.
  externalTrafficPolicy: Local
  {{- end }}
  {{- with $sites.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  selector: {{- include "yarrow.selector" $context | nindent 4 }}
  ports:
    - { name: tcp-links, port: {{ $sites.port }}, targetPort: http }
{{- end }}
{{- end }}
