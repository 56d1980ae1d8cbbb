package io.balsa.client.recipe;

import io.balsa.client.core.Backup;
import io.balsa.client.link.Channel;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.watch.PlainStream;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;

/** The bytes of a backup. Reads a part when the reader has taken the previous one. */
public final class BackupStream extends PlainStream<Buffer> {
  private final Channel channel;

  // Used on the scheduler only.
  private Backup backup; // Null until it is open.
  private Future<?> reading = Future.succeededFuture();

  public BackupStream(Channel channel) {
    super(channel.context());
    this.channel = channel;
  }

  /**
   * A linearizable read comes first: it finds a member that is up to date, and renews the token.
   */
  @Override
  protected void start() {
    reading =
        channel
            .send(LinkCalls.whoAmI())
            .compose(identity -> channel.link().backup())
            .onComplete(
                opened -> {
                  backup = opened;
                  scheduler.later(() -> read());
                },
                this::end);
  }

  private void read() {
    if (!isOver) {
      reading = channel.context().admit(backup::next).onComplete(this::take, this::fail);
    }
  }

  private void take(Backup.Part part) {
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
  protected Buffer deliver(Buffer bytes) {
    scheduler.later(() -> read());
    return bytes;
  }

  @Override
  protected void stopped() {
    reading.onSuccess(
        done -> {
          if (backup != null) {
            backup.close();
          }
        });
  }
}
