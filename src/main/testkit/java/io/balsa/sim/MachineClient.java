package io.balsa.sim;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Once;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.function.Function;

/**
 * Sends the application's commands and queries, one at a time. It repeats a command under its
 * session until it is answered, and sometimes once more. Without a session it sends each once.
 */
final class MachineClient extends SimClient {
  private final SimMachine machine;
  private final long session; // 0 for none.
  private final Deque<Object> setUp;
  private long sequence;
  private Request.MachineCommand command; // Null while none is under way.
  private long since;
  private Reply lastReply;

  MachineClient(Simulation world, SimMachine machine, long seed, long session, List<?> setUp) {
    super(world, "session %x".formatted(session), seed);
    this.machine = machine;
    this.session = session;
    this.setUp = new ArrayDeque<>(setUp);
  }

  /** Why it has not finished; null if it has. */
  String unfinished() {
    return command == null
        ? null
        : "command %s is not answered: %s"
            .formatted(Effect.shown(command.command().toString(), 0), lastReply);
  }

  @Override
  void begin() {
    // Bursts put several commands into one batch.
    int thinkMillis = random.nextBoolean() ? 0 : random.nextInt(2 * world.options.thinkMillis());
    timeline.after(thinkMillis * Timeline.MILLIS, this::act);
  }

  private void act() {
    Application application = machine.application;
    if (world.isOver()) {
      return;
    }
    if (!setUp.isEmpty()) {
      submit(encode("a set-up command", any -> setUp.remove()));
    } else if (!machine.oracle.isSetUp() || !connect()) {
      timeline.after(100 * Timeline.MILLIS, this::act);
    } else if (application.queries() != null && random.nextInt(4) == 0) {
      query(encode("the next query", application.queries()));
    } else {
      submit(encode("the next command", application.commands()));
    }
  }

  private Bytes encode(String what, Function<Random, ?> source) {
    try {
      return machine.watchdog.call(
          "creating " + what,
          () -> Bytes.copyOf(machine.releases.type().codec().encode(source.apply(random))));
    } catch (RuntimeException e) {
      throw new MachineDefect("creating or encoding " + what + " failed: " + e, e);
    }
  }

  private long timeout() {
    return 200 + random.nextInt(2_000);
  }

  private void submit(Bytes encoded) {
    sequence++;
    command =
        session == 0
            ? new Request.MachineCommand(machine.name(), unique(encoded), null)
            : new Request.MachineCommand(machine.name(), encoded, new Once(session, sequence));
    since = world.knownRevision();
    send();
  }

  /** The same JSON, with its number in trailing white space. */
  private Bytes unique(Bytes json) {
    return json.append(
        Bytes.utf8(Long.toBinaryString(sequence).replace('0', ' ').replace('1', '\t')));
  }

  private void send() {
    if (connect()) {
      ask(command, timeout(), this::answered);
    } else {
      timeline.after(Timeline.SECONDS, this::send);
    }
  }

  private void answered(Reply reply) {
    lastReply = reply;
    Reply expected = machine.oracle.replyTo(command);
    boolean isTrue =
        reply instanceof Reply.Refused refused && expected instanceof Reply.Refused first
            ? refused.refusal() == first.refusal()
            : reply != null && reply.equals(expected);
    Violation.unless(
        isTrue || !isFromMachine(reply), "%s is answered %s, not %s", command, reply, expected);
    if (reply instanceof Reply.Done done) {
      Violation.unless(done.revision() >= since, "%s is answered before %d", command, since);
      world.know(done.revision());
      world.coverage.writesAcknowledged++;
    }
    if (session == 0 && !isTrue && reply instanceof Reply.Refused refused && !refused.unknown()) {
      machine.oracle.refused(command.command());
    }
    if (session != 0 && (!isTrue || random.nextInt(10) == 0)) {
      timeline.after((1 + random.nextInt(300)) * Timeline.MILLIS, this::send);
    } else {
      command = null;
      begin();
    }
  }

  private void query(Bytes query) {
    long known = world.knownRevision();
    ask(
        new Request.MachineQuery(machine.name(), query),
        timeout(),
        reply -> {
          if (isFromMachine(reply)) {
            machine.oracle.answered(query, reply, known);
          }
          if (reply instanceof Reply.Done done) {
            world.know(done.revision());
            world.coverage.count(Rare.QUERY_ANSWERED);
          }
          begin();
        });
  }

  private static boolean isFromMachine(Reply reply) {
    return reply instanceof Reply.Done
        || (reply instanceof Reply.Refused refused && refused.refusal() == Refusal.COMMAND_REFUSED);
  }
}
