package io.balsa.client.link.http;

import io.balsa.data.ProtoReader;
import io.vertx.core.buffer.Buffer;

/**
 * Lets a {@link ProtoReader} read a response. Each byte string is a copy, which the application may
 * modify, and which keeps nothing else of the response in memory.
 */
record BufferInput(Buffer body) implements ProtoReader.Input<Buffer> {
  /** Returns a reader of the body from an index to its end. */
  static ProtoReader<Buffer> reader(Buffer body, int from) {
    return new ProtoReader<>(new BufferInput(body), from, body.length());
  }

  @Override
  public int at(int index) {
    return body.getUnsignedByte(index);
  }

  @Override
  public Buffer bytes(int from, int length) {
    return Buffer.buffer(length).appendBuffer(body, from, length);
  }
}
