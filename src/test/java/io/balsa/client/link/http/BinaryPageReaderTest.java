package io.balsa.client.link.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.client.RangeResult;
import io.balsa.data.Bytes;
import io.balsa.data.ProtoWriter;
import io.balsa.engine.request.Reply;
import io.balsa.fuzz.Fuzzer;
import io.balsa.kit.Seed;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.OpResult;
import io.balsa.port.netty.JoinedBuffers;
import io.balsa.protocol.BinaryPageWriter;
import io.balsa.protocol.JsonText;
import io.balsa.protocol.PageRead;
import io.balsa.protocol.RangePage;
import io.balsa.protocol.Requests;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the reader of binary pages against their writer, against JSON, and with damaged input. */
class BinaryPageReaderTest {
  private record Page(PageRead read, Reply.Done reply) {
    static Page random(Random random, int valueBytesMax) {
      List<KeyValue> items = new ArrayList<>();
      for (int i = random.nextInt(6); i > 0; i--) {
        items.add(
            new KeyValue(
                bytes(random, 1 + random.nextInt(20)),
                bytes(random, random.nextBoolean() ? 0 : random.nextInt(valueBytesMax)),
                positive(random),
                positive(random),
                positive(random),
                random.nextBoolean() ? 0 : random.nextLong()));
      }
      boolean hasMore = !items.isEmpty() && random.nextBoolean();
      int count = items.size() + (hasMore ? random.nextInt(1_000_000) : 0);
      return new Page(
          new PageRead(RangePage.of(Bytes.EMPTY, null, 0), 10, 1, random.nextInt(4) == 0, false),
          new Reply.Done(positive(random), new OpResult.Ranged(items, count, hasMore)));
    }

    /** Encodes the page in random parts, of which the last may have no items. */
    Buffer binary(Random random) {
      List<KeyValue> items = ((OpResult.Ranged) reply.result()).items();
      BinaryPageWriter writer = new BinaryPageWriter(read, reply);
      int split = random.nextInt(items.size() + 1);
      return Buffer.buffer()
          .appendBuffer(JoinedBuffers.of(writer.part(items.subList(0, split), false)))
          .appendBuffer(JoinedBuffers.of(writer.part(items.subList(split, items.size()), true)));
    }

    RangeResult throughJson() {
      return new RangeResult(
          new JsonObject(JsonText.of(json -> Requests.range(read).write(reply, json))));
    }
  }

  private static Bytes bytes(Random random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return Bytes.wrap(bytes);
  }

  private static long positive(Random random) {
    return 1 + (random.nextLong() >>> (2 + random.nextInt(62)));
  }

  private static Buffer inChunks(Buffer body, Random random) {
    List<Buffer> chunks = new ArrayList<>();
    for (int from = 0; from < body.length(); ) {
      int to = Math.min(body.length(), from + 1 + random.nextInt(1 << random.nextInt(14)));
      chunks.add(body.getBuffer(from, to));
      from = to;
    }
    return JoinedBuffers.ofChunks(chunks);
  }

  @Test
  void readsWhatJsonGivesHoweverThePageIsSplit() {
    Random random = Seed.random(getClass());
    for (int round = 0; round < 300; round++) {
      Page page = Page.random(random, 20_000);

      RangeResult read = BinaryPageReader.read(inChunks(page.binary(random), random));

      assertThat(read).isEqualTo(page.throughJson());
    }
  }

  @Test
  void refusesAPageThatIsCutOffAnywhere() {
    Random random = Seed.random(getClass());
    for (int round = 0; round < 20; round++) {
      Buffer body = Page.random(random, 50).binary(random);
      for (int length = 0; length < body.length(); length++) {
        Buffer start = body.getBuffer(0, length);

        assertThatIllegalArgumentException().isThrownBy(() -> BinaryPageReader.read(start));
      }
    }
  }

  @Test
  void readsOrRefusesAnyMutatedPageWithLittleMemory() {
    new Fuzzer<>(
            getClass(),
            "binary page",
            IllegalArgumentException.class,
            input -> BinaryPageReader.read(Buffer.buffer(input)))
        .samples(random -> Page.random(random, 50).binary(random).getBytes())
        .allocates(64 << 10, 100)
        .run();
  }

  @ParameterizedTest
  @CsvSource({
    "20051801, bytes follow the revision",
    "2000, the page ends without a positive revision",
    "0a050a016118022005, the count is less than the number of items",
    "0a0218021801 2005, an item lacks its key or its revision",
    "0a030a0561180218012005, the message ends within a field",
    "0affffffff072005, the message ends within a field",
    "08012005, a field has no length",
    "2200, a field is not a number",
    "00002005, a field number is out of range",
    "20ffffffffffffffffffff01, a number has more than ten bytes"
  })
  void namesTheDamage(String hex, String problem) {
    Buffer body = Buffer.buffer(HexFormat.of().parseHex(hex.replace(" ", "")));

    assertThatIllegalArgumentException()
        .isThrownBy(() -> BinaryPageReader.read(body))
        .withMessageStartingWith("binary page: " + problem + " at byte ");
  }

  @Test
  void skipsFieldsThatALaterReleaseMayAdd() {
    ProtoWriter out = new ProtoWriter(64).number(4, 9).number(3, 1).fixed64(20, 1).fixed32(21, 1);
    int before = out.size();
    out.text(22, "new").number(23, 1).number(3, 7).text(1, "key").message(1, before);

    assertThat(BinaryPageReader.read(Buffer.buffer(out.toArray())).toJson().encode())
        .isEqualTo(
            "{'revision':9,'count':1,'items':[{'key':'key','value':'','createRevision':0,'modRevision':7,'version':0}]}"
                .replace('\'', '"'));
  }
}
