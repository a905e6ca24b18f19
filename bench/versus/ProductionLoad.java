import java.io.BufferedReader;
import java.io.FileReader;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.*;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.*;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * An application of a secured cluster: an idempotent producer with zstd, and a group of two consumers that checks each record.
 * It stays warm, and responds to each line of tab-separated words with a line of JSON. Any failure exits the process.
 *
 * `open BOOTSTRAP ADMIN_PROPERTIES EVENTS` creates the user, its ACLs and the topic, and starts the clients.
 * `send BOOTSTRAP RECORDS_PER_SECOND SECONDS` sends for that time, and waits for the consumers. A rate of 0 means no limit.
 * `warm` is `send` with `linger.ms=0`: the brokers get many more requests, so their code is compiled sooner.
 */
public class ProductionLoad {
  private static final String topic = "events";
  private static final String group = "readers";
  private static final String user = "shop";
  private static final int partitions = 12;
  private static final int members = 2;
  /** The producer pauses when the consumers are this many records behind, so that no backlog counts as throughput. */
  private static final int lagMax = 50_000;
  private static final long waitNanosMax = 180_000_000_000L;
  private static final long bucketNanos = 100_000;
  private static final int buckets = 600_000;
  /** Each event gets its number as the first field. */
  private static final byte[] prefix = "{\"n\":\"0000000000\",".getBytes();
  private static final int digitsStart = 6;
  private static final int digitsEnd = 16;

  private final byte[][] events;
  private final KafkaProducer<byte[], byte[]> producer;
  private final KafkaProducer<byte[], byte[]> warmUpProducer;
  /** By the number of a record, modulo the length. It has room for many times `lagMax`, because one partition may fall behind. */
  private final AtomicLongArray dueNanos = new AtomicLongArray(1 << 22);
  private final AtomicLongArray lastNumbers = new AtomicLongArray(partitions);
  private final AtomicIntegerArray assigned = new AtomicIntegerArray(members);
  private final AtomicLong received = new AtomicLong();
  private final AtomicLong receivedSum = new AtomicLong();
  private volatile AtomicIntegerArray latencies;
  /** Also the number of the last record; the first has 1. */
  private long sent;

