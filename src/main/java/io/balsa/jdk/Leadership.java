package io.balsa.jdk;

import io.balsa.client.scope.BareLock;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.CompletionStage;

/** The leadership of an {@link Election}. Closing it resigns. */
public class Leadership extends Hold {
  private final Loop loop;
  private final io.balsa.client.Leadership leadership;
  private final long writeMillis;

  Leadership(Loop loop, io.balsa.client.Leadership leadership, long writeMillis) {
    super(
        leadership.fencingToken(),
        new Condition(leadership.held()),
        new Tenure(loop, (BareLock) leadership),
        null);
    this.loop = loop;
    this.leadership = leadership;
    this.writeMillis = writeMillis;
  }

  /**
   * Publishes a new value to observers. Refused as {@code precondition-failed} if leadership was
   * lost.
   */
  public void proclaim(String value) {
    write(Buffer.buffer(value)).get();
  }

  /** Asynchronous variant of {@link #proclaim(String)}. */
  public CompletionStage<Void> proclaimAsync(String value) {
    return write(Buffer.buffer(value)).stage();
  }

  private Call<Void> write(Buffer value) {
    return loop.write(writeMillis, () -> leadership.proclaim(value));
  }
}
