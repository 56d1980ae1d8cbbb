package io.balsa.api.http;

import io.balsa.mvcc.command.KeyRange;
import io.balsa.port.EventLoopState;
import io.balsa.protocol.Fields;
import io.balsa.protocol.Problem;
import io.balsa.protocol.ProblemException;
import io.balsa.protocol.Requests;
import io.vertx.core.http.HttpHeaders;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Watches as server-sent events: {@code /v1/watch}. */
final class WatchResource {
  private static final CharSequence LAST_EVENT_ID = HttpHeaders.createOptimized("Last-Event-ID");
  // A header, because members of earlier releases refuse a parameter that they do not know.
  private static final String ALIVE = "Balsa-Alive-Ms";
  private static final long ALIVE_MILLIS_MIN = 250;
  private static final long ALIVE_MILLIS_MAX = 60_000;
  private static final List<String> PARAMETERS = List.of("prefix", "key", "from", "previous");

  private final EventLoopState loop;
  private final Set<SseWatch> open = new LinkedHashSet<>();
  private boolean stopped;

  WatchResource(EventLoopState loop) {
    this.loop = loop;
  }

  void get(Exchange exchange) {
    Query query = exchange.query(PARAMETERS);
    KeyRange keys = Requests.watched(query);
    boolean previous = query.flag("previous", false);
    long from = query.number("from", 1, Long.MAX_VALUE, 0);
    String last = exchange.request().getHeader(LAST_EVENT_ID);
    if (last != null) {
      from = Fields.wholeNumber("Last-Event-ID", last, 0, Long.MAX_VALUE - 1) + 1;
    }
    String alive = exchange.request().getHeader(ALIVE);
    long aliveMillis =
        alive == null ? 0 : Fields.wholeNumber(ALIVE, alive, ALIVE_MILLIS_MIN, ALIVE_MILLIS_MAX);
    if (stopped) {
      throw new ProblemException(Problem.stopping(false));
    }
    loop.admission().enterWatch();
    SseWatch stream = new SseWatch(loop, exchange, keys, from, previous, aliveMillis);
    open.add(stream);
    stream.begin(() -> ended(stream));
  }

  /** Ends all streams, so that their clients go on elsewhere. */
  void stop() {
    stopped = true;
    new ArrayList<>(open).forEach(SseWatch::end);
  }

  private void ended(SseWatch stream) {
    open.remove(stream);
    loop.admission().leaveWatch();
  }
}
