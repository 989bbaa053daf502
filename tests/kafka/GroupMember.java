// A member of a consumer group that prints "record PARTITION OFFSET KEY" for each record, until SIGTERM.
// Arguments: the topics with commas between, and consumer properties as KEY=VALUE.
//
// Kafka's VerifiableConsumer is no substitute: it does not commit when partitions are revoked, and so causes
// repeats in a cooperative rebalance.
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

public class GroupMember {
  static volatile boolean isStopping = false;

  public static void main(String[] arguments) {
    var properties = new Properties();
    for (int i = 1; i < arguments.length; ++i) {
      properties.put(arguments[i].split("=")[0], arguments[i].split("=")[1]);
    }
    var closed = new CompletableFuture<Void>();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> {
      isStopping = true;
      closed.join();
    }));
    try (var consumer = new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(arguments[0].split(",")), new ConsumerRebalanceListener() {
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) { consumer.commitSync(); }
        public void onPartitionsLost(Collection<TopicPartition> partitions) {}
      });
      while (!isStopping) {
        for (var one : consumer.poll(Duration.ofMillis(50))) {
          System.out.println("record " + one.partition() + " " + one.offset() + " " + one.key());
        }
      }
    } finally {
      closed.complete(null);
    }
  }
}
