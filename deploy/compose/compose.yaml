# Three regions of one node each. Run `./prepare BINARY` first to create etc/ and the build context.
# Then bootstrap the cluster once, before starting the services:
#   docker compose run --rm eu-1 node --config /etc/watchfire/eu-1.toml --found --end-when-ready
name: watchfire

x-node: &node
  image: watchfire
  build: ./image
  # The nodes listen on 127.0.0.1:7801 to 7803, where both their peers and the host reach them.
  network_mode: host
  restart: unless-stopped
  stop_grace_period: 30s
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

services:
  eu-1:
    <<: *node
    command: ["node", "--config", "/etc/watchfire/eu-1.toml"]
    volumes: ["./etc/eu-1:/etc/watchfire:ro", "eu-1:/data"]
  us-1:
    <<: *node
    command: ["node", "--config", "/etc/watchfire/us-1.toml"]
    volumes: ["./etc/us-1:/etc/watchfire:ro", "us-1:/data"]
  ap-1:
    <<: *node
    command: ["node", "--config", "/etc/watchfire/ap-1.toml"]
    volumes: ["./etc/ap-1:/etc/watchfire:ro", "ap-1:/data"]

volumes:
  eu-1:
  us-1:
  ap-1:
