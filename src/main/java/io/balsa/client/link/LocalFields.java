package io.balsa.client.link;

import io.balsa.client.Condition;
import io.balsa.client.Consistency;
import io.balsa.client.DeleteOptions;
import io.balsa.client.GetOptions;
import io.balsa.client.Operation;
import io.balsa.client.PutOptions;
import io.balsa.client.RangeOptions;
import io.balsa.client.Txn;
import io.balsa.data.Bytes;
import io.balsa.protocol.Fields;
import io.balsa.protocol.RangePage;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * The arguments of a call in this process, under the names by which {@link
 * io.balsa.protocol.Requests} reads those of every link: so the rules and their error texts exist
 * once. Bytes are copied once and never encoded; the caller may reuse its objects afterwards.
 */
final class LocalFields extends Fields {
  private record Elements(List<Fields> fields) {}

  private LocalFields(String path) {
    super(path, new LinkedHashMap<>(4));
  }

  /** A request of one argument. */
  static LocalFields of(String name, Object value) {
    return new LocalFields("").with(name, value);
  }

  static Fields put(Buffer key, Buffer value, PutOptions options) {
    return of("key", key)
        .with("value", value)
        .optional("lease", options.getLeaseId())
        .optional("ifModRevision", options.getIfModRevision())
        .optional("ifExists", options.getIfExists());
  }

  static Fields get(Buffer key, GetOptions options) {
    return of("key", key).read(options.getConsistency(), options.getRevision());
  }

  static Fields delete(Buffer key, DeleteOptions options) {
    return of("key", key).optional("ifModRevision", options.getIfModRevision());
  }

  static Fields range(Bytes prefix, RangeOptions options, Long maxBytes) {
    return of("prefix", prefix)
        .optional(RangePage.MAX_BYTES, maxBytes)
        .with("limit", options.getLimit())
        .optional("after", options.getAfter())
        .with("keysOnly", options.isKeysOnly())
        .read(options.getConsistency(), options.getRevision());
  }

  static Fields txn(Txn txn) {
    LocalFields fields = new LocalFields("");
    fields.add(txn);
    return fields;
  }

  static Fields txnIfAll(String prefix, String target, Object value, Txn txn) {
    LocalFields fields = new LocalFields("");
    fields.add(txn);
    Fields all = of("prefix", prefix).with("target", target).with("op", "=").with("value", value);
    return fields.with("compare", new Elements(List.of(all)));
  }

  private void add(Txn txn) {
    addAll("compare", txn.getConditions(), LocalFields::add);
    addAll("then", txn.getThen(), LocalFields::add);
    addAll("else", txn.getOtherwise(), LocalFields::add);
  }

  private void add(Condition condition) {
    optional("key", condition.key())
        .with("target", condition.target())
        .with("op", condition.op())
        .with("value", condition.operand());
  }

  private void add(Operation operation) {
    LocalFields inner = new LocalFields(path(operation.kind()));
    if (operation.txn() != null) {
      inner.add(operation.txn());
    }
    inner
        .optional("key", operation.key())
        .optional("prefix", operation.prefix())
        .optional("value", operation.value())
        .optional("lease", operation.leaseId())
        .optional("limit", operation.kind().equals("get") ? operation.limit() : null);
    put(operation.kind(), inner);
  }

  private <T> void addAll(String name, List<T> values, BiConsumer<LocalFields, T> add) {
    List<Fields> elements = new ArrayList<>(values.size());
    for (T value : values) {
      LocalFields element = new LocalFields(path(name) + "[" + elements.size() + "]");
      add.accept(element, value);
      elements.add(element);
    }
    put(name, new Elements(elements));
  }

  private LocalFields read(Consistency consistency, long revision) {
    String name =
        switch (consistency) {
          case LINEARIZABLE -> null;
          case SERIALIZABLE -> "serializable";
        };
    return optional("consistency", name).with("revision", revision);
  }

  private LocalFields optional(String name, Object value) {
    return value == null ? this : with(name, value);
  }

  LocalFields with(String name, Object value) {
    put(name, value instanceof Buffer bytes ? Bytes.wrap(bytes.getBytes()) : value);
    return this;
  }

  @Override
  public Fields object(String name) {
    return (Fields) take(name);
  }

  @Override
  public List<Fields> objects(String name) {
    return has(name) ? ((Elements) take(name)).fields() : List.of();
  }
}
