{{/* Object names and labels. Templates for one group take (dict "root" $ "group" NAME). */}}

{{- define "yarrow.name" -}}
{{- .Values.fullnameOverride | default (ternary .Release.Name (print .Release.Name "-yarrow") (contains "yarrow" .Release.Name)) -}}
{{- end }}

{{/* The group's StatefulSet and client Service. Group main has no suffix, because most releases have no other. */}}
{{- define "yarrow.groupName" -}}
{{- include "yarrow.name" .root }}{{ if ne .group "main" }}-{{ .group }}{{ end -}}
{{- end }}

{{/* The group that receives every request that is not routed to another one. */}}
{{- define "yarrow.defaultGroup" -}}
{{- ternary "main" (keys .Values.groups | sortAlpha | first) (hasKey .Values.groups "main") -}}
{{- end }}

{{/* The full DNS name of the group's headless Service. */}}
{{- define "yarrow.peersDomain" -}}
{{- include "yarrow.groupName" . }}-peers.{{ .root.Release.Namespace }}.svc.{{ .root.Values.clusterDomain -}}
{{- end }}

{{/* Returns "true" if the values configure no client authentication, and otherwise nothing. */}}
{{- define "yarrow.generatesAppKey" -}}
{{- if not (or .Values.auth.keys .Values.auth.issuers .Values.auth.existingSecret (hasKey .Values.settings "authorize-url")) }}true{{ end -}}
{{- end }}

{{- define "yarrow.authSecret" -}}
{{- $suffix := ternary "-auth" "-app-key" (empty (include "yarrow.generatesAppKey" .)) -}}
{{- .Values.auth.existingSecret | default (print (include "yarrow.name" .) $suffix) -}}
{{- end }}

{{- define "yarrow.image" -}}
{{- .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion -}}
{{- end }}

{{- define "yarrow.releaseSelector" -}}
app.kubernetes.io/name: yarrow
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "yarrow.selector" -}}
{{ include "yarrow.releaseSelector" .root }}
app.kubernetes.io/component: {{ .group | quote }}
{{- end }}

{{/* The metadata of any object. Takes root and name, and optionally group, labels and annotations. */}}
{{- define "yarrow.metadata" -}}
metadata:
  name: {{ .name | quote }}
  namespace: {{ .root.Release.Namespace | quote }}
  labels:
    {{- ternary (include "yarrow.selector" .) (include "yarrow.releaseSelector" .root) (hasKey . "group") | nindent 4 }}
    app.kubernetes.io/version: {{ .root.Chart.AppVersion | quote }}
    app.kubernetes.io/managed-by: {{ .root.Release.Service }}
    {{- with .labels }}{{ toYaml . | nindent 4 }}{{ end }}
  {{- with .annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
