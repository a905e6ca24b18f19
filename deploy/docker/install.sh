#!/bin/sh
# The last step of the Dockerfile: directories, and the paths that compose files and Testcontainers expect in an image of Kafka.
set -eu

ln -s /opt/ottla/bin/ottla /usr/local/bin/ottla
# Health checks for Kafka's images expect that, as in `echo >/dev/tcp/localhost/9092`.
if [ -x /bin/bash ]; then ln -sf bash /bin/sh; fi

# A new volume takes the owner and the mode of its mount point, and the container may have any user id.
for directory in /var/lib/ottla /etc/ottla /var/lib/kafka /var/lib/kafka/data /etc/kafka/secrets /bitnami /bitnami/kafka \
  /bitnami/kafka/data /tmp/kraft-combined-logs /tmp/kafka-logs; do
  install -d -o 1000 -g 1000 -m 777 "$directory"
done

mkdir -p /opt/kafka/bin /opt/bitnami/kafka/bin /opt/bitnami/scripts/kafka /etc/kafka/docker /etc/confluent/docker
for tool in topics configs console-producer broker-api-versions cluster metadata-quorum storage console-consumer consumer-groups acls server-start; do
  for path in "/usr/bin/kafka-$tool" "/usr/bin/kafka-$tool.sh" "/opt/kafka/bin/kafka-$tool.sh" "/opt/bitnami/kafka/bin/kafka-$tool.sh"; do
    ln -s /opt/ottla/bin/kafka-tool "$path"
  done
done
for tool in cub nc zookeeper-server-start; do
  command -v "$tool" >/dev/null || ln -s /opt/ottla/bin/kafka-tool "/usr/bin/$tool"
done

script() {
  printf '#!/bin/sh\n%s\n' "$2" >"$1"
  chmod 775 "$1"
}
script /etc/kafka/docker/run 'exec ottla start'
script /opt/bitnami/scripts/kafka/run.sh 'exec ottla start'
script /opt/bitnami/scripts/kafka/setup.sh ''
script /opt/bitnami/scripts/kafka/entrypoint.sh 'exec "$@"'

# Start scripts append their own steps to these files.
confluent=/etc/confluent/docker
for step in bash-config configure ensure; do script "$confluent/$step" ''; done
script $confluent/launch 'exec ottla start'
script $confluent/run ". $confluent/bash-config; $confluent/configure && $confluent/ensure && exec $confluent/launch"
chown -R 1000:0 $confluent
