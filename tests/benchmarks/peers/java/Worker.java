import com.zaxxer.hikari.HikariDataSource;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.sql.DataSource;

/** Runs and times the operations that arrive on standard input. workers.py describes the protocol. */
abstract class Worker {
  private static final String COMMENT = "ตรวจแล้วครบถ้วนตามหลักเกณฑ์และวิธีการ";

  /** Starts a case and returns its ID. */
  abstract String start(Map<String, Object> variables);

  /** Returns the ID of a case's only open task. */
  abstract String task(String caseId);

  abstract void complete(String taskId, Map<String, Object> variables);

  /** Returns the case IDs of a group's oldest unassigned tasks. */
  abstract List<String> inbox(String group, int pageSize);

  /** Returns the numbers of open tasks, and of completed tasks and completed cases in the history. */
  abstract List<Long> counts();

  abstract String version();

  /** Returns HikariCP with its default settings, which is the pool of all the engines' Spring Boot starters. */
  static DataSource pool(String url) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    return pool;
  }

  void serve() throws Exception {
    BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    System.out.println("ready");
    for (String request = requests.readLine(); request != null; request = requests.readLine()) {
      List<String> fields = List.of(request.split("\t"));
      List<Callable<String>> operations = new ArrayList<>();
      for (String operation : fields.subList(1, fields.size())) {
        operations.add(() -> timed(operation.split(" ")));
      }
      ExecutorService threads = Executors.newFixedThreadPool(Integer.parseInt(fields.get(0)));
      List<Future<String>> futures = threads.invokeAll(operations);
      threads.shutdown();
      List<String> answers = new ArrayList<>();
      for (Future<String> future : futures) {
        answers.add(future.get());
      }
      System.out.println(String.join("\t", answers));
    }
  }

  private String timed(String[] words) {
    long began = System.nanoTime();
    List<?> result = perform(words);
    StringBuilder answer = new StringBuilder().append(System.nanoTime() - began);
    result.forEach(word -> answer.append(' ').append(word));
    return answer.toString();
  }

  private List<?> perform(String[] words) {
    return switch (words[0]) {
      case "start" -> List.of(start(Map.of("planners", words[1], "governor", words[2])));
      case "task" -> List.of(task(words[1]));
      case "complete" -> {
        complete(words[1], Map.of("approved", true, "comment", COMMENT));
        yield List.of();
      }
      case "inbox" -> inbox(words[1], Integer.parseInt(words[2]));
      case "counts" -> counts();
      case "version" -> List.of(version());
      default -> throw new IllegalArgumentException("Expected a known operation, but got " + words[0]);
    };
  }
}
