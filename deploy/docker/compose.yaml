# Runs one node. See docs/operate/deploy.md for how to join a network.
services:
  node:
    image: potoroo
    build:
      context: ../..
      dockerfile: deploy/docker/Dockerfile
    # Peers see the host's addresses, and the HTTP API stays on the host's loopback interface.
    network_mode: host
    init: true
    restart: unless-stopped
    stop_grace_period: 120s
    volumes:
      - node:/var/lib/potoroo
    logging:
      driver: json-file
      options:
        max-size: 100m
        max-file: "5"
volumes:
  node:
