package io.balsa.verticle.peer;

import io.balsa.engine.SnapshotIo;
import io.balsa.net.ForeignText;
import io.balsa.raft.message.Message;
import io.balsa.wire.Frame;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends one snapshot to one member: its head, then its content in parts, starting at the offset
 * that the receiver names. Fails when there is no progress for the stall time; the total time has
 * no limit.
 *
 * <p>A transfer that has come far is dialled again after an interruption. If it failed, the raft
 * loop would offer its newest snapshot, which the receiver must read from the start.
 */
final class SnapshotSender implements OutboundStream.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotSender.class);

  private static final long REFUSED_PAUSE_MILLIS = 1_000;
  private static final int RESUMED_PARTS_MIN = 512;
  private static final int REDIALS_MAX = 6; // In a row, one in each stall time.

  private final Vertx vertx;
  private final PeerOptions options;
  private final Dialer dialer;
  private final Frame.Hello hello;
  private final List<String> urls;
  private final SnapshotDisk disk;
  private final Message.InstallSnapshot message;
  private final Consumer<Boolean> done;
  private final long timer;
  private int urlsTried;
  private int redials;
  private OutboundStream stream;
  private boolean progressed = true; // Since the timer fired last.
  private boolean accepted; // The receiver has named its first offset.
  private boolean reading;
  private boolean lastRead;
  private long offset;
  private boolean over;

  /**
   * Starts immediately.
   *
   * @param urls the URLs of the member, the best first; at least one
   * @param done called once with whether the receiver has the snapshot; not after a cancellation
   */
  SnapshotSender(
      Vertx vertx,
      PeerOptions options,
      Dialer dialer,
      Frame.Hello hello,
      List<String> urls,
      SnapshotDisk disk,
      Message.InstallSnapshot message,
      Consumer<Boolean> done) {
    this.vertx = vertx;
    this.options = options;
    this.dialer = dialer;
    this.hello = hello;
    this.urls = urls;
    this.disk = disk;
    this.message = message;
    this.done = done;
    this.timer = vertx.setPeriodic(options.stallMillis(), id -> checkProgress());
    dial();
  }

  /** Stops without calling the owner. */
  void cancel() {
    if (!over) {
      over = true;
      vertx.cancelTimer(timer);
      stream.close();
    }
  }

  @Override
  public void opened() {
    LOG.info(
        "sending snapshot to peer={} index={} term={}",
        Long.toHexString(hello.to()),
        message.snapshot().last().index(),
        message.snapshot().last().term());
    progressed = true;
    stream.write(Frames.encode(new Frame.Install(message)));
  }

  @Override
  public void received(Frame frame) {
    if (over || !(frame instanceof Frame.Progress progress)) {
      return;
    }
    progressed = true;
    if (progress.durable()) {
      finish(true, "delivered bytes=" + progress.nextOffset());
    } else if (redials > 0 && progress.nextOffset() == 0) {
      finish(false, "the receiver has nothing to resume");
    } else if (!accepted) {
      accepted = true;
      offset = progress.nextOffset();
      readNext();
    } else {
      redials = 0; // The receiver has written a part.
    }
  }

  @Override
  public void drained() {
    readNext();
  }

  @Override
  public void ended(OutboundStream.Cause cause, String reason) {
    if (over) {
      return;
    }
    if (cause.isSilence() && isWorthResuming()) {
      return; // The next check finds the stream closed.
    }
    if (!accepted && cause.isSilence() && ++urlsTried < urls.size()) {
      dial();
    } else if (cause == OutboundStream.Cause.REFUSAL) {
      // Asked again at once, a member without room on its disk would say the same.
      vertx.setTimer(REFUSED_PAUSE_MILLIS, id -> finish(false, reason));
    } else {
      finish(false, reason);
    }
  }

  private void dial() {
    stream =
        new OutboundStream(
            vertx,
            dialer,
            Frames.SNAPSHOTS,
            urls.get(urlsTried),
            hello,
            options.stallMillis(),
            this);
  }

  private void readNext() {
    if (!stream.isOpen() || !accepted || reading || lastRead || stream.isFull()) {
      return;
    }
    reading = true;
    OutboundStream asker = stream;
    disk.read(
        hello.to(),
        message.snapshot().last(),
        offset,
        options.chunkBytes(),
        part -> read(part, asker));
  }

  private void read(SnapshotIo answer, OutboundStream asker) {
    reading = false;
    if (!asker.isOpen()) {
      readNext(); // For a later stream.
      return;
    }
    if (!(answer instanceof SnapshotIo.Part part)) {
      finish(false, "not readable: " + answer);
    } else if (part.offset() != offset || part.data().isEmpty() && !part.end()) {
      finish(false, "wrong part: expected offset " + offset + ", found " + part.offset());
    } else {
      offset += part.data().length();
      lastRead = part.end();
      readNext(); // The disk reads the next part while this one is encoded.
      stream.write(Frames.encode(new Frame.Part(part.offset(), part.data(), part.end())));
    }
  }

  private void checkProgress() {
    if ((!progressed || !stream.isOpen()) && isWorthResuming()) {
      redial();
    } else if (!progressed) {
      finish(false, "no progress for " + options.stallMillis() + " ms");
    }
    progressed = false;
  }

  private boolean isWorthResuming() {
    return offset >= (long) RESUMED_PARTS_MIN * options.chunkBytes() && redials < REDIALS_MAX;
  }

  private void redial() {
    LOG.info("snapshot to peer={} interrupted offset={}", Long.toHexString(hello.to()), offset);
    redials++;
    stream.close();
    accepted = false;
    lastRead = false;
    dial();
  }

  private void finish(boolean delivered, String outcome) {
    if (over) {
      return;
    }
    cancel();
    if (delivered) {
      LOG.info("snapshot to peer={} {}", Long.toHexString(hello.to()), outcome);
    } else {
      LOG.warn(
          "snapshot to peer={} failed at offset={}: {}",
          Long.toHexString(hello.to()),
          offset,
          ForeignText.of(outcome));
    }
    done.accept(delivered);
  }
}
