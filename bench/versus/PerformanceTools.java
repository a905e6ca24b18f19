import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.Arrays;
import org.apache.kafka.tools.ProducerPerformance;
import org.apache.kafka.tools.ShareConsumerPerformance;

/**
 * Runs Kafka's performance tools in one process, which stays warm. A line is `produce` or `share` with the arguments of the tool.
 * The line `done` follows its output.
 */
public class PerformanceTools {
  public static void main(String[] parameters) throws Exception {
    var input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      run(line.split(" "));
      System.out.println("done");
    }
  }

  private static void run(String[] words) {
    var rest = Arrays.copyOfRange(words, 1, words.length);
    try {
      if (words[0].equals("produce")) ProducerPerformance.main(rest);
      else ShareConsumerPerformance.main(rest);
    } catch (Exception error) {
      error.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }
}
