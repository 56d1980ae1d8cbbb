package io.balsa.client.recipe;

import io.balsa.client.link.Link;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;

/** The bytes of a backup. Reads a part when the reader has taken the previous one. */
final class BackupStream extends PlainStream<Buffer> {
  private final StandardClient client;

  // Used on the context only.
  private Link.Backup backup; // Null until it is open.
  private Future<?> reading = Future.succeededFuture();

  BackupStream(StandardClient client) {
    super(client);
    this.client = client;
  }

  /**
   * A linearizable read comes first: it finds a member that is up to date, and renews the token.
   */
  @Override
  void start() {
    reading =
        client
            .whoAmI()
            .compose(identity -> client.link().backup())
            .onComplete(
                opened -> {
                  backup = opened;
                  context.runOnContext(none -> read());
                },
                this::end);
  }

  private void read() {
    if (!isOver) {
      reading = client.call(backup::next).onComplete(this::take, this::fail);
    }
  }

  private void take(Link.Backup.Part part) {
    if (part == null) {
      end(null);
    } else if (part.bytes().length() == 0) {
      read();
    } else {
      add(part.bytes());
    }
  }

  private void fail(Throwable failure) {
    backup.close();
    end(failure);
  }

  @Override
  Buffer deliver(Buffer bytes) {
    context.runOnContext(none -> read());
    return bytes;
  }

  @Override
  void stopped() {
    reading.onSuccess(
        done -> {
          if (backup != null) {
            backup.close();
          }
        });
  }
}
