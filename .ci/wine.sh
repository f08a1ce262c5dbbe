#!/bin/sh
# Runs `wine` or `wineserver`, whichever name it was copied to, with the /usr of the Debian release that is installed above
# that copy. Only this process and its children see the mount.
exec unshare --mount sh -c 'mount --bind "$0/usr" /usr && exec "$@"' "$(dirname "$0")/.." "$(basename "$0")-stable" "$@"
