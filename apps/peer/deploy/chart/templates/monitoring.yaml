{{- $name := include "yarrow.name" . }}
{{- $monitoring := .Values.monitoring }}
{{- $metadata := include "yarrow.metadata" (dict "root" . "name" $name "labels" $monitoring.labels) }}
{{- if $monitoring.podMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
{{ $metadata }}
spec:
  # Sets the label job="yarrow".
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {{- include "yarrow.releaseSelector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      relabelings:
        # A pod's address changes with every restart, but its name does not.
        - { action: replace, sourceLabels: [namespace, pod], separator: /, targetLabel: instance }
{{- end }}
{{- if $monitoring.rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
{{ $metadata }}
spec: {{- include "yarrow.alertRules" . | nindent 2 }}
{{- end }}
{{- if $monitoring.dashboard }}
---
apiVersion: v1
kind: ConfigMap
{{ include "yarrow.metadata" (dict "root" . "name" (print $name "-grafana-dashboard") "labels" (merge (deepCopy $monitoring.labels) (dict "grafana_dashboard" "1"))) }}
data:
  yarrow.json: {{ .Files.Get "files/dashboard.json" | toJson }}
{{- end }}
