import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.tools.ConsumerPerformance;
import org.apache.kafka.tools.ProducerPerformance;
import org.apache.kafka.tools.ShareConsumerPerformance;

/**
 * Runs Kafka's performance tools in one process, which stays warm. A line has commands that run at the same time, separated by ` & `:
 * `produce`, `consume` or `share` with the arguments of the tool, or `keyed BOOTSTRAP TOPIC PRODUCERS RECORDS`, because the tool has neither keys nor
 * several producers. The line `done` follows their output.
 */
public class PerformanceTools {
  public static void main(String[] parameters) throws Exception {
    var input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      var threads = Arrays.stream(line.split(" & ")).map(command -> new Thread(() -> run(command.split(" ")))).toList();
      for (var thread : threads) thread.start();
      for (var thread : threads) thread.join();
      System.out.println("done");
    }
  }

  private static void run(String[] words) {
    var rest = Arrays.copyOfRange(words, 1, words.length);
    try {
      if (words[0].equals("produce")) ProducerPerformance.main(rest);
      else if (words[0].equals("consume")) ConsumerPerformance.main(rest);
      else if (words[0].equals("share")) ShareConsumerPerformance.main(rest);
      else keyed(rest[0], rest[1], Integer.parseInt(rest[2]), Integer.parseInt(rest[3]));
    } catch (Exception error) {
      fail(error);
    }
  }

  /** The producers have their defaults, except that they share the default amount of memory between them, with at least 2 MiB each. */
  private static void keyed(String bootstrap, String topic, int count, int records) {
    var value = new byte[1024];
    new Random(1).nextBytes(value);
    Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "buffer.memory", Math.max(2 << 20, (32 << 20) / count));
    var producers = new ArrayList<KafkaProducer<byte[], byte[]>>();
    for (int index = 0; index < count; index += 1)
      producers.add(new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer()));
    for (var producer : producers) producer.partitionsFor(topic);
    Callback acknowledged = (stored, error) -> {
      if (error != null) fail(error);
    };
    long start = System.nanoTime();
    for (int record = 0; record < records; record += 1) {
      var key = ByteBuffer.allocate(4).putInt(record).array();
      producers.get(record % count).send(new ProducerRecord<>(topic, key, value), acknowledged);
    }
    for (var producer : producers) producer.flush();
    System.out.println(records + " records sent, " + records * 1_000_000_000L / (System.nanoTime() - start) + " records/sec");
    for (var producer : producers) producer.close();
  }

  private static void fail(Exception error) {
    error.printStackTrace();
    Runtime.getRuntime().halt(1);
  }
}
