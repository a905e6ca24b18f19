"""Parameters: the image, and a script that gets the bootstrap address."""
import subprocess
import sys

from testcontainers.community.kafka import KafkaContainer

with KafkaContainer(sys.argv[1]) as kafka:
    subprocess.run(["sh", "-ec", sys.argv[2], kafka.get_bootstrap_server()], check=True)
