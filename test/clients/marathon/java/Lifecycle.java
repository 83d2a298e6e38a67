import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import mesosphere.marathon.client.Marathon;
import mesosphere.marathon.client.MarathonClient;
import mesosphere.marathon.client.MarathonException;
import mesosphere.marathon.client.model.v2.App;
import mesosphere.marathon.client.model.v2.Group;
import mesosphere.marathon.client.model.v2.Task;

/** Tests an app's lifecycle with the client from Maven Central. Takes Marathon's URL, and exits 0 on success. */
public final class Lifecycle {
  private static final String ID = "/java/app";
  private static final long TIMEOUT_MS = 40_000;
  private static Marathon marathon;

  private interface Condition {
    boolean holds() throws MarathonException;
  }

  private interface Call {
    void run() throws MarathonException;
  }

  public static void main(String[] args) throws Exception {
    marathon = MarathonClient.getInstance(args[0]);
    check("the framework", !marathon.getServerInfo().getFrameworkId().isEmpty());
    check("the leader", marathon.getServerInfo().getLeader().contains(":"));

    App app = small("sleep 1000");
    app.setId(ID);
    app.setInstances(1);
    app.setLabels(Map.of("owner", "java"));
    app.setConstraints(List.of(List.of("hostname", "LIKE", ".*")));
    check("the version", !marathon.createApp(app).getVersion().isEmpty());
    settled();
    check("one task", running().size() == 1);
    check("the label", only(marathon.getApps(Map.of("label", "owner==java")).getApps()).getId().equals(ID));

    App scaled = new App();
    scaled.setInstances(3);
    deployed(marathon.updateApp(ID, scaled, false).getDeploymentId());
    check("three tasks", running().size() == 3);

    Set<String> before = running();
    App changed = new App();
    changed.setEnv(Map.of("NEW", "1"));
    deployed(marathon.updateApp(ID, changed, false).getDeploymentId());
    check("other tasks", disjoint(before, running()));
    check("the variable", marathon.getApp(ID).getApp().getEnv().equals(Map.of("NEW", "1")));
    Collection<String> versions = marathon.getAppVersions(ID).getVersions();
    check("three versions", versions.size() == 3);
    check("the first version", marathon.getAppVersion(ID, new ArrayList<>(versions).get(2)).getInstances() == 1);

    before = running();
    deployed(marathon.restartApp(ID, false).getDeploymentId());
    check("other tasks again", disjoint(before, running()));

    String victim = running().iterator().next();
    check("the killed task", marathon.deleteAppTask(ID, victim, "false").getTask().getId().equals(victim));
    waitFor("a new task", () -> running().size() == 3 && !running().contains(victim));

    App oversized = new App();
    oversized.setCpus(10_000.0);
    String deployment = marathon.updateApp(ID, oversized, true).getDeploymentId();
    waitFor("the queue", () -> marathon.getQueue().getQueue().stream().anyMatch(e -> ID.equals(e.getApp().getId())));
    deployed(marathon.cancelDeploymentAndRollback(deployment).getDeploymentId());
    check("three tasks after the rollback", running().size() == 3);

    Group group = new Group();
    group.setId("/java/group");
    App one = small("sleep 1000");
    one.setId("one");
    group.setApps(List.of(one));
    deployed(marathon.createGroup(group).getDeploymentId());
    check("the group's app", only(marathon.getGroup("/java/group").getApps()).getId().equals("/java/group/one"));
    deployed(marathon.deleteGroup("/java/group", false).getDeploymentId());

    App wrong = small("x");
    wrong.setId("/java/wrong");
    wrong.setInstances(-1);
    expectRejected(422, () -> marathon.createApp(wrong));
    deployed(marathon.deleteApp(ID).getDeploymentId());
    expectRejected(404, () -> marathon.getApp(ID));
    System.out.println("done");
  }

  private static App small(String command) {
    App app = new App();
    app.setCmd(command);
    app.setCpus(0.05);
    app.setMem(32.0);
    return app;
  }

  private static Set<String> running() throws MarathonException {
    return marathon.getAppTasks(ID).getTasks().stream()
        .filter(task -> "TASK_RUNNING".equals(task.getState()))
        .map(Task::getId)
        .collect(Collectors.toSet());
  }

  private static void deployed(String id) throws Exception {
    waitFor("deployment " + id, () -> marathon.getDeployments().stream().noneMatch(each -> id.equals(each.getId())));
  }

  private static void settled() throws Exception {
    waitFor("all deployments", () -> marathon.getDeployments().isEmpty());
  }

  private static void waitFor(String what, Condition condition) throws Exception {
    long endMs = System.currentTimeMillis() + TIMEOUT_MS;
    while (!condition.holds()) {
      if (System.currentTimeMillis() > endMs) throw new IllegalStateException("timed out waiting for " + what);
      Thread.sleep(100);
    }
  }

  private static void expectRejected(int status, Call call) {
    try {
      call.run();
    } catch (MarathonException error) {
      check("status " + status + ", not " + error.getStatus(), error.getStatus() == status);
      return;
    }
    throw new IllegalStateException("the request succeeded, expected status " + status);
  }

  private static <T> T only(Collection<T> all) {
    check("exactly one result", all.size() == 1);
    return all.iterator().next();
  }

  private static boolean disjoint(Set<String> some, Set<String> others) {
    Set<String> both = new HashSet<>(some);
    both.retainAll(others);
    return both.isEmpty();
  }

  private static void check(String what, boolean holds) {
    if (!holds) throw new IllegalStateException("check failed: " + what);
  }
}
