package io.balsa.sim;

import io.balsa.data.Bytes;
import io.balsa.engine.ClusterVersion;
import io.balsa.engine.DiskInput;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.PeerInput;
import io.balsa.engine.RaftInput;
import io.balsa.engine.SnapshotIo;
import io.balsa.engine.disk.SnapshotCopy;
import io.balsa.engine.membership.identity.PeerGate;
import io.balsa.engine.membership.identity.PeerGate.Rival;
import io.balsa.engine.membership.identity.PeerGate.Ruling;
import io.balsa.engine.membership.identity.PeerGate.Verdict;
import io.balsa.engine.replica.snapshot.MemberStart;
import io.balsa.engine.request.Reply;
import io.balsa.net.ConnectFailure;
import io.balsa.raft.message.Message;
import io.balsa.storage.Identity;
import io.balsa.storage.file.StorageException;
import io.balsa.wire.Frame;
import io.balsa.wire.Wire;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * Simulates the peer transport of a {@link SimProcess}. A stream connects to whichever process
 * currently has the target address, and the production {@link PeerGate} decides whether to accept
 * it.
 */
final class SimStreams {
  private static final long REDIAL_NANOS = 300 * Timeline.MILLIS;

  /** The state of the outbound connection to one member. */
  private static final class Link {
    List<String> said = List.of();
    List<String> sighted = List.of();
    String url = ""; // The address that was dialled last.
    int attempts;
    long downSinceMillis;
    boolean isCalling;
    long dueNanos;
    Stream stream; // Null while there is none.
  }

  private static final class Stream {
    final SimStreams from;
    final SimStreams to;
    Frame.Hello hello; // The last one sent.
    long arrivalNanos;
    boolean isOpen = true;

    Stream(SimStreams from, SimStreams to, Frame.Hello hello) {
      this.from = from;
      this.to = to;
      this.hello = hello;
    }
  }

  final PeerGate gate;

  private final SimProcess process;
  private final SimEngine engine;
  private final HostWorld world;
  private final long self;
  private final Map<Long, Link> links = new TreeMap<>();
  private final Map<Long, Long> transfers = new TreeMap<>(); // How many have begun, by member.
  private final Map<Long, Stream> inbound = new TreeMap<>();
  private final Map<Long, Runnable> imports = new TreeMap<>(); // By ticket.
  private List<MemberInfo> members = List.of();
  private Set<Long> callersFirst = Set.of();
  private Set<Long> sighted = Set.of();
  private int clusterVersion = ClusterVersion.FIRST;
  private long tickets;

  SimStreams(SimProcess process, SimEngine engine, MemberStart start) {
    this.process = process;
    this.engine = engine;
    this.world = process.host.world;
    this.self = engine.identity.memberId();
    this.gate = start.gate(engine::toDisk);
  }

  void handle(PeerInput input) {
    if (input instanceof PeerInput.Send send && !gate.isDisqualified()) {
      send.messages().forEach(this::send);
    } else if (input instanceof PeerInput.Members now) {
      members(now);
    } else if (input instanceof PeerInput.Pulse pulse) {
      gate.joinHandler().pulse(pulse);
    } else if (input instanceof PeerInput.Sighted found) {
      sighted = found.peerUrls().keySet();
      found.peerUrls().forEach((member, urls) -> link(member).sighted = urls);
    } else if (input instanceof PeerInput.SnapshotAnswer io) {
      Runnable install = imports.remove(io.answer().ticket());
      if (io.answer() instanceof SnapshotIo.Written) {
        install.run();
      }
    }
  }

  void members(PeerInput.Members now) {
    gate.members(now);
    clusterVersion = now.clusterVersion();
    members.stream()
        .map(MemberInfo::id)
        .filter(id -> now.members().stream().noneMatch(member -> member.id() == id))
        .filter(id -> !now.removed().contains(id))
        .forEach(id -> world.histories.forgot(process, id));
    members = now.members();
    callersFirst = now.callersFirst(process.host.managed.isPresent());
    inbound.values().removeIf(stream -> !stream.from.process.isAlive());
    Set<Long> listed = members.stream().map(MemberInfo::id).collect(Collectors.toSet());
    links.keySet().removeIf(id -> !listed.contains(id) && !isAround(id));
    members.forEach(member -> link(member.id()));
    links.remove(self);
    links.keySet().removeAll(now.removed());
    for (long removed : now.removed()) {
      Stream stream = inbound.remove(removed);
      if (stream != null) {
        refuse(stream, PeerGate.removal(removed));
      }
    }
  }

  private Link link(long member) {
    if (!links.containsKey(member)) {
      links.put(member, new Link());
      links.get(member).downSinceMillis = world.wallMillis();
    }
    return links.get(member);
  }

  /** Whether there is a sign of a member's process. */
  private boolean isAround(long member) {
    Stream stream = inbound.get(member);
    return sighted.contains(member)
        || (stream != null && stream.from.process.isAlive() && stream.from.isWhole(stream));
  }

  /** Returns the state of each peer link, which is reported to the replica. */
  List<Reply.Link> links() {
    List<Reply.Link> list = new ArrayList<>();
    links.forEach(
        (member, link) -> {
          boolean isUp = link.stream != null;
          String trouble = isUp ? "" : "does not respond: cannot connect";
          String code = isUp ? "" : ConnectFailure.Code.NOT_LISTENING.label();
          long sinceMillis = isUp ? 0 : link.downSinceMillis;
          list.add(new Reply.Link(member, link.url, isUp, trouble, code, 0, sinceMillis, 0));
        });
    return list;
  }

  /** The process has ended. Callers find its port closed, unless they are cut off. */
  void close() {
    for (Stream stream : inbound.values()) {
      SimStreams caller = stream.from;
      if (!world.isCut(process.url, caller.process.url)) {
        // The close arrives after everything that this process has sent.
        caller.process.later(5 * Timeline.MILLIS, () -> caller.gone(stream));
      }
    }
  }

  private void gone(Stream stream) {
    long member = stream.hello.to();
    Link link = links.get(member);
    if (link != null && link.stream == stream) {
      lost(member, link);
      engine.toRaft(new RaftInput.Gone(member));
    }
  }

  // ---- Outbound streams

  private Frame.Hello helloTo(long member) {
    Identity identity = engine.identity;
    return new Frame.Hello(
        Wire.VERSION,
        identity.clusterId(),
        self,
        identity.name(),
        member,
        process.settings.peerUrls(),
        new Frame.Release("simulated", process.release),
        world.flaw.told(gate.directoryHistory()),
        "");
  }

  /** Opens the streams that are due, and announces changes on the streams that are already open. */
  void dial() {
    links.forEach(
        (member, link) -> {
          if (link.stream != null) {
            announce(link.stream);
            if (!isWhole(link.stream)) {
              lost(member, link);
            }
          } else if (world.timeline.now() >= link.dueNanos
              && (!callersFirst.contains(member) || isAround(member))) {
            dial(member, link);
          }
        });
  }

  private void dial(long member, Link link) {
    link.dueNanos = world.timeline.now() + REDIAL_NANOS;
    link.isCalling = false;
    List<String> urls = new ArrayList<>(link.said);
    urls.addAll(link.sighted);
    for (MemberInfo known : members) {
      if (known.id() == member) {
        world.discovered(process.host).peers().stream()
            .filter(peer -> peer.name().equals(known.name()))
            .forEach(peer -> urls.addAll(peer.peerUrls()));
        urls.addAll(known.peerUrls());
        urls.addAll(process.settings.listedPeers().getOrDefault(known.name(), List.of()));
      }
    }
    if (urls.isEmpty()) {
      return;
    }
    String url = urls.get(link.attempts++ % urls.size());
    link.url = url;
    SimProcess callee = world.processAt(url);
    if (callee != null && callee.engine != null && !world.isCut(process.url, url)) {
      Stream stream = new Stream(this, callee.engine.streams, helloTo(member));
      link.dueNanos += 5 * Timeline.SECONDS; // Unless the callee answers.
      link.isCalling = true;
      callee.later(world.latency(), () -> stream.to.called(stream, Rival.UNASKED));
    }
  }

  private void answered(Stream stream, Frame.Hello callee, Ruling ruling) {
    long member = stream.hello.to();
    Link link = links.get(member);
    if (link == null) {
      return;
    }
    link.dueNanos = world.timeline.now() + REDIAL_NANOS;
    link.isCalling = false;
    boolean matches =
        callee == null
            || (gate.checkCallee(callee.peerIdentity(), world.timeline.now())
                && stream.hello.mismatch(callee, clusterVersion).isEmpty());
    if (matches && ruling.verdict() == Verdict.HEARD) {
      link.stream = stream;
      link.attempts = 0;
    } else if (matches) {
      refused(ruling);
    }
  }

  private void refused(Ruling ruling) {
    if (ruling.verdict() == Verdict.DISQUALIFIED) {
      gate.disqualify(ruling.reason());
    } else if (ruling.verdict() == Verdict.REMOVED) {
      engine.toRaft(new RaftInput.Removed());
    }
  }

  private boolean isWhole(Stream stream) {
    return stream.isOpen
        && stream.to.process.isAlive()
        && !world.isCut(process.url, stream.to.process.url);
  }

  private void lost(long member, Link link) {
    link.stream = null;
    link.downSinceMillis = world.wallMillis();
    engine.toRaft(new RaftInput.Unreachable(member));
  }

  private void announce(Stream stream) {
    Frame.Hello now = helloTo(stream.hello.to());
    if (!now.equals(stream.hello)) {
      stream.hello = now;
      carry(stream, () -> stream.to.calledAgain(stream, now));
    }
  }

  private void send(Message message) {
    Link link = links.get(message.to());
    Stream stream = link == null ? null : link.stream;
    if (stream != null) {
      announce(stream);
    }
    if (message instanceof Message.InstallSnapshot install) {
      sendSnapshot(stream, install);
    } else if (stream != null) {
      carry(stream, () -> stream.to.received(message));
    }
  }

