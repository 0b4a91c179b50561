import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.camunda.bpm.engine.ProcessEngine;
import org.camunda.bpm.engine.impl.cfg.StandaloneProcessEngineConfiguration;
import org.camunda.bpm.engine.impl.persistence.StrongUuidGenerator;
import org.camunda.bpm.engine.task.Task;

/** Camunda 7, embedded, with full history and with the pool and the IDs that its Spring Boot starter uses. */
public class CamundaWorker extends Worker {
  private final ProcessEngine engine;

  CamundaWorker(String url, Path diagram) throws Exception {
    StandaloneProcessEngineConfiguration configuration = new StandaloneProcessEngineConfiguration();
    configuration.setDataSource(pool(url));
    configuration.setIdGenerator(new StrongUuidGenerator());
    configuration.setDatabaseSchemaUpdate("true");
    configuration.setHistory("full");
    configuration.setEnforceHistoryTimeToLive(false);
    configuration.setJobExecutorActivate(false);
    configuration.setMetricsEnabled(false);
    configuration.setTaskMetricsEnabled(false);
    engine = configuration.buildProcessEngine();
    engine.getRepositoryService().createDeployment().addString("approval.bpmn", Files.readString(diagram)).deploy();
  }

  public static void main(String[] arguments) throws Exception {
    new CamundaWorker(arguments[0], Path.of(arguments[1])).serve();
  }

  @Override
  String start(Map<String, Object> variables) {
    return engine.getRuntimeService().startProcessInstanceByKey("approval", variables).getId();
  }

  @Override
  String task(String caseId) {
    return engine.getTaskService().createTaskQuery().processInstanceId(caseId).singleResult().getId();
  }

  @Override
  void complete(String taskId, Map<String, Object> variables) {
    engine.getTaskService().complete(taskId, variables);
  }

  @Override
  List<String> inbox(String group, int pageSize) {
    List<Task> tasks = engine.getTaskService().createTaskQuery()
        .taskCandidateGroup(group).orderByTaskCreateTime().asc().listPage(0, pageSize);
    return tasks.stream().map(Task::getProcessInstanceId).toList();
  }

  @Override
  List<Long> counts() {
    return List.of(
        engine.getTaskService().createTaskQuery().count(),
        engine.getHistoryService().createHistoricTaskInstanceQuery().finished().count(),
        engine.getHistoryService().createHistoricProcessInstanceQuery().finished().count());
  }

  @Override
  String version() {
    return ProcessEngine.class.getPackage().getImplementationVersion();
  }
}
