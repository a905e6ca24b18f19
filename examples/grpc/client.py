"""Ottla without an SDK: writes and reads messages with stubs made from the proto files.

    pip install grpcio grpcio-tools
    mkdir -p stubs
    python -m grpc_tools.protoc -Iproto --python_out=stubs --grpc_python_out=stubs proto/ottla/v1/*.proto
    PYTHONPATH=stubs python examples/grpc/client.py 127.0.0.1:9093
"""
import sys

import grpc
from ottla.v1 import cluster_pb2, cluster_pb2_grpc, messages_pb2_grpc
from ottla.v1 import messages_pb2 as api

BOOTSTRAP = sys.argv[1] if len(sys.argv) > 1 else '127.0.0.1:9093'
TOPIC = 'greetings-from-python'


def leader_address(topic, partition):
    """Asks any node which one leads the partition. Creates the topic if it is missing."""
    with grpc.insecure_channel(BOOTSTRAP) as channel:
        request = cluster_pb2.GetMetadataRequest(topics=[topic], allow_auto_create=True)
        metadata = cluster_pb2_grpc.ClusterStub(channel).GetMetadata(request, timeout=30)
    if metadata.topics[0].HasField('error'):
        sys.exit(metadata.topics[0].error.message)
    leader_id = metadata.topics[0].partitions[partition].leader_id
    for node in metadata.nodes:
        if node.id == leader_id:
            return f"{node.host or BOOTSTRAP.rpartition(':')[0]}:{node.port}"
    sys.exit(f'partition {partition} has no leader at the moment')


with grpc.insecure_channel(leader_address(TOPIC, 0)) as channel:
    messages = messages_pb2_grpc.MessagesStub(channel)

    records = [api.PublishRecord(id=number, topic=TOPIC, partition=0, value=text.encode())
               for number, text in enumerate(['hello', 'from Python'])]
    for result in messages.PublishBatch(api.PublishBatchRequest(records=records), timeout=30).results:
        if result.HasField('error'):
            sys.exit(f'record {result.id} was not stored: {result.error.message}')

    start = api.StartPosition(earliest=api.StartPosition.Earliest())
    request = api.SubscribeRequest(topic=TOPIC, partitions=[0], start=start, stop_at_end=True)
    for response in messages.Subscribe(request, timeout=30):
        for message in response.messages:
            print(f'{message.partition} {message.offset} {message.value.decode()}')
