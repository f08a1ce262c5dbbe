# Three Yarrow peers that authenticate clients and encrypt their links. See docs/guides/docker-compose.md.
#
#   docker compose up --build --wait
#   docker compose run --rm token 'notes/*' --write
name: yarrow

x-container: &container
  image: yarrow:local
  # The image is built here. An image of the same name in a registry is not ours.
  pull_policy: never
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-settings: &settings
  YARROW_CLUSTER: ${YARROW_CLUSTER:-yarrow}
  YARROW_PEER: ws://peer-a:4321 ws://peer-b:4321 ws://peer-c:4321
  YARROW_KEY: /keys/peer.key
  YARROW_CATCH_UP: "true"
  # Set YARROW_AUTH to an empty value to use YARROW_AUTHORIZE_URL. With neither, the peers refuse to start.
  YARROW_AUTH: ${YARROW_AUTH-/keys/auth.yaml}
  YARROW_AUTHORIZE_URL: ${YARROW_AUTHORIZE_URL:-}
  YARROW_BACKEND_TOKEN: ${YARROW_BACKEND_TOKEN:-}
  YARROW_AUTH_GRACE: ${YARROW_AUTH_GRACE:-}
  YARROW_LOAD_URL: ${YARROW_LOAD_URL:-}
  YARROW_STORE_URL: ${YARROW_STORE_URL:-}
  YARROW_STORE_CONTENT: ${YARROW_STORE_CONTENT:-}
  YARROW_WEBHOOK: ${YARROW_WEBHOOK:-}
  YARROW_WEBHOOK_SECRET: ${YARROW_WEBHOOK_SECRET:-}
  YARROW_ALLOW_ORIGIN: ${YARROW_ALLOW_ORIGIN:-}
  # Ports are published on loopback only. Remote clients come through your reverse proxy, which terminates TLS.
  YARROW_BEHIND_PROXY: uniquelocal
  YARROW_METRICS: 0.0.0.0:9464

x-peer: &peer
  <<: *container
  depends_on:
    keys: { condition: service_completed_successfully }
  restart: unless-stopped
  stop_grace_period: 30s
  mem_limit: 2g
  ulimits: { nofile: 65536 }
  logging: { driver: json-file, options: { max-size: 10m, max-file: "5" } }
  # Repeated from the image, because Podman drops an image's health check by default.
  healthcheck:
    test: [CMD, yarrow, wait, --timeout, 3s]
    interval: 15s
    timeout: 10s
    start_period: 5m

services:
  peer-a:
    <<: *peer
    environment:
      { <<: *settings, YARROW_NAME: peer-a, YARROW_ADVERTISE: "ws://peer-a:4321", YARROW_ADMIN: "127.0.0.1:4330" }
    # The second port answers only while the console service runs.
    ports: ["127.0.0.1:4321:4321", "127.0.0.1:4330:4331"]
    volumes: ["peer-a:/data", "peer-keys:/keys:ro"]

  peer-b:
    <<: *peer
    environment: { <<: *settings, YARROW_NAME: peer-b, YARROW_ADVERTISE: "ws://peer-b:4321" }
    ports: ["127.0.0.1:4322:4321"]
    volumes: ["peer-b:/data", "peer-keys:/keys:ro"]

  peer-c:
    <<: *peer
    environment: { <<: *settings, YARROW_NAME: peer-c, YARROW_ADVERTISE: "ws://peer-c:4321" }
    ports: ["127.0.0.1:4323:4321"]
    volumes: ["peer-c:/data", "peer-keys:/keys:ro"]

  # Creates the keys that are missing, and exits. The peers never see app.key, which signs access tokens.
  keys:
    <<: *container
    build: { context: ../../.., dockerfile: apps/peer/deploy/Containerfile }
    entrypoint: [sh, -euc]
    command:
      - |
        yarrow key --file /keys/peer.key
        test -f app.key || yarrow auth new
        public=$$(yarrow auth show app.key)
        printf 'issuers:\n  - keys: ["%s"]\n' "$$public" > /keys/auth.new
        mv /keys/auth.new /keys/auth.yaml
    volumes: ["app-key:/data", "peer-keys:/keys"]
    network_mode: none
    healthcheck: { disable: true }

  # Prints an access token. The profile keeps `docker compose up` from starting it.
  token:
    <<: *container
    profiles: [tools]
    entrypoint: [yarrow, token]
    volumes: ["app-key:/data:ro"]
    network_mode: none
    healthcheck: { disable: true }

  # Prints the URL of peer-a's web console, and relays to it until stopped. The admin address listens only on the
  # container's loopback interface, which a published port cannot reach.
  console:
    <<: *container
    profiles: [tools]
    entrypoint: [node, --eval]
    command:
      - |
        const { execFileSync } = require("node:child_process");
        const { connect, createServer } = require("node:net");
        const { pipeline } = require("node:stream");
        for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit());
        createServer((browser) => pipeline(browser, connect(4330, "127.0.0.1"), browser, () => {}))
          .listen(4331, () => execFileSync("yarrow", ["console", "--no-open"], { stdio: "inherit" }));
    volumes: ["peer-a:/data:ro"]
    network_mode: service:peer-a
    healthcheck: { disable: true }

volumes:
  peer-a:
  peer-b:
  peer-c:
  peer-keys:
  app-key:
