package io.balsa.verticle.trace;

import io.balsa.data.MalformedException;
import io.balsa.engine.Envelope;
import io.balsa.engine.MachineEntry;
import io.balsa.internals.Contexts;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.Message;
import io.balsa.wire.Frame;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.spi.tracing.SpanKind;
import io.vertx.core.spi.tracing.TagExtractor;
import io.vertx.core.spi.tracing.VertxTracer;
import io.vertx.core.tracing.TracingPolicy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The newest traced proposals that this member knows, and their open spans. Any thread. */
public final class Traces {
  private static final int PROPOSALS_MAX = 1_000;

  /** A stage of a proposal on one member. */
  enum Stage {
    /** From the hand-over to the disk until it is durable. */
    SYNC("balsa sync"),
    /** From the commit until it is applied. */
    APPLY("balsa apply");

    private final String operation;

    Stage(String operation) {
      this.operation = operation;
    }
  }

  /** Each span has a context, because the tracer keeps the active span there. */
  private record Span(Context context, Object operation) {}

  private static final class Proposal {
    private final Map<String, String> headers;
    private final Span[] open = new Span[Stage.values().length];

    Proposal(Map<String, String> headers) {
      this.headers = headers;
    }
  }

  private final VertxTracer<Object, ?> tracer;
  private final Context root;
  private final Tags tags;
  private volatile boolean isUsed; // Without traces, entries need not be looked at.
  private final Map<Envelope.Id, Proposal> proposals =
      new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Envelope.Id, Proposal> eldest) {
          return size() > PROPOSALS_MAX;
        }
      };

  private Traces(VertxTracer<Object, ?> tracer, Context root, long member) {
    this.tracer = tracer;
    this.root = root;
    this.tags = new Tags(Long.toHexString(member));
  }

  /** The traces of a member; null if this Vert.x has no tracer. */
  @SuppressWarnings("unchecked") // The tracer gets back what it returned.
  public static Traces of(Vertx vertx, long member) {
    VertxTracer<?, ?> tracer = Contexts.tracer(vertx);
    return tracer == null
        ? null
        : new Traces((VertxTracer<Object, ?>) tracer, vertx.getOrCreateContext(), member);
  }

  /** A proposal is traced. What is known already stays. */
  public synchronized void add(Frame.Trace trace) {
    isUsed = true;
    proposals.putIfAbsent(
        new Envelope.Id(trace.origin(), trace.number()), new Proposal(trace.headers()));
  }

  /** The traces of the proposals in these messages, but not more than a frame may have. */
  public List<Frame.Trace> of(List<Message> messages) {
    if (!isUsed) {
      return List.of();
    }
    List<Frame.Trace> found = new ArrayList<>();
    for (Message message : messages) {
      if (message instanceof Message.AppendRequest append) {
        find(append.entries(), found);
      } else if (message instanceof Message.Propose propose) {
        find(propose.entries(), found);
      }
    }
    return found;
  }

  private synchronized void find(List<Entry> entries, List<Frame.Trace> found) {
    for (int i = 0; i < entries.size() && found.size() < Frame.Batch.TRACES_MAX; i++) {
      Envelope.Id id = id(entries.get(i));
      Proposal proposal = id == null ? null : proposals.get(id);
      if (proposal != null) {
        found.add(new Frame.Trace(id.origin(), id.number(), proposal.headers));
      }
    }
  }

  synchronized void begin(Stage stage, List<Entry> entries) {
    for (int i = 0; isUsed && i < entries.size(); i++) {
      Entry entry = entries.get(i);
      Proposal proposal = proposals.get(id(entry));
      if (proposal != null) {
        Context context = Contexts.duplicate(root);
        Object operation =
            tracer.receiveRequest(
                context,
                SpanKind.MESSAGING,
                TracingPolicy.PROPAGATE,
                entry,
                stage.operation,
                proposal.headers.entrySet(),
                tags);
        proposal.open[stage.ordinal()] = new Span(context, operation);
      }
    }
  }

  synchronized void end(Stage stage, List<Entry> entries) {
    for (int i = 0; isUsed && i < entries.size(); i++) {
      Proposal proposal = proposals.get(id(entries.get(i)));
      Span span = proposal == null ? null : proposal.open[stage.ordinal()];
      if (span != null) {
        proposal.open[stage.ordinal()] = null;
        tracer.sendResponse(span.context(), null, span.operation(), null, TagExtractor.empty());
      }
    }
  }

  /** Null for an entry that nobody proposed. An outcome belongs to the trace of its command. */
  private static Envelope.Id id(Entry entry) {
    if (Envelope.machineEntry(entry) instanceof MachineEntry.Outcome outcome
        && outcome.ticket() != null) {
      return new Envelope.Id(outcome.ticket().member(), outcome.ticket().number());
    }
    try {
      return entry.data().isEmpty() ? null : Envelope.idOf(entry);
    } catch (MalformedException e) {
      return null; // The state machine reports it.
    }
  }

  private record Tags(String member) implements TagExtractor<Object> {
    @Override
    public int len(Object entry) {
      return 2;
    }

    @Override
    public String name(Object entry, int index) {
      return index == 0 ? "balsa.member" : "balsa.index";
    }

    @Override
    public String value(Object entry, int index) {
      return index == 0 ? member : Long.toString(((Entry) entry).index());
    }
  }
}
