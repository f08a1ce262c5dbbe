apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
# The guest has no systemd, no kube-proxy and no upstream DNS.
cgroupDriver: cgroupfs
makeIPTablesUtilChains: false
resolvConf: ""
clusterDNS: [10.99.0.1]
clusterDomain: cluster.local
# Only the control plane's network namespace can reach the kubelet.
authentication:
  anonymous: { enabled: true }
  webhook: { enabled: false }
authorization: { mode: AlwaysAllow }
# Emulation is slow, and images cannot be pulled again once they are removed.
localStorageCapacityIsolation: false
volumeStatsAggPeriod: 1h
runtimeRequestTimeout: 10m
imageGCHighThresholdPercent: 100
evictionHard: { nodefs.available: 1% }
