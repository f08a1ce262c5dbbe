{{- include "yarrow.check" . }}
{{- $values := .Values }}
{{- $restricted := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) }}
{{- $release := include "yarrow.name" . -}}
apiVersion: v1
kind: ServiceAccount
{{ include "yarrow.metadata" (dict "root" . "name" $release "annotations" $values.serviceAccount.annotations) }}
automountServiceAccountToken: false
{{- $annotations := dict "kubectl.kubernetes.io/default-container" "yarrow" }}
{{- with $values.validate }}
{{- /* A peer loads its rules once, so changed rules must replace the pods. */}}
{{- $_ := set $annotations "checksum/validate" (sha256sum .) }}
---
apiVersion: v1
kind: ConfigMap
{{ include "yarrow.metadata" (dict "root" $ "name" (print $release "-write-rules")) }}
binaryData:
  rules.mjs: {{ b64enc . }}
{{- end }}

{{- range $group, $_ := $values.groups }}
{{- $context := dict "root" $ "group" $group }}
{{- $name := include "yarrow.groupName" $context }}
{{- $own := include "yarrow.groupValues" $context | fromJson }}
{{- $metadata := include "yarrow.metadata" (dict "root" $ "group" $group "name" $name) }}
{{- if $values.spaces }}
---
# The peers reload this file, so a changed list of spaces restarts no pod.
apiVersion: v1
kind: ConfigMap
{{ $metadata }}
data:
  yarrow.yaml: | {{- dict "spaces" (include "yarrow.spaces" $context | fromJson) | toYaml | nindent 4 }}
{{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ $metadata }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "yarrow.selector" $context | nindent 6 }}
---
apiVersion: apps/v1
kind: StatefulSet
{{ $metadata }}
  annotations:
    # The next upgrade compares this with its values. The API server respells the size in the claim template.
    yarrow/persistence: {{ toJson $own.persistence | quote }}
spec:
  replicas: {{ $own.replicas }}
  serviceName: {{ $name }}-peers
  # A new pod is ready only after it has reached the others, so they must start together. Upgrades still go one by one.
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels: {{- include "yarrow.selector" $context | nindent 6 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $own.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ $own.persistence.size }}
  template:
    metadata:
      labels:
        {{- include "yarrow.selector" $context | nindent 8 }}
        {{- with $values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      annotations: {{- merge (deepCopy $values.podAnnotations) $annotations | toYaml | nindent 8 }}
    spec:
      serviceAccountName: {{ $release }}
      # A Service named yarrow would otherwise add variables such as YARROW_PORT, which look like settings.
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ add $values.drainSeconds 25 }}
      securityContext: {{- toYaml $values.podSecurityContext | nindent 8 }}
      {{- with $values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ quote . }}
        {{- end }}
      {{- end }}
      {{- with $values.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      {{- range $key := list "nodeSelector" "tolerations" "affinity" "topologySpreadConstraints" }}
      {{- with get $own $key }}
      {{ $key }}: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- end }}
      {{- if not $own.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
        - topologyKey: {{ . }}
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "yarrow.selector" $context | nindent 14 }}
        {{- end }}
      {{- end }}
      initContainers:
        # A running peer locks its data folder, so a backup is restored next to it and takes its place here.
        - name: activate-restore
          image: {{ include "yarrow.image" $ | quote }}
          imagePullPolicy: {{ $values.image.pullPolicy }}
          workingDir: /data
          command:
            - sh
            - -c
            - | {{- $.Files.Get "files/activate-restore.sh" | trim | nindent 14 }}
          resources: {{- toYaml $own.resources | nindent 12 }}
          securityContext: {{- toYaml $restricted | nindent 12 }}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - { name: data, mountPath: /data }
      containers:
        - name: yarrow
          image: {{ include "yarrow.image" $ | quote }}
          imagePullPolicy: {{ $values.image.pullPolicy }}
          command: [yarrow, serve]
          env: {{- include "yarrow.env" $context | nindent 12 }}
          {{- with $values.archive.existingSecret }}
          envFrom:
            - secretRef:
                name: {{ quote . }}
          {{- end }}
          ports:
            - { name: http, containerPort: 4321 }
            - { name: metrics, containerPort: 9464 }
          resources: {{- toYaml $own.resources | nindent 12 }}
          securityContext: {{- toYaml $restricted | nindent 12 }}
          {{- /*
          A restore from the archive runs before the peer listens, so a start may take an hour. A ready peer fails its
          readiness probe only by being slow. Load slows all pods at once, and if they all became unready, clients would
          have none to connect to. So readiness tolerates as long a stall as liveness does.
          */}}
          {{- $probes := dict
            "startupProbe" (dict "path" "/healthz" "periodSeconds" 2 "failureThreshold" 1800)
            "readinessProbe" (dict "path" "/readyz" "periodSeconds" 2 "failureThreshold" 6)
            "livenessProbe" (dict "path" "/healthz" "periodSeconds" 10 "failureThreshold" 7)
          }}
          {{- range $kind, $probe := $probes }}
          {{ $kind }}:
            httpGet: { path: {{ $probe.path }}, port: http }
            {{- mergeOverwrite (dict "timeoutSeconds" 10) (omit $probe "path") (get $values $kind) | toYaml | nindent 12 }}
          {{- end }}
          lifecycle:
            preStop:
              sleep:
                seconds: {{ $values.drainSeconds }}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
            - { name: key, mountPath: /etc/yarrow/key, readOnly: true }
            - { name: auth, mountPath: /etc/yarrow/auth, readOnly: true }
            {{- if $values.spaces }}
            - { name: spaces, mountPath: /etc/yarrow/spaces, readOnly: true }
            {{- end }}
            {{- if $values.validate }}
            - { name: validate, mountPath: /etc/yarrow/validate, readOnly: true }
            {{- end }}
            {{- with $values.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: key
          secret:
            secretName: {{ $values.peerKey.existingSecret | default (print $release "-peer-key") | quote }}
            items: [{ key: identity.key, path: identity.key }]
            defaultMode: 288 # 0440
        - name: auth
          secret:
            secretName: {{ include "yarrow.authSecret" $ | quote }}
            items: [{ key: auth.yaml, path: auth.yaml }]
            defaultMode: 288
        {{- if $values.spaces }}
        - name: spaces
          configMap:
            name: {{ $name }}
        {{- end }}
        {{- if $values.validate }}
        - name: validate
          configMap:
            name: {{ $release }}-write-rules
        {{- end }}
        {{- with $values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
{{- end }}
