import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;

/**
 * The Java client as a load. It stays warm, and answers each line `MODE BOOTSTRAP TOPIC MILLISECONDS` with a line of JSON. The modes
 * `idempotent` and `transactional` write partition 0 for that time; `read_committed` and `read_uncommitted` read all of it.
 * `aborting` is `transactional` with an aborted record after each commit, so that both readers get almost the same bytes.
 */
public class TransactionLoad {
  private static final byte[] value = new byte[1024];
  private static final long commitEveryNanos = 100_000_000;

  public static void main(String[] parameters) throws Exception {
    new Random(1).nextBytes(value);
    var input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      var words = line.split(" ");
      if (words[0].startsWith("read_")) consume(words[0], words[1], words[2]);
      else produce(words[0], words[1], words[2], Long.parseLong(words[3]) * 1_000_000);
    }
  }

  private static void produce(String mode, String bootstrap, String topic, long nanos) throws Exception {
    boolean isTransactional = !mode.equals("idempotent");
    var settings = new HashMap<String, Object>(Map.of("bootstrap.servers", bootstrap, "batch.size", 512 * 1024));
    if (isTransactional) settings.put("transactional.id", "bench");
    var failure = new AtomicReference<Exception>();
    Callback acknowledged = (stored, error) -> {
      if (error != null) failure.set(error);
    };
    try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      if (isTransactional) producer.initTransactions();
      producer.partitionsFor(topic);
      var commitsMs = new ArrayList<Double>();
      long records = 0;
      long start = System.nanoTime();
      while (System.nanoTime() < start + nanos) {
        if (isTransactional) producer.beginTransaction();
        for (long end = System.nanoTime() + commitEveryNanos; System.nanoTime() < end; records++)
          producer.send(new ProducerRecord<>(topic, 0, null, value), acknowledged);
        if (isTransactional) commitsMs.add(commit(producer));
        if (mode.equals("aborting")) {
          producer.beginTransaction();
          producer.send(new ProducerRecord<>(topic, 0, null, value)).get();
          producer.abortTransaction();
        }
      }
      producer.flush();
      if (failure.get() != null) throw failure.get();
      report(records, start, commitsMs);
    }
  }

  /** The duration without the wait for the records, which depends only on their number. */
  private static double commit(KafkaProducer<byte[], byte[]> producer) {
    producer.flush();
    long start = System.nanoTime();
    producer.commitTransaction();
    return (System.nanoTime() - start) / 1e6;
  }

  private static void consume(String isolation, String bootstrap, String topic) {
    var settings = Map.<String, Object>of("bootstrap.servers", bootstrap, "isolation.level", isolation, "fetch.max.wait.ms", 10);
    try (var consumer = new KafkaConsumer<>(settings, new ByteBufferDeserializer(), new ByteBufferDeserializer())) {
      var partition = new TopicPartition(topic, 0);
      consumer.assign(List.of(partition));
      consumer.seek(partition, 0);
      long end = consumer.endOffsets(List.of(partition)).get(partition);
      long records = 0;
      long start = System.nanoTime();
      while (consumer.position(partition) < end) records += consumer.poll(Duration.ofMillis(1)).count();
      report(records, start, List.of());
    }
  }

  private static void report(long records, long start, List<Double> commitsMs) {
    double seconds = (System.nanoTime() - start) / 1e9;
    System.out.println("{\"records\":" + records + ",\"bytes\":" + records * value.length + ",\"seconds\":" + seconds + ",\"commitsMs\":" + commitsMs + "}");
  }
}
