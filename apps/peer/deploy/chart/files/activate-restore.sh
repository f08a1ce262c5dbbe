# shellcheck shell=sh
# Runs in the root of the pod's volume before the peer starts. It moves each replica that `yarrow restore` has completed
# in restored/ to peer/, and keeps the replica that it replaces. An interrupted run is finished by the next one.
set -eu
umask 077
# An earlier run may have used this second's name.
while replaced=replaced-$(date -u +%Y%m%dT%H%M%SZ) && [ -e "$replaced" ]; do sleep 1; done

# Usage: activate PATH, where PATH is empty or /spaces/NAME.
activate() {
  if [ -e "peer$1" ]; then
    mkdir -p "$(dirname "$replaced$1")"
    mv -T "peer$1" "$replaced$1"
  fi
  mkdir -p "$(dirname "peer$1")"
  mv -T "restored$1" "peer$1"
  echo "Moved restored$1 to peer$1. Any earlier data is in $replaced$1."
}

if [ -e restored/yarrow.db ]; then
  # The spaces live inside the folder that is being replaced. Those that were not restored must stay in service.
  for folder in peer/spaces/*; do
    kept=restored${folder#peer}
    if [ -d "$folder" ] && [ ! -e "$kept/yarrow.db" ]; then
      mkdir -p restored/spaces
      rm -rf "$kept"
      mv -T "$folder" "$kept"
    fi
  done
  # No backup holds the lists of members, without which the pod would refuse invited sites.
  for name in members space-members; do
    if [ -e "peer/$name" ] && [ ! -e "restored/$name" ]; then mv -T "peer/$name" "restored/$name"; fi
  done
  activate ""
else
  for folder in restored/spaces/*; do
    if [ -e "$folder/yarrow.db" ]; then activate "${folder#restored}"; fi
  done
  rmdir restored/spaces restored 2>/dev/null || true
fi
