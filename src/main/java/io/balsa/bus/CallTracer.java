package io.balsa.bus;

import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.engine.request.Trace;
import io.balsa.internals.Contexts;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.spi.tracing.SpanKind;
import io.vertx.core.spi.tracing.TagExtractor;
import io.vertx.core.spi.tracing.VertxTracer;
import io.vertx.core.tracing.TracingPolicy;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** Adds the calls of the replica to the traces of the requests that cause them. */
final class CallTracer {
  private static final int HEADERS_CHARS_MAX = 400; // They go to all members.
  private static final String PARENT = "traceparent"; // W3C Trace Context.
  // The index of the last digit of its flags, whose lowest bit means "sampled".
  private static final int FLAGS_END = 54;

  private final VertxTracer<?, Object> tracer;

  private CallTracer(VertxTracer<?, Object> tracer) {
    this.tracer = tracer;
  }

  /** Null if this Vert.x has no tracer. */
  @SuppressWarnings("unchecked") // The tracer gets back what it returned.
  static CallTracer of(Vertx vertx) {
    VertxTracer<?, ?> tracer = Contexts.tracer(vertx);
    return tracer == null ? null : new CallTracer((VertxTracer<?, Object>) tracer);
  }

  /**
   * Begins a span that ends with the reply.
   *
   * @param origin null if this method runs on the context of the client's request
   * @return null if nobody collects the spans of this request
   */
  Trace begin(Request request, CallOrigin origin, Future<Reply> reply) {
    Context context = origin == null ? Vertx.currentContext() : origin.context();
    Map<String, String> headers = new LinkedHashMap<>();
    int[] chars = {0};
    Object span =
        context == null
            ? null
            : tracer.sendRequest(
                context,
                SpanKind.RPC,
                TracingPolicy.PROPAGATE,
                request,
                name(request),
                (name, value) -> {
                  chars[0] += name.length() + value.length();
                  if (chars[0] <= HEADERS_CHARS_MAX) {
                    headers.put(name, value);
                  }
                },
                TagExtractor.empty());
    if (span == null) {
      return null;
    }
    reply.onComplete(
        done ->
            tracer.receiveResponse(
                context, done.result(), span, done.cause(), TagExtractor.empty()));
    return !headers.isEmpty() && isSampled(headers.get(PARENT)) ? new Trace(headers) : null;
  }

  /** True also for a trace in another format than that of the W3C, which has no such header. */
  static boolean isSampled(String parent) {
    return parent == null
        || parent.length() <= FLAGS_END
        || (Character.digit(parent.charAt(FLAGS_END), 16) & 1) == 1;
  }

  private static String name(Request request) {
    return "balsa " + request.getClass().getSimpleName().toLowerCase(Locale.ROOT);
  }
}
