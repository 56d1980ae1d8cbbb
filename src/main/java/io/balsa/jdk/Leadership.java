package io.balsa.jdk;

import io.vertx.core.buffer.Buffer;
import java.util.concurrent.CompletionStage;

/** The leadership of an {@link Election}. Closing it resigns. */
public class Leadership extends Hold {
  private final long writeMillis;

  Leadership(Tenure tenure, long writeMillis) {
    super(tenure);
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
    return tenure().loop.write(writeMillis, () -> tenure().acquisition.lock().proclaim(value));
  }
}
