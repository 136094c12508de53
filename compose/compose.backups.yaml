# Backups for compose.yaml or compose.secure.yaml, in a folder of the host: docs/operate/containers.md. Pass this file to every command:
#
#   sudo install -d -o 1654 -m 700 /var/backups/restreplicas
#   docker compose -f compose/compose.yaml -f compose/compose.backups.yaml up -d
#
# The folder is no volume, so "down --volumes" leaves it. RESTREPLICAS_BACKUPS names another folder, such as a mount of another machine's disk.

services:
  n1: &backups
    environment:
      Backups__To: /backups
    volumes: ["${RESTREPLICAS_BACKUPS:-/var/backups/restreplicas}:/backups"]
  n2: *backups
  n3: *backups
