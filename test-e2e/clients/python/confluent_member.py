"""confluent-kafka (librdkafka) as a member of a consumer group: prints each record, then commits."""
import sys

from confluent_kafka import Consumer, KafkaException

from member import options, print_assigned, print_record, stop_signal

flags, stopped = options(), stop_signal()
# With server-side assignment, the broker determines timeouts and assignor, and the client refuses settings for them.
OF_PROTOCOL = {
    'classic': {'session.timeout.ms': int(flags.session_ms), 'heartbeat.interval.ms': 500,
                'partition.assignment.strategy': 'range'},
    'consumer': {'group.protocol': 'consumer'},
}
consumer = Consumer({
    'bootstrap.servers': flags.bootstrap, 'group.id': flags.group, 'auto.offset.reset': 'earliest', 'log_level': 0,
    'enable.auto.commit': False, 'fetch.wait.max.ms': 200, **OF_PROTOCOL[flags.protocol],
})
consumer.subscribe([flags.topic], on_assign=lambda _, partitions: print_assigned(partitions))
while not stopped.is_set():
    records = consumer.consume(flags.records_per_commit, 0.2)
    for record in records:
        if record.error() is None:
            print_record(record.partition(), record.offset())
        else:
            print(record.error(), file=sys.stderr, flush=True)
    if records:
        try:
            consumer.commit(asynchronous=False)
        except KafkaException as error:
            print(error, file=sys.stderr, flush=True)
consumer.close()
