package io.balsa.port;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Allocated;
import io.balsa.kit.Seed;
import io.vertx.core.buffer.Buffer;
import java.util.Random;
import org.junit.jupiter.api.Test;

class UnreadBodyTest {
  private final Random random = Seed.random(UnreadBodyTest.class);

  @Test
  void largeChunksAreCopiedOnlyWhenTheyAreRead() throws Exception {
    Buffer chunk = Buffer.buffer(new byte[16_000]);

    assertThat(Allocated.bytes(() -> repeated(chunk, 50).read(800_000))).isLessThan(810_000);
  }

  @Test
  void tinyChunksTakeLittleMoreThanTheirBytesAndStayUnchanged() throws Exception {
    Buffer chunk = Buffer.buffer("x");

    assertThat(Allocated.bytes(() -> repeated(chunk, 100_000))).isLessThan(120_000);
    assertThat(repeated(chunk, 5_000).read(5_000)).asString(UTF_8).isEqualTo("x".repeat(5_000));
    assertThat(chunk.toString()).isEqualTo("x");
  }

  private static UnreadBody repeated(Buffer chunk, int count) {
    UnreadBody body = new UnreadBody();
    for (int i = 0; i < count; i++) {
      body.append(chunk);
    }
    return body;
  }

  @Test
  void givesBackWhatArrivedHoweverItIsCut() {
    UnreadBody body = new UnreadBody();
    Buffer model = Buffer.buffer();
    for (int step = 0; step < 5_000; step++) {
      int size = random.nextBoolean() ? 1_024 * random.nextInt(6) : random.nextInt(5_000);
      if (random.nextBoolean()) {
        byte[] chunk = new byte[size];
        random.nextBytes(chunk);
        body.append(Buffer.buffer(chunk));
        model.appendBytes(chunk);
      } else {
        int count = random.nextInt(4) == 0 ? model.length() : Math.min(size, model.length());
        assertThat(body.read(count)).isEqualTo(model.getBytes(0, count));
        model = model.getBuffer(count, model.length()).copy();
      }
      assertThat(body.length()).isEqualTo(model.length());
      if (model.length() >= Integer.BYTES) {
        int at = random.nextInt(model.length() - Integer.BYTES + 1);
        assertThat(body.numberAt(at)).isEqualTo(model.getUnsignedInt(at));
      }
    }
  }
}
