# The image of Ottla, from the repository root:
#   docker build -f deploy/docker/Dockerfile -t ottla .
ARG BASE_IMAGE=node:26-slim

# Compiles the program, and installs the npm packages that it needs at run time, with the clients for MySQL, MongoDB and S3.
FROM ${BASE_IMAGE} AS build
WORKDIR /src
COPY . .
RUN npm ci --ignore-scripts --no-audit --no-fund \
 && node scripts/build.mjs \
 && mkdir /ottla \
 && cp -r dist docs package.json package-lock.json LICENSE *.md proto /ottla/ \
 && rm -rf /ottla/dist/types /ottla/dist/cjs \
 && mkdir -p /ottla/packages/programs/cli \
 && cp -r packages/programs/cli/bin /ottla/packages/programs/cli/ \
 && cd /ottla \
 && node /src/scripts/require-drivers.mjs \
 && npm install --omit=dev --prefer-offline --ignore-scripts --no-audit --no-fund \
 && rm -rf /src/node_modules /root/.npm

FROM ${BASE_IMAGE}
ARG VERSION=0.11.0
LABEL org.opencontainers.image.title="Ottla" \
      org.opencontainers.image.description="A Kafka-compatible event log and job queue, written in TypeScript" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="${VERSION}"
COPY --from=build /ottla /opt/ottla
COPY deploy/docker/bin deploy/docker/install.sh /opt/ottla/bin/
RUN /opt/ottla/bin/install.sh
# The user has a number, so that Kubernetes can check that it is not root.
USER 1000:1000
ENV NODE_ENV=production \
    OTTLA_IN_IMAGE=true \
    OTTLA_HOST=:: \
    OTTLA_DATA_DIR=/var/lib/ottla
VOLUME /var/lib/ottla
WORKDIR /var/lib/ottla
# Kafka, gRPC API, other nodes, HTTP. With OTTLA_BROKERS, each additional broker has the first three ports, 10 higher.
EXPOSE 9092 9093 9094 9095
# Engines before version 25 have no shorter interval for the start. A node is unhealthy after 90 seconds of failures.
HEALTHCHECK --interval=2s --timeout=10s --retries=30 CMD ["/opt/ottla/bin/health"]
ENTRYPOINT ["/opt/ottla/bin/entrypoint"]
CMD ["start"]
