package io.balsa.api.http;

import io.balsa.data.Bytes;
import io.balsa.engine.request.Reply;
import io.balsa.mvcc.command.OpResult;
import io.balsa.protocol.JsonResult;
import io.balsa.protocol.RequestKind;
import io.balsa.protocol.Requests;
import io.vertx.core.buffer.Buffer;
import java.util.function.Consumer;

/**
 * One machine: {@code /v1/machines/{machine}}. A command or query is the request's body as it is,
 * and the result is the response's.
 */
final class MachineResource {
  private static final int NAME_OFFSET = Route.MACHINE.template().indexOf("{machine}");

  private final DocumentResource documents;

  MachineResource(DocumentResource documents) {
    this.documents = documents;
  }

  private static Query query(Exchange exchange) {
    String path = exchange.path();
    int slash = path.indexOf('/', NAME_OFFSET);
    String escaped = path.substring(NAME_OFFSET, slash < 0 ? path.length() : slash);
    return exchange.query().withPath("machine", PercentCoding.decode(escaped, false, "machine"));
  }

  /** Checks the rest before it reads the body: a client may wait for 100 (Continue). */
  void call(Exchange exchange, RequestKind kind) {
    Query query = query(exchange);
    String machine = Requests.machine(query);
    long timeoutMillis = documents.end(query);
    exchange.body(
        documents.limits().valueBytesMax(),
        "the " + kind.busName(),
        input ->
            exchange.call(
                Requests.machineCall(kind, machine, input, exchange.once()),
                timeoutMillis,
                Reply.Done.class,
                done -> reply(exchange, done)));
  }

  private static void reply(Exchange exchange, Reply.Done done) {
    Bytes result = ((OpResult.Answered) done.result()).value();
    if (exchange.isOpen()) {
      exchange
          .response()
          .putHeader(KeyResource.BALSA_REVISION, Long.toString(done.revision()))
          .putHeader(KeyResource.NO_SNIFF, KeyResource.NO_SNIFF_VALUE);
    }
    exchange.replyHeld(
        JsonResult.of(result).isPresent() ? Exchange.JSON : KeyResource.OCTETS,
        Buffer.buffer(result.toArray()));
  }

  /** Serves a request without a body, whose answer is a JSON document. */
  Consumer<Exchange> document(RequestKind kind) {
    return exchange -> documents.serve(exchange, kind, query(exchange));
  }
}
