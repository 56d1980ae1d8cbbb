package io.balsa.doctor;

import io.balsa.data.Text;
import io.balsa.doctor.ClusterFacts.Member;
import io.balsa.doctor.Finding.Step;
import java.util.ArrayList;
import java.util.List;

/** The steps by which a member gets its data from the others. */
final class RejoinSteps {
  static final String AS_EXISTING = "initial-cluster-state=existing";

  private RejoinSteps() {}

  /**
   * For a member that has lost its data. It needs a new id, because it would vote without what it
   * has forgotten.
   *
   * @param dataDirs where it had them, with the member stopped; they are kept under another name
   */
  static List<Step> replace(ClusterFacts facts, Tools given, Member member, List<String> dataDirs) {
    Tools tools = given.atOtherMember(facts, member.id());
    List<Step> steps = new ArrayList<>();
    steps.add(tools.remove(member));
    steps.addAll(join(facts, tools, member, dataDirs));
    return steps;
  }

  /** For a member that is not in the cluster any more. */
  static List<Step> join(ClusterFacts facts, Tools tools, Member member, List<String> dataDirs) {
    List<Step> steps = new ArrayList<>();
    dataDirs.stream().map(tools::moveAside).forEach(steps::add);
    if (facts.isManaged()) {
      steps.add(
          Step.todo(Text.format("Start %s: it joins as a new member by itself", member.name())));
      return steps;
    }
    steps.add(tools.addLearner(member));
    steps.add(Step.todo(Text.format("Start %s with %s", member.label(), AS_EXISTING)));
    steps.add(tools.promote(member));
    return steps;
  }
}
