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


def read_to(last):
    """The committed values of the topic, up to this one."""
    consumer = Consumer({**common, 'group.id': TOPIC, 'isolation.level': 'read_committed', 'enable.auto.commit': False})
    consumer.assign([TopicPartition(TOPIC, 0, 0)])
    values, deadline = [], time.monotonic() + TIMEOUT
    while last not in values and time.monotonic() < deadline:
        message = consumer.poll(1)
        if message is not None and message.error() is None:
            values.append(message.value().decode())
    consumer.close()
    return values


create()
producer.init_transactions(TIMEOUT)
commit('old 1', 'old 2')
commit('old 3')
# A marker follows its commit. If it reached the new topic, the producer would be known there, and would have to begin with sequence 0.
if 'old 3' not in read_to('old 3'):
    sys.exit('the last commit to the old topic did not become visible')
admin.delete_topics([TOPIC])[TOPIC].result(TIMEOUT)
create()
commit('new 1', 'new 2')
commit('new 3', 'end')
print('\n'.join(read_to('end')))