  public static void main(String[] parameters) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> fail(error));
    var loads = new HashMap<String, ProductionLoad>();
    var input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      var words = line.split("\t");
      if (words[0].equals("open")) {
        loads.put(words[1], new ProductionLoad(createAccount(words[1], words[2]), Path.of(words[3])));
        System.out.println("{}");
      } else {
        var load = loads.get(words[1]);
        var producer = words[0].equals("warm") ? load.warmUpProducer : load.producer;
        System.out.println(load.send(producer, Double.parseDouble(words[2]), Double.parseDouble(words[3])));
      }
    }
    Runtime.getRuntime().halt(0);
  }

  /** Returns the client settings of the new user. */
  private static Properties createAccount(String bootstrap, String adminFile) throws Exception {
    var asAdmin = new Properties();
    try (var reader = new FileReader(adminFile)) {
      asAdmin.load(reader);
    }
    asAdmin.put("bootstrap.servers", bootstrap);
    var password = UUID.randomUUID().toString();
    waitForAdmin("three brokers are registered", asAdmin, admin -> admin.describeCluster().nodes().get().size() == 3);
    try (var admin = Admin.create(asAdmin)) {
      var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
      admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(user, scram, password))).all().get();
      admin.createAcls(List.of(
          allow(ResourceType.TOPIC, topic, AclOperation.WRITE),
          allow(ResourceType.TOPIC, topic, AclOperation.READ),
          allow(ResourceType.GROUP, group, AclOperation.READ))).all().get();
      var created = new NewTopic(topic, partitions, (short) 3).configs(Map.of("min.insync.replicas", "2"));
      admin.createTopics(List.of(created)).all().get();
    }
    var login = "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";";
    var asUser = with(asAdmin, Map.of("sasl.jaas.config", login.formatted(user, password)));
    // The topic was created last. So a broker that serves its partitions also has the user and the ACLs.
    var ends = new HashMap<TopicPartition, OffsetSpec>();
    for (int partition = 0; partition < partitions; partition++) ends.put(new TopicPartition(topic, partition), OffsetSpec.latest());
    waitForAdmin("the user reaches all partitions", asUser, admin -> admin.listOffsets(ends).all().get().size() == partitions);
    checkAclsEnforced(asUser);
    return asUser;
  }

  private static AclBinding allow(ResourceType type, String name, AclOperation operation) {
    var entry = new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW);
    return new AclBinding(new ResourcePattern(type, name, PatternType.LITERAL), entry);
  }

  private static void checkAclsEnforced(Properties asUser) throws Exception {
    try (var admin = Admin.create(asUser)) {
      admin.createTopics(List.of(new NewTopic("forbidden", 1, (short) 3))).all().get();
      throw new IllegalStateException("the cluster enforces no ACLs: the user has created a topic");
    } catch (ExecutionException error) {
      if (!(error.getCause() instanceof TopicAuthorizationException)) throw error;
    }
  }

  private ProductionLoad(Properties client, Path eventsFile) throws Exception {
    events = Files.readAllLines(eventsFile).stream().map(line -> line.substring(1).getBytes()).toArray(byte[][]::new);
    var writing = with(client, Map.of("compression.type", "zstd", "enable.idempotence", "true"));
    producer = new KafkaProducer<>(writing, new ByteArraySerializer(), new ByteArraySerializer());
    warmUpProducer = new KafkaProducer<>(with(writing, Map.of("linger.ms", "0")), new ByteArraySerializer(), new ByteArraySerializer());
    var reading = with(client, Map.of("group.id", group, "auto.offset.reset", "earliest"));
    for (int index = 0; index < members; index++) {
      int member = index;
      new Thread(() -> consume(reading, member)).start();
    }
    waitUntil("each consumer has its partitions", () -> {
      for (int member = 0; member < members; member++) if (assigned.get(member) != partitions / members) return false;
      return true;
    });
  }

  /** A latency starts when the record is due, so a stall counts for each record that it has held back. */
  private String send(KafkaProducer<byte[], byte[]> through, double recordsPerSecond, double seconds) throws Exception {
    Callback acknowledged = (stored, error) -> {
      if (error != null) fail(error);
    };
    latencies = new AtomicIntegerArray(buckets);
    through.partitionsFor(topic);
    long sentBefore = sent;
    long start = System.nanoTime();
    for (long now = start; now - start < seconds * 1e9; now = System.nanoTime()) {
      long due = recordsPerSecond == 0 ? now : start + (long) ((sent - sentBefore) * 1e9 / recordsPerSecond);
      if (due > now || sent - received.get() >= lagMax) {
        LockSupport.parkNanos(1_000_000);
        continue;
      }
      sent++;
      dueNanos.lazySet((int) (sent % dueNanos.length()), due);
      through.send(new ProducerRecord<>(topic, valueOf(sent)), acknowledged);
    }
    through.flush();
    waitUntil("the consumers have all " + sent + " records", () -> received.get() >= sent);
    double tookSeconds = (System.nanoTime() - start) / 1e9;
    if (received.get() != sent || receivedSum.get() != sent * (sent + 1) / 2)
      throw new IllegalStateException("the " + received + " received records are not the " + sent + " sent ones");
    long records = sent - sentBefore;
    var result = "{\"records\":%d,\"seconds\":%s,\"p50Ms\":%s,\"p99Ms\":%s}";
    return result.formatted(records, tookSeconds, latencyMsAt(0.5 * records), latencyMsAt(0.99 * records));
  }

  private byte[] valueOf(long number) {
    var event = events[(int) (number % events.length)];
    var value = Arrays.copyOf(prefix, prefix.length + event.length);
    for (int at = digitsEnd - 1; number > 0; at--, number /= 10) value[at] = (byte) ('0' + number % 10);
    System.arraycopy(event, 0, value, prefix.length, event.length);
    return value;
  }

  private double latencyMsAt(double rank) {
    int bucket = 0;
    for (long below = latencies.get(0); below < rank; below += latencies.get(bucket)) bucket++;
    return (bucket + 1) * bucketNanos / 1e6;
  }

  private void consume(Properties settings, int member) {
    var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    consumer.subscribe(List.of(topic));
    while (true) {
      var records = consumer.poll(Duration.ofMillis(500));
      long now = System.nanoTime();
      long sum = 0;
      for (var record : records) {
        long number = checkedNumberOf(record);
        long nanos = now - dueNanos.get((int) (number % dueNanos.length()));
        latencies.incrementAndGet((int) Math.min(buckets - 1, nanos / bucketNanos));
        sum += number;
      }
      receivedSum.addAndGet(sum);
      received.addAndGet(records.count());
      if (records.isEmpty()) assigned.set(member, consumer.assignment().size());
    }
  }

  private long checkedNumberOf(ConsumerRecord<byte[], byte[]> record) {
    var value = record.value();
    long number = 0;
    for (int at = digitsStart; at < digitsEnd; at++) number = number * 10 + value[at] - '0';
    var event = events[(int) (number % events.length)];
    if (!Arrays.equals(value, prefix.length, value.length, event, 0, event.length))
      throw new IllegalStateException("this record was not sent: " + new String(value));
    if (lastNumbers.getAndSet(record.partition(), number) >= number)
      throw new IllegalStateException("record " + number + " is repeated or out of order in partition " + record.partition());
    return number;
  }

  private interface AdminCheck {
    boolean holds(Admin admin) throws Exception;
  }

  /** Each attempt has a new client, because a client does not recover from a login that came too early. */
  private static void waitForAdmin(String sentence, Properties settings, AdminCheck check) throws Exception {
    long start = System.nanoTime();
    while (true) {
      ExecutionException failure = null;
      try (var admin = Admin.create(settings)) {
        if (check.holds(admin)) return;
      } catch (ExecutionException error) {
        failure = error;
      }
      if (System.nanoTime() - start > waitNanosMax) throw new IllegalStateException("timed out before " + sentence, failure);
      Thread.sleep(1000);
    }
  }

  private static void waitUntil(String sentence, Callable<Boolean> condition) throws Exception {
    for (long start = System.nanoTime(); !condition.call(); Thread.sleep(2))
      if (System.nanoTime() - start > waitNanosMax) throw new IllegalStateException("timed out before " + sentence);
  }

  private static Properties with(Properties settings, Map<String, String> additional) {
    var all = new Properties();
    all.putAll(settings);
    all.putAll(additional);
    return all;
  }

  private static void fail(Throwable error) {
    error.printStackTrace();
    Runtime.getRuntime().halt(1);
  }
}
