# A real installation. docs/administration/deployment.md explains the first start, the upgrade and the backups.
name: saanphaen

x-saanphaen: &saanphaen
  image: localhost/saanphaen
  pull_policy: never
  init: true
  restart: unless-stopped
  environment:
    SAANPHAEN_SETTINGS: /var/lib/saanphaen/environment
    SAANPHAEN_HOST: 0.0.0.0
    SAANPHAEN_PORT: 8000
    SAANPHAEN_BACKUP_DIR: /var/backups/saanphaen
  volumes:
    - data:/var/lib/saanphaen
    - backups:/var/backups/saanphaen
    - password:/run/saanphaen:ro
  depends_on:
    database:
      condition: service_healthy

services:
  # Generates the database's password once. A restore uses this service to fill the volumes before the database starts.
  password:
    image: localhost/saanphaen
    pull_policy: never
    build:
      context: .
      dockerfile: Containerfile
    entrypoint: [sh, -c, "test -s /run/saanphaen/password || saanphaen secret >/run/saanphaen/password"]
    volumes:
      - data:/var/lib/saanphaen
      - backups:/var/backups/saanphaen
      - password:/run/saanphaen

  database:
    image: postgres:17
    restart: unless-stopped
    shm_size: 256mb
    environment:
      POSTGRES_USER: saanphaen
      POSTGRES_PASSWORD_FILE: /run/saanphaen/password
      POSTGRES_INITDB_ARGS: --encoding=UTF8 --locale=C.UTF-8
    volumes:
      - database:/var/lib/postgresql/data
      - password:/run/saanphaen:ro
    healthcheck:
      test: [CMD, pg_isready, --host, 127.0.0.1, --username, saanphaen]
      interval: 5s
      retries: 24
    depends_on:
      password:
        condition: service_completed_successfully

  # `docker compose run --rm init` writes the settings and keys, and creates the tables and the first administrator.
  init:
    <<: *saanphaen
    profiles: [init]
    restart: "no"
    entrypoint:
      - sh
      - -c
      - SAANPHAEN_DATABASE_URL="postgresql://saanphaen:$$(cat /run/saanphaen/password)@database/saanphaen" exec saanphaen init "$$@"
      - init

  web:
    <<: *saanphaen
    command: [serve]
    ports:
      - ${SAANPHAEN_PUBLISH:-127.0.0.1:8000}:8000
    healthcheck:
      test: [CMD, python3, -c, "import urllib.request as http; http.urlopen('http://127.0.0.1:8000/healthz')"]
      start_period: 2m

  worker:
    <<: *saanphaen
    command: [worker]
    healthcheck:
      test: [CMD, python3, -c, "import urllib.request as http; http.urlopen('http://web:8000/healthz?worker=required')"]
      start_period: 2m

  # Makes a backup at its start if none is recent, and then every night at 02:15 in Thailand.
  backups:
    <<: *saanphaen
    entrypoint:
      - sh
      - -c
      - |
        find /var/backups/saanphaen -name 'saanphaen-*.backup' -mtime -1 | grep -q . || saanphaen backup
        while sleep $$(( ($$(date -d 'tomorrow 02:15' +%s) - $$(date +%s) - 1) % 86400 + 1 )); do saanphaen backup; done
    healthcheck:
      test: [CMD-SHELL, "find /var/backups/saanphaen -name 'saanphaen-*.backup' -mmin -1800 | grep -q ."]
      interval: 5m
      start_period: 1h

volumes:
  data:
  database:
  backups:
  password:
