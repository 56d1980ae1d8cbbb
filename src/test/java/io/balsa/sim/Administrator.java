package io.balsa.sim;

import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Simulates the operator of a {@link MembershipWorld}. The operator knows only what members and
 * their logs report. Following the manual, the operator removes dead or rejected members and adds
 * their hosts again.
 */
final class Administrator {
  private static final long TIMEOUT_MILLIS = 3_000;
  private static final long DEAD_NANOS = 3 * Timeline.SECONDS;

  private final MembershipWorld world;
  private final Map<SimHost, Long> downSince = new HashMap<>();

  Administrator(MembershipWorld world) {
    this.world = world;
  }

  void begin() {
    for (SimHost host : world.hosts) {
      if (host.process == null) {
        downSince.putIfAbsent(host, world.timeline.now());
      } else {
        downSince.remove(host);
      }
    }
    if (world.random.nextInt(10) == 0) {
      withMembers(this::repair);
    }
    world.timeline.after(100 * Timeline.MILLIS, this::begin);
  }

  /**
   * Fetches the member list from any member. With two histories, an operator must choose one first.
   */
  private void withMembers(BiConsumer<SimEngine, List<Reply.Member>> action) {
    List<SimProcess> running =
        world.running().stream()
            .filter(each -> world.histories.living().contains(each.disk.history))
            .toList();
    if (running.isEmpty() || world.histories.living().size() > 1) {
      return;
    }
    SimProcess asked = world.any(running);
    asked.engine.call(
        new Request.MemberList(true),
        TIMEOUT_MILLIS,
        reply -> {
          if (reply instanceof Reply.Members list && asked.isAlive()) {
            action.accept(asked.engine, list.members());
          }
        });
  }

  private void repair(SimEngine asked, List<Reply.Member> members) {
    for (Reply.Member member : members) {
      List<SimHost> hosts = world.wanted(member.name());
      if (hosts.stream().allMatch(host -> host.refusal != null || runsAsAnother(host, member))) {
        change(asked, new Request.MemberRemove(id(member), false));
      } else if (member.learner()
          && !world.isDiscovered
          && voters(members) < world.founderCount()) {
        change(asked, new Request.MemberPromote(id(member)));
      }
    }
    for (SimHost host : world.wanted()) {
      if (host.engine() != null
          && host.disk.history == null
          && host.engine().identity.clusterId() != asked.identity.clusterId()) {
        host.refusal = "waits for founders that it does not find";
      }
      boolean isListed = members.stream().anyMatch(member -> member.name().equals(host.name));
      if (host.refusal != null && world.wanted(host.name).size() > 1) {
        host.stop();
      } else if (host.refusal != null && !isListed) {
        add(asked, host);
      }
    }
  }

  /** A host that was not added takes the id of a member that has its address. */
  private static boolean runsAsAnother(SimHost host, Reply.Member member) {
    return host.engine() != null
        && host.disk.history != null
        && host.engine().identity.memberId() != member.id();
  }

  private void add(SimEngine asked, SimHost host) {
    if (world.isDiscovered) {
      startEmpty(host);
      return;
    }
    asked.call(
        new Request.MemberAdd(host.name, List.of(host.url), true),
        TIMEOUT_MILLIS,
        reply -> {
          if (reply instanceof Reply.Members && host.isWanted()) {
            startEmpty(host);
          }
        });
  }

  private void startEmpty(SimHost host) {
    world.count("repaired");
    host.replaceDisk(world.emptyDisk());
    host.isNew = world.isDiscovered;
    host.listsFounders = false;
    host.moreFounders = List.of();
    host.release = world.newestRelease();
    host.restart();
  }

  void remove(String name) {
    withMembers((asked, members) -> change(asked, new Request.MemberRemove(name, false)));
  }

  /** Removes, demotes, swaps or promotes members at random, as a careless operator would. */
  void meddle(boolean thenLeaves) {
    withMembers(
        (asked, members) -> {
          Reply.Member one = world.any(members);
          Reply.Member other =
              members.stream().filter(Reply.Member::learner).findFirst().orElse(one);
          change(
              asked,
              switch (world.random.nextInt(world.isDiscovered ? 3 : 4)) {
                case 0 -> new Request.MemberRemove(id(one), false);
                case 1 -> new Request.MemberDemote(id(one), "");
                case 2 -> new Request.MemberDemote(id(one), id(other));
                default -> new Request.MemberPromote(id(one));
              });
          if (thenLeaves && voters(members) > 2) {
            world.timeline.after(
                world.millis(12), () -> world.wanted(one.name()).forEach(world::retire));
          }
        });
  }

  private void change(SimEngine asked, Request request) {
    long sinceNanos = world.timeline.now() - DEAD_NANOS;
    asked.call(
        world.flaw.asked(request),
        TIMEOUT_MILLIS,
        reply -> {
          if (!(reply instanceof Reply.Members after)) {
            return;
          }
          world.count(
              request instanceof Request.MemberDemote demote && !demote.successor().isEmpty()
                  ? "MemberSwap"
                  : request.getClass().getSimpleName());
          List<Reply.Member> voters =
              after.members().stream().filter(each -> !each.learner()).toList();
          long dead = voters.stream().filter(voter -> isDead(voter, sinceNanos)).count();
          Violation.unless(
              2 * dead < voters.size(),
              "%s has lost the quorum: %d of %d voters were dead",
              request,
              dead,
              voters.size());
        });
  }

  private boolean isDead(Reply.Member member, long sinceNanos) {
    return world.hosts.stream()
        .filter(host -> host.name.equals(member.name()))
        .allMatch(host -> downSince.getOrDefault(host, Long.MAX_VALUE) <= sinceNanos);
  }

  private static long voters(List<Reply.Member> members) {
    return members.stream().filter(member -> !member.learner()).count();
  }

  private static String id(Reply.Member member) {
    return Long.toHexString(member.id());
  }
}