  private void sendSnapshot(Stream stream, Message.InstallSnapshot install) {
    long transfer = transfers.merge(install.to(), 1L, Long::sum);
    BiConsumer<Long, Runnable> unlessCancelled = // By a later transfer to the same member.
        (nanos, action) ->
            process.later(
                nanos,
                () -> {
                  if (transfers.get(install.to()) == transfer) {
                    action.run();
                  }
                });
    // The transfer is over by then, one way or the other.
    unlessCancelled.accept(
        world.snapshotNanos + Timeline.SECONDS,
        () -> engine.toRaft(new RaftInput.SnapshotSent(install.to(), false)));
    if (stream == null) {
      return;
    }
    try {
      Bytes content = SnapshotCopy.content(engine.store, install.snapshot());
      Histories.History history = process.disk.history;
      unlessCancelled.accept(
          world.snapshotNanos,
          () -> carry(stream, () -> stream.to.received(install, content, history)));
    } catch (StorageException e) {
      world.count("snapshot was gone");
    }
  }

  /** Does something at the other end, in order, unless the stream breaks first. */
  private void carry(Stream stream, Runnable arrival) {
    stream.arrivalNanos = Math.max(stream.arrivalNanos + 1, world.timeline.now() + world.latency());
    world.timeline.at(
        stream.arrivalNanos,
        () -> {
          stream.isOpen &= isWhole(stream);
          stream.to.engine.inPeerLane(
              () -> {
                if (stream.isOpen) {
                  arrival.run();
                }
              });
        });
  }

  // ---- Inbound streams

  @SuppressWarnings("ReferenceEquality") // It asks for the same object.
  private void called(Stream stream, Rival ifAny) {
    Frame.Hello hello = stream.hello;
    SimProcess caller = stream.from.process;
    if (!caller.isAlive()) {
      return;
    }
    Frame.Hello own = helloTo(hello.from());
    if (own.mismatch(hello, clusterVersion).isPresent() && !gate.isOutsider(hello.peerIdentity())) {
      reply(stream, own, new Ruling(Verdict.REFUSED, "receiver mismatch"));
      return;
    }
    Stream older = inbound.get(hello.from());
    boolean hasRival =
        older != null
            && older.from.process.isAlive()
            && older
                .hello
                .directoryHistory()
                .isOtherRunThan(hello.peerIdentity().directoryHistory());
    Ruling ruling =
        gate.checkCaller(hello.peerIdentity(), hasRival ? ifAny : Rival.NONE, world.timeline.now());
    boolean olderAnswers =
        older != null
            && older.from.process != caller
            && older.from.process.isAlive()
            && !older.from.process.isPaused()
            && older.from.isWhole(older);
    if (ruling.verdict() == Verdict.ASK_RIVAL) {
      process.later(
          olderAnswers ? world.latency() : PeerGate.RIVAL_MILLIS * Timeline.MILLIS,
          () -> called(stream, olderAnswers ? Rival.ANSWERS : Rival.NONE));
      return;
    }
    if (ruling.verdict() == Verdict.HEARD) {
      world.histories.heard(process, caller, olderAnswers && ifAny == Rival.UNASKED);
      if (older != null) {
        older.isOpen = false;
      }
      inbound.put(hello.from(), stream);
      Link back = link(hello.from());
      back.said = hello.peerUrls();
      if (back.stream == null && !back.isCalling) {
        back.attempts = 0;
        dial(hello.from(), back);
      }
    }
    if (ruling.verdict() == Verdict.REPLACED) {
      caller.later(
          world.latency(),
          () -> stream.from.gate.wasReplacedBy(engine.identity.clusterId(), world.timeline.now()));
    }
    boolean isGone = ruling.verdict() == Verdict.REMOVED || ruling.verdict() == Verdict.REPLACED;
    reply(stream, isGone ? null : helloTo(hello.from()), ruling);
  }

  private void reply(Stream stream, Frame.Hello own, Ruling ruling) {
    stream.from.process.later(world.latency(), () -> stream.from.answered(stream, own, ruling));
  }

  private void calledAgain(Stream stream, Frame.Hello hello) {
    Ruling ruling = gate.checkCaller(hello.peerIdentity(), Rival.NONE, world.timeline.now());
    if (ruling.verdict() != Verdict.HEARD) {
      refuse(stream, ruling);
    }
  }

  private void refuse(Stream stream, Ruling ruling) {
    stream.isOpen = false;
    if (!world.isCut(process.url, stream.from.process.url)) {
      stream.from.process.later(world.latency(), () -> stream.from.refused(ruling));
    }
  }

  private void received(Message message) {
    if (!gate.isDisqualified()) {
      engine.toRaft(new RaftInput.FromPeer(List.of(message)));
    }
  }

  private void received(Message.InstallSnapshot install, Bytes content, Histories.History history) {
    imports.put(
        ++tickets,
        () -> {
          world.histories.installs(process, history);
          received(install);
        });
    engine.toDisk(
        new DiskInput.Import(tickets, install.from(), install.snapshot(), 0, content, true));
  }
}
