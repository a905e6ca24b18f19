"""
confluent-kafka (librdkafka): one transactional producer commits to a topic, which is then deleted and created again, and commits
again. Prints the values that a reader with read_committed finds in the new topic.
"""
import sys
import time

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

TOPIC, TIMEOUT = 'recreated', 60
common = {'bootstrap.servers': sys.argv[1]}
admin = AdminClient(common)
producer = Producer({**common, 'transactional.id': TOPIC})


def create():
    admin.create_topics([NewTopic(TOPIC, num_partitions=1, replication_factor=3)])[TOPIC].result(TIMEOUT)


def commit(*values):
    """Repeats a transaction that must be aborted, as librdkafka's manual says. A fatal error ends the program."""
    for _ in range(5):
        producer.begin_transaction()
        try:
            for value in values:
                producer.produce(TOPIC, value, partition=0)
            return producer.commit_transaction(TIMEOUT)
        except KafkaException as error:
            if not error.args[0].txn_requires_abort():
                raise
            print(f'aborted: {error}', file=sys.stderr)
            producer.abort_transaction(TIMEOUT)
    sys.exit(f'{values} was aborted five times')


create()
producer.init_transactions(TIMEOUT)
commit('old 1', 'old 2')
commit('old 3')
admin.delete_topics([TOPIC])[TOPIC].result(TIMEOUT)
create()
commit('new 1', 'new 2')
commit('new 3', 'end')

consumer = Consumer({**common, 'group.id': TOPIC, 'isolation.level': 'read_committed', 'enable.auto.commit': False})
consumer.assign([TopicPartition(TOPIC, 0, 0)])
value, deadline = None, time.monotonic() + TIMEOUT
while value != 'end' and time.monotonic() < deadline:
    message = consumer.poll(1)
    if message is not None and message.error() is None:
        value = message.value().decode()
        print(value)
consumer.close()
