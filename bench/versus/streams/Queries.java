import com.fasterxml.jackson.databind.*;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.*;
import java.time.Duration;
import java.util.*;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;

/** The queries of queries.ts in Kafka Streams, exactly once, with its default stores and cache. */
public class Queries {
  static final ObjectMapper mapper = new ObjectMapper();
  static final Serde<String> text = Serdes.String();
  static final Serde<JsonNode> json = Serdes.serdeFrom((topic, value) -> {
    try {
      return value == null ? null : mapper.writeValueAsBytes(value);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }, (topic, bytes) -> {
    try {
      return bytes == null ? null : mapper.readTree(bytes);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  });

  public static void main(String[] arguments) throws Exception {
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    KafkaStreams streams = null;
    for (String line; (line = input.readLine()) != null; ) {
      String[] words = line.split(" ");
      if (streams != null) streams.close();
      if (words[0].equals("stop")) break;
      Properties settings = new Properties();
      settings.put("application.id", words[1]);
      settings.put("bootstrap.servers", arguments[0]);
      settings.put("state.dir", arguments[1]);
      settings.put("processing.guarantee", "exactly_once_v2");
      settings.put("default.key.serde", Serdes.StringSerde.class);
      settings.put("default.value.serde", Serdes.StringSerde.class);
      StreamsBuilder builder = new StreamsBuilder();
      build(builder, words[0]).mapValues(value -> value == null ? null : value.toString()).to(words[1] + "-out");
      streams = new KafkaStreams(builder.build(), settings);
      streams.start();
    }
  }

  static KStream<String, ?> build(StreamsBuilder builder, String query) {
    Consumed<String, JsonNode> events = Consumed.with(text, json);
    Grouped<String, Long> numbers = Grouped.with(text, Serdes.Long());
    Duration tenSeconds = Duration.ofSeconds(10);
    Duration grace = Duration.ofHours(1);
    switch (query) {
      case "words":
        return builder.<String, String>stream("lines").flatMapValues(line -> Arrays.asList(line.split(" ")))
            .groupBy((key, word) -> word).count().toStream();
      case "q1":
        return builder.stream("bids", events).map((key, bid) ->
            KeyValue.pair(bid.get("id").asText(), ((ObjectNode) bid).put("price", bid.get("price").asLong() * 908 / 1000)));
      case "q3": {
        Set<String> states = Set.of("OR", "ID", "CA");
        KTable<String, JsonNode> sellers = builder.table("persons", events).filter((key, person) -> states.contains(person.get("state").asText()));
        return builder.table("auctions", events).filter((key, auction) -> auction.get("category").asInt() == 10)
            .join(sellers, (JsonNode auction) -> auction.get("seller").asText(),
                (auction, person) -> person.get("name").asText() + " " + person.get("state").asText())
            .toStream();
      }
      case "q5":
        return builder.stream("bids", events).groupByKey()
            .windowedBy(TimeWindows.ofSizeWithNoGrace(tenSeconds).advanceBy(Duration.ofSeconds(2))).count().toStream()
            .groupBy((key, count) -> String.valueOf(key.window().start()), numbers).reduce(Math::max).toStream();
      case "q7":
        return builder.stream("bids", events).mapValues(bid -> bid.get("price").asLong()).groupBy((key, price) -> "all", numbers)
            .windowedBy(TimeWindows.ofSizeAndGrace(tenSeconds, grace)).reduce(Math::max)
            .toStream((key, price) -> String.valueOf(key.window().start()));
      case "q8":
        return builder.stream("persons", events)
            .join(builder.stream("auctions", events).selectKey((key, auction) -> auction.get("seller").asText()),
                (person, auction) -> auction.get("id").asText() + " " + person.get("name").asText(),
                JoinWindows.ofTimeDifferenceAndGrace(tenSeconds, grace), StreamJoined.with(text, json, json))
            .selectKey((key, pair) -> pair);
      default:
        throw new IllegalArgumentException(query);
    }
  }
}
