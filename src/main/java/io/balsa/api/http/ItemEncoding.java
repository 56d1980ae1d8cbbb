package io.balsa.api.http;

import io.balsa.engine.request.Reply;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Result;
import io.balsa.port.LongAnswer;
import io.balsa.port.netty.JoinedBuffers;
import io.balsa.protocol.BinaryPageWriter;
import io.balsa.protocol.BinaryPages;
import io.balsa.protocol.DocumentFormat;
import io.balsa.protocol.JsonInParts;
import io.balsa.protocol.PageRead;
import io.balsa.protocol.Requests;
import io.vertx.core.buffer.Buffer;
import java.util.function.Function;

/**
 * Encodes a response that has items, such as a page of a range or the result of a transaction.
 *
 * @param whole encodes a short response at once
 * @param inParts returns the format for a long response, whose items arrive in parts
 */
record ItemEncoding(
    CharSequence contentType,
    Function<Reply, Buffer> whole,
    Function<Result.InParts, LongAnswer.Format> inParts) {

  static ItemEncoding document(Requests.Asked asked, DocumentFormat format) {
    return new ItemEncoding(
        format.mediaType(),
        reply -> JoinedBuffers.of(format.encode(json -> asked.write(reply, json))),
        result -> {
          JsonInParts json = new JsonInParts(asked, result, format);
          return (items, last) -> JoinedBuffers.of(json.part(items));
        });
  }

  static ItemEncoding binaryPage(PageRead read) {
    return new ItemEncoding(
        BinaryPages.MEDIA_TYPE,
        reply -> {
          Reply.Done done = (Reply.Done) reply;
          OpResult.Ranged page = (OpResult.Ranged) done.result();
          return JoinedBuffers.of(new BinaryPageWriter(read, done).part(page.items(), true));
        },
        result -> {
          BinaryPageWriter writer =
              new BinaryPageWriter(read, new Reply.Done(result.revision(), result.outline()));
          return (items, last) -> JoinedBuffers.of(writer.part(items, last));
        });
  }
}
