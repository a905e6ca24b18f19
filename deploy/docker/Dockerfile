# The image of Ottla, from the repository root:
#   docker build -f deploy/docker/Dockerfile -t ottla .
ARG BASE_IMAGE=node:24-slim

# Compiles the program, and installs the npm packages that it needs at run time.
FROM ${BASE_IMAGE} AS build
# `true` adds the clients for MySQL, MongoDB and S3, in the versions of the lock file. Connect needs them, and so does a bucket in S3.
ARG CONNECT_DRIVERS=false
WORKDIR /src
COPY . .
RUN npm ci --ignore-scripts --no-audit --no-fund \
 && node scripts/build.mjs \
 && mkdir /ottla \
 && cp -r dist package.json package-lock.json LICENSE proto /ottla/ \
 && rm -rf /ottla/dist/types /ottla/dist/cjs \
 && mkdir -p /ottla/packages/programs/cli /data \
 && cp -r packages/programs/cli/bin /ottla/packages/programs/cli/ \
 && cd /ottla \
 && npm ci --omit=dev --workspaces=false --ignore-scripts --no-audit --no-fund \
 && if [ "$CONNECT_DRIVERS" = true ]; then node /src/scripts/require-drivers.mjs \
      && npm install --omit=dev --ignore-scripts --no-audit --no-fund; fi \
 && rm -rf /src/node_modules /root/.npm

FROM ${BASE_IMAGE}
ARG VERSION=0.6.0
LABEL org.opencontainers.image.title="Ottla" \
      org.opencontainers.image.description="A publish-subscribe commit log that every Kafka client can speak to" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="${VERSION}"
COPY --from=build /ottla /opt/ottla
RUN ln -s /opt/ottla/packages/programs/cli/bin/ottla.js /usr/local/bin/ottla
# The user has a number, so that Kubernetes can check that it is not root.
COPY --from=build --chown=1000:1000 /data /var/lib/ottla
COPY --from=build --chown=1000:1000 /data /etc/ottla
USER 1000:1000
ENV NODE_ENV=production \
    OTTLA_HOST=0.0.0.0 \
    OTTLA_DATA_DIR=/var/lib/ottla
VOLUME /var/lib/ottla
WORKDIR /var/lib/ottla
# Kafka, gRPC API, other nodes, HTTP. With OTTLA_BROKERS, each further broker has the first three ports, 10 higher.
EXPOSE 9092 9093 9094 9095
HEALTHCHECK --interval=10s --timeout=10s --start-period=30s \
  CMD ["node", "-e", "fetch(`http://127.0.0.1:${process.env.OTTLA_HTTP_PORT ?? 9095}/readyz`).then(({ ok }) => process.exit(ok ? 0 : 1), () => process.exit(1))"]
ENTRYPOINT ["node", "/opt/ottla/packages/programs/cli/bin/ottla.js"]
CMD ["start"]
