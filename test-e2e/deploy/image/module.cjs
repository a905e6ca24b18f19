/** Parameters: the image, and a script that gets the bootstrap address. */
const { execFileSync } = require('node:child_process');
const { KafkaContainer } = require('@testcontainers/kafka');

async function main([image, script]) {
  const kafka = await new KafkaContainer(image).start();
  try {
    // `start` returns before the broker listens.
    await kafka.exec(['sh', '-c', 'until /opt/ottla/bin/health; do sleep 0.2; done']);
    execFileSync('sh', ['-ec', script, `${kafka.getHost()}:${kafka.getMappedPort(9093)}`], { stdio: 'inherit' });
  } finally {
    await kafka.stop();
  }
}

void main(process.argv.slice(2));
