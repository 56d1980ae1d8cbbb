package io.balsa.client.recipe;

import io.balsa.client.core.Backup;
import io.balsa.client.link.Channel;
import io.balsa.client.link.Fault;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.watch.PlainStream;
import io.balsa.data.Sha256;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * The bytes of a backup. Reads a part when the reader has taken the previous one.
 *
 * <p>A backup ends with the SHA-256 of all before it. The stream keeps the last bytes back until
 * they have proved to be that, so a failed backup never has a checksum.
 */
public final class BackupStream extends PlainStream<Buffer> {
  private final Channel channel;

  // Used on the scheduler only.
  private Backup backup; // Null until it is open.
  private Future<?> reading = Future.succeededFuture();
  private final MessageDigest digest = Sha256.digest(); // Of what was passed on.
  private byte[] keptBack = {};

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
      finish();
      return;
    }
    byte[] bytes = Arrays.copyOf(keptBack, keptBack.length + part.bytes().length());
    part.bytes().getBytes(bytes, keptBack.length);
    int passed = Math.max(0, bytes.length - Sha256.BYTES);
    keptBack = Arrays.copyOfRange(bytes, passed, bytes.length);
    if (passed == 0) {
      read();
    } else {
      digest.update(bytes, 0, passed);
      add(Buffer.buffer(passed).appendBytes(bytes, 0, passed));
    }
  }

  private void finish() {
    isOver = true;
    if (Arrays.equals(keptBack, digest.digest())) {
      add(Buffer.buffer(keptBack));
      end(null);
    } else {
      end(
          Fault.badAnswer("the backup is truncated or corrupt: its checksum does not match")
              .asRefused());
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
