{{- /*
Generated keys are read back with `lookup` on every upgrade, and outlive the release as the volumes do. Their Secrets
are immutable: a tool that renders without `lookup` then fails to apply a new key, instead of splitting the cluster.
*/}}
{{- $name := include "yarrow.name" . }}
{{- $keep := dict "helm.sh/resource-policy" "keep" }}

{{- if not .Values.peerKey.existingSecret }}
{{- $stored := lookup "v1" "Secret" .Release.Namespace (print $name "-peer-key") | dig "data" "identity.key" "" }}
---
apiVersion: v1
kind: Secret
{{ include "yarrow.metadata" (dict "root" . "name" (print $name "-peer-key") "annotations" $keep) }}
immutable: true
data:
  identity.key: {{ $stored | default (genPrivateKey "ed25519" | b64enc) }}
{{- end }}

{{- if include "yarrow.generatesAppKey" . }}
{{- $stored := lookup "v1" "Secret" .Release.Namespace (print $name "-app-key") | dig "data" "app.key" "" }}
{{- $pem := $stored | b64dec | default (genPrivateKey "ecdsa") }}
{{- /*
The pods mount only auth.yaml. A P-256 private key in PEM ends with the 32 bytes each of its point's x and y, and
`es256:` is followed by the compressed point: the byte 2 for an even y or 3 for an odd one, then x.
*/}}
{{- $der := regexReplaceAll "-----[A-Z ]+-----|\\s" $pem "" | b64dec }}
{{- $x := $der | trunc -64 | trunc 32 }}
{{- $sign := ternary "\x02" "\x03" (regexMatch "[02468ace]$" (printf "%x" $der)) }}
{{- $public := print "es256:" (print $sign $x | b64enc | replace "+" "-" | replace "/" "_") }}
---
apiVersion: v1
kind: Secret
{{ include "yarrow.metadata" (dict "root" . "name" (print $name "-app-key") "annotations" $keep) }}
immutable: true
data:
  app.key: {{ b64enc $pem }}
  auth.yaml: {{ printf "issuers:\n  - keys: [%q]\n" $public | b64enc }}

{{- else if not .Values.auth.existingSecret }}
{{- $issuers := .Values.auth.issuers }}
{{- with .Values.auth.keys }}{{ $issuers = prepend $issuers (dict "keys" .) }}{{ end }}
---
# A Secret because an issuer can have a shared secret. The peers reload the file when it changes.
apiVersion: v1
kind: Secret
{{ include "yarrow.metadata" (dict "root" . "name" (print $name "-auth")) }}
data:
  auth.yaml: {{ dict "issuers" $issuers | toYaml | b64enc }}
{{- end }}
