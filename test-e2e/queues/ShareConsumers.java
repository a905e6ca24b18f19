import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.tools.consumer.group.ShareGroupCommand;

/** Kafka's share consumer and the program of `kafka-share-groups.sh`. It prints what they see. The argument is the bootstrap server. */
public class ShareConsumers {
  private static String bootstrap;

  public static void main(String[] parameters) throws Exception {
    bootstrap = parameters[0];
    var settings = Map.<String, Object>of("bootstrap.servers", bootstrap, "linger.ms", 200);
    try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      for (var value : List.of("accept", "release", "reject", "renew", "last")) producer.send(new ProducerRecord<>("verdicts", value));
      for (int index = 0; index < 3000; index += 1) producer.send(new ProducerRecord<>("many", "key " + index, "" + index));
    }
    explicitly();
    implicitly();
    tool("--list", "--state");
    tool("--describe", "--group", "explicit", "--offsets");
    tool("--reset-offsets", "--group", "explicit", "--topic", "verdicts", "--to-earliest", "--execute");
    tool("--describe", "--group", "explicit", "--offsets");
    tool("--delete-offsets", "--group", "explicit", "--topic", "verdicts");
    tool("--delete", "--group", "explicit");
  }

  private static void explicitly() {
    var seen = new ArrayList<String>();
    var more = Map.<String, Object>of("share.acknowledgement.mode", "explicit", "share.acquire.mode", "record_limit", "max.poll.records", 2);
    try (var consumer = consumer("explicit", "verdicts", more)) {
      boolean hasRenewed = false;
      for (int finished = 0; finished < 5; ) {
        var records = consumer.poll(Duration.ofSeconds(1));
        if (records.count() > 2) throw new IllegalStateException(records.count() + " records in one poll");
        for (ConsumerRecord<String, String> record : records) {
          int count = record.deliveryCount().orElseThrow();
          seen.add(record.value() + "#" + count);
          var verdict = AcknowledgeType.ACCEPT;
          if (record.value().equals("release") && count == 1) verdict = AcknowledgeType.RELEASE;
          if (record.value().equals("reject")) verdict = AcknowledgeType.REJECT;
          if (record.value().equals("renew") && !hasRenewed) verdict = AcknowledgeType.RENEW;
          hasRenewed |= verdict == AcknowledgeType.RENEW;
          if (verdict == AcknowledgeType.ACCEPT || verdict == AcknowledgeType.REJECT) finished += 1;
          consumer.acknowledge(record, verdict);
        }
        commit(consumer);
      }
      tool("--describe", "--group", "explicit", "--members");
    }
    seen.sort(null);
    System.out.println("explicit: " + seen);
  }

  private static void implicitly() {
    var counts = new HashMap<String, Integer>();
    try (var first = consumer("implicit", "many", Map.of()); var second = consumer("implicit", "many", Map.of())) {
      while (counts.size() < 3000)
        for (var consumer : List.of(first, second)) {
          for (var record : consumer.poll(Duration.ofMillis(100))) counts.merge(record.value(), 1, Integer::sum);
          commit(consumer);
        }
    }
    System.out.println("implicit: " + counts.values().stream().mapToInt(Integer::intValue).sum() + " deliveries");
  }

  private static void commit(KafkaShareConsumer<String, String> consumer) {
    for (var error : consumer.commitSync().values()) if (error.isPresent()) throw error.get();
  }

  private static KafkaShareConsumer<String, String> consumer(String group, String topic, Map<String, Object> more) {
    var settings = new HashMap<String, Object>(more);
    settings.putAll(Map.of("bootstrap.servers", bootstrap, "group.id", group));
    var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(topic));
    return consumer;
  }

  private static void tool(String... words) {
    var all = new ArrayList<>(List.of("--bootstrap-server", bootstrap));
    all.addAll(List.of(words));
    ShareGroupCommand.main(all.toArray(String[]::new));
  }
}
