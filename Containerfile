# The image starts the shared demo by default. compose.yaml runs a real installation from it.
ARG BASE=docker.io/library/debian:trixie-slim

FROM ${BASE} AS system
# The client programs verify backups, and must have the version of the database in compose.yaml.
# Operators edit the settings file with nano.
RUN apt-get update \
 && apt-get upgrade --yes \
 && apt-get install --yes --no-install-recommends python3 ca-certificates postgresql-client-17 nano \
 && rm -rf /var/lib/apt/lists/*

FROM system AS build
RUN apt-get update && apt-get install --yes --no-install-recommends make python3-venv
COPY . /source
# Behind a proxy that inspects TLS, pass its authority's bundle with `--secret id=certificates,src=FILE`.
RUN --mount=type=secret,id=certificates \
    if [ -s /run/secrets/certificates ]; then \
      export PIP_CERT=/run/secrets/certificates NODE_EXTRA_CA_CERTS=/run/secrets/certificates; \
    fi \
 && make --directory /source install
RUN SAANPHAEN_DATA_DIR="$(mktemp -d)" saanphaen demo --prepare && chmod -R a+rX /opt/saanphaen

FROM system
COPY --from=build /opt/saanphaen /opt/saanphaen
COPY --chmod=644 containers/owner.sql /opt/saanphaen/owner.sql
RUN ln -s /opt/saanphaen/bin/saanphaen /usr/local/bin/saanphaen \
 && useradd --uid 10001 --user-group --home-dir /var/lib/saanphaen saanphaen \
 && install --directory --owner saanphaen --group saanphaen /var/lib/saanphaen /var/backups/saanphaen /run/saanphaen
ENV container=saanphaen LANG=C.UTF-8 TZ=ICT-7 PYTHONUNBUFFERED=1 SAANPHAEN_DATA_DIR=/var/lib/saanphaen/data
USER 10001:10001
WORKDIR /var/lib/saanphaen
VOLUME /var/lib/saanphaen
EXPOSE 8000
ENTRYPOINT ["saanphaen"]
CMD ["demo", "--share"]
