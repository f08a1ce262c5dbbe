# Settings of the Yarrow service. `yarrow serve --help` lists all of them.
# After a change, run: systemctl restart yarrow

data: /var/lib/yarrow

# An address other than loopback needs `auth`, and either TLS or `behind-proxy`.
listen: 127.0.0.1:4321

# Require access tokens. `yarrow auth new` creates the key and prints this value.
# auth: es256:…

# Serve TLS, or name the reverse proxy that does. The group yarrow must be able to read the files.
# tls-cert: /etc/yarrow/cert.pem
# tls-key: /etc/yarrow/key.pem
# behind-proxy: loopback

# Replicate with other peers. Set these before the first start.
# cluster: notes
# peer: [ws://site-b:4321]

# Serve the web console, the status and metrics to this machine.
# admin: 127.0.0.1:9464

# Take a backup every hour.
# backup-dir: /var/backups/yarrow
