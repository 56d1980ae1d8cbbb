package io.balsa.client.link.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.WatchEvent;
import io.balsa.client.link.http.BinaryDocumentParser.Document;
import io.balsa.data.Bytes;
import io.balsa.fuzz.Fuzzer;
import io.balsa.kit.Seed;
import io.balsa.mvcc.command.Change;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.port.netty.JoinedBuffers;
import io.balsa.protocol.DocumentFormat;
import io.balsa.protocol.ItemJson;
import io.balsa.protocol.JsonWriter;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * Tests the parser of binary JSON against its writer, against JSON text, and with damaged input.
 */
class BinaryDocumentParserTest {
  private static final int NO_LIMIT = Integer.MAX_VALUE;

  @Test
  void readsWhatJsonGivesHoweverTheStreamIsSplitAndWheneverItIsAsked() {
    Random random = Seed.random(getClass());
    for (int round = 0; round < 100; round++) {
      Buffer stream = Buffer.buffer();
      List<WatchEvent> expected = new ArrayList<>();
      for (int i = random.nextInt(5); i > 0; i--) {
        Consumer<JsonWriter> event = event(random, 20_000);
        stream.appendBuffer(encode(event, DocumentFormat.BINARY));
        expected.add(new WatchEvent(new JsonObject(encode(event, DocumentFormat.JSON))));
      }

      BinaryDocumentParser parser = new BinaryDocumentParser(NO_LIMIT);
      List<Document> read = new ArrayList<>();
      for (int from = 0; from < stream.length(); ) {
        int to = Math.min(stream.length(), from + random.nextInt(2 << random.nextInt(15)));
        parser.feed(stream.getBuffer(from, to));
        take(parser, random.nextInt(3), read);
        from = to;
      }
      take(parser, NO_LIMIT, read);

      assertThat(read).map(each -> new WatchEvent(each.fields())).isEqualTo(expected);
      assertThat(read.stream().mapToInt(Document::bytes).sum()).isEqualTo(stream.length());
    }
  }

  @Test
  void givesNoDocumentThatIsCutOff() {
    Buffer event = encode(event(Seed.random(getClass()), 50), DocumentFormat.BINARY);
    for (int length = 0; length < event.length(); length++) {
      assertThat(readAll(event.getBuffer(0, length), NO_LIMIT)).isEmpty();
    }
  }

  @Test
  void takesDocumentsUpToItsLimitAndRefusesALongerValueBeforeItArrives() {
    Buffer document =
        JoinedBuffers.of(DocumentFormat.BINARY.encode(JsonObject.of("v", new byte[991])));

    assertThat(document.length()).isEqualTo(1_001);
    assertThat(readAll(document.copy().appendBuffer(document), 1_001)).hasSize(2);
    assertThatThrownBy(() -> readAll(document, 1_000))
        .isInstanceOf(BinaryDocumentParser.TooLongException.class);
    assertThatThrownBy(() -> readAll(document.getBuffer(0, 20), 900))
        .isInstanceOf(BinaryDocumentParser.TooLongException.class);
  }

  @Test
  void skipsTokensThatALaterReleaseMayAdd() {
    byte[] tokens = HexFormat.of().parseHex("1801" + "120161" + "7a0100" + "4007" + "2801");

    assertThat(readAll(Buffer.buffer(tokens), NO_LIMIT))
        .map(each -> each.fields().encode())
        .containsExactly("{\"a\":7}");
  }

  @Test
  void readsOrRefusesAnyMutatedStreamWithLittleMemory() {
    new Fuzzer<>(
            getClass(),
            "binary JSON",
            IllegalArgumentException.class,
            input -> readAll(Buffer.buffer(input), NO_LIMIT))
        .samples(random -> encode(event(random, 50), DocumentFormat.BINARY).getBytes())
        .allocates(64 << 10, 200)
        .run();
  }

  private static List<Document> readAll(Buffer stream, int documentBytesMax) {
    BinaryDocumentParser parser = new BinaryDocumentParser(documentBytesMax);
    parser.feed(stream);
    List<Document> read = new ArrayList<>();
    take(parser, NO_LIMIT, read);
    return read;
  }

  private static void take(BinaryDocumentParser parser, int countMax, List<Document> read) {
    for (int i = 0; i < countMax; i++) {
      Document next = parser.next();
      if (next == null) {
        return;
      }
      read.add(next);
    }
  }

  private static Buffer encode(Consumer<JsonWriter> document, DocumentFormat format) {
    return JoinedBuffers.of(format.encode(document));
  }

  private static Consumer<JsonWriter> event(Random random, int valueBytesMax) {
    List<Change> changes = new ArrayList<>();
    for (int i = random.nextInt(4); i >= 0; i--) {
      KeyValue previous = random.nextBoolean() ? item(random, valueBytesMax) : null;
      changes.add(new Change(random.nextInt(4) == 0, item(random, valueBytesMax), previous));
    }
    long revision = positive(random);
    return json -> ItemJson.write(json, revision, changes);
  }

  private static KeyValue item(Random random, int valueBytesMax) {
    return new KeyValue(
        bytes(random, 1 + random.nextInt(20)),
        bytes(random, random.nextInt(4) == 0 ? 0 : random.nextInt(valueBytesMax)),
        positive(random),
        positive(random),
        positive(random),
        random.nextBoolean() ? 0 : random.nextLong());
  }

  /** Returns ASCII with control characters and quotes, or else any bytes. */
  private static Bytes bytes(Random random, int length) {
    int bound = random.nextBoolean() ? 128 : 256;
    byte[] bytes = new byte[length];
    for (int i = 0; i < length; i++) {
      bytes[i] = (byte) random.nextInt(bound);
    }
    return Bytes.wrap(bytes);
  }

  private static long positive(Random random) {
    return 1 + (random.nextLong() >>> (2 + random.nextInt(62)));
  }
}
