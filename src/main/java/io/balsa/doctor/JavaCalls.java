package io.balsa.doctor;

import io.balsa.data.Text;
import io.balsa.doctor.ClusterFacts.Member;
import io.balsa.doctor.Finding.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Phrases the doctor's repair steps as calls of the {@code io.balsa.jdk} API or as manual actions.
 * It serves users who embed Balsa in an application and do not have the command-line tool.
 */
public record JavaCalls() implements Tools {
  @Override
  public Tools at(String url) {
    return this;
  }

  @Override
  public Step remove(Member member) {
    return call("remove(\"%s\")", member.reference());
  }

  @Override
  public Step addLearner(Member member) {
    return call("addLearner(\"%s\", \"%s\")", member.name(), member.peerUrls().get(0));
  }

  @Override
  public Step promote(Member member) {
    return call("promote(\"%s\") when it has caught up", member.name());
  }

  private static Step call(String method, Object... arguments) {
    return Step.todo("On a healthy member, call members()." + Text.format(method, arguments));
  }

  @Override
  public Step moveAside(String dataDir) {
    return Step.todo(Text.format("Rename %1$s/member to %1$s/member.old", dataDir));
  }

  @Override
  public Optional<Step> recover(String dataDir) {
    return Optional.empty();
  }

  @Override
  public Step explainFailedStart() {
    return Step.todo("If it stops again, its log and the exception of start() or ended() say why");
  }

  @Override
  public List<Step> unpark(List<String> machines) {
    List<Step> steps = new ArrayList<>();
    for (String machine : machines) {
      steps.add(
          Step.todo(
              Text.format(
                  "Call list(\"balsa/machine/%s/parked/\"): it has the reason of each timer",
                  machine)));
    }
    steps.add(
        Step.todo(
            "Fix the cause. Then, at a client URL, retry each timer with POST /v1/machines/NAME/parked/retry?timer=TIMER, or drop it with DELETE /v1/machines/NAME/parked?timer=TIMER"));
    return steps;
  }

  @Override
  public String machineRemoval() {
    return "DELETE /v1/machines/NAME";
  }
}
