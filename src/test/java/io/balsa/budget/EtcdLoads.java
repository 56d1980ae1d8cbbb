package io.balsa.budget;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.balsa.api.etcd.service.Reflection;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Builds the loads that {@link HeapBudgetTest} sends to the etcd API. They are generated from the
 * protobuf descriptors, so a new gRPC method is covered automatically.
 */
final class EtcdLoads {
  // The first of these fields that a message has is padded to the request size. All other fields
  // stay short.
  private static final List<String> LONG_FIELDS =
      List.of("value", "range_end", "name", "role", "user", "key", "service", "file_by_filename");
  private static final Set<String> LEASE_FIELDS = Set.of("lease", "ID");
  private static final Set<String> SET_FLAGS =
      Set.of("prev_kv", "keys", "no_password", "isLearner");
  // These methods would destroy data that other loads read, so they target nothing that exists.
  private static final Set<String> DESTRUCTIVE = Set.of("DeleteRange", "LeaseRevoke", "Unlock");

  private EtcdLoads() {}

  static List<Load> grpc() {
    List<Load> loads = new ArrayList<>();
    Reflection.served().stream()
        .flatMap(file -> file.getServices().stream())
        .flatMap(service -> service.getMethods().stream())
        .forEach(method -> requests(method).forEach(each -> loads.add(load(method, each))));
    return loads;
  }

  private static Stream<Message> requests(MethodDescriptor method) {
    boolean isHarmless = !DESTRUCTIVE.contains(method.getName());
    return Contents.SIZES.stream()
        .map(bytes -> filled(DynamicMessage.newBuilder(method.getInputType()), bytes, isHarmless))
        .distinct();
  }

  private static Load load(MethodDescriptor method, Message request) {
    String path = "/" + method.getService().getFullName() + "/" + method.getName();
    return Load.http2(path, Ask.grpc(path, request.toByteArray(), !method.isClientStreaming()));
  }

  private static Message filled(Message.Builder message, int bytes, boolean isHarmless) {
    List<FieldDescriptor> fields = message.getDescriptorForType().getFields();
    List<String> names = fields.stream().map(FieldDescriptor::getName).toList();
    String longest = LONG_FIELDS.stream().filter(names::contains).findFirst().orElse("");
    for (FieldDescriptor field : fields) {
      String name = field.getName();
      boolean isLong = name.equals(longest);
      String text = (isHarmless ? Contents.BIG : "none") + (isLong ? "z".repeat(bytes) : "");
      if (field.isRepeated()
          || (field.getContainingOneof() != null && message.hasOneof(field.getContainingOneof()))) {
        if (name.equals("success")) {
          message.addRepeatedField(field, operation(message.newBuilderForField(field), bytes));
        } else if (name.equals("peerURLs") && !names.contains("isLearner")) { // Matches no member.
          message.addRepeatedField(field, "http://127.0.0.1:1");
        }
      } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
        int inner = longest.isEmpty() ? bytes : 0;
        message.setField(field, filled(message.newBuilderForField(field), inner, isHarmless));
      } else if (isLong || name.equals("key") || name.equals("name")) {
        boolean isPutKey = name.equals("key") && longest.equals("value");
        message.setField(field, ofType(field, isPutKey ? "written" : text));
      } else if (LEASE_FIELDS.contains(name) && isHarmless) {
        message.setField(field, Contents.LEASE + (name.equals("ID") ? 0 : 1));
      } else if (SET_FLAGS.contains(name)
          && field.getJavaType() == FieldDescriptor.JavaType.BOOLEAN) {
        message.setField(field, true);
      } else if (name.equals("start_revision")) {
        message.setField(field, 1L);
      }
    }
    return message.build();
  }

  private static Message operation(Message.Builder operation, int bytes) {
    FieldDescriptor put = operation.getDescriptorForType().findFieldByName("request_put");
    return operation.setField(put, filled(operation.newBuilderForField(put), bytes, true)).build();
  }

  private static Object ofType(FieldDescriptor field, String text) {
    return field.getJavaType() == FieldDescriptor.JavaType.STRING
        ? text
        : ByteString.copyFromUtf8(text);
  }

  /**
   * Returns the loads for the JSON gateway. The gateway shares its services with gRPC, so one load
   * per call shape is enough.
   */
  static List<Load> gateway() {
    String big = base64(Contents.BIG);
    JsonObject range = JsonObject.of("key", big, "range_end", base64(Contents.BIG + "z"));
    List<Load> loads = new ArrayList<>();
    for (int bytes : Contents.SIZES) {
      String text = base64("v".repeat(bytes));
      loads.add(json("kv/put", JsonObject.of("key", base64("written"), "value", text)));
      loads.add(json("lock/lock", JsonObject.of("name", text, "lease", Contents.LEASE + 1)));
    }
    loads.add(json("kv/range", range));
    loads.add(json("lease/leases", new JsonObject()));
    loads.add(json("auth/user/list", new JsonObject()));
    loads.add(json("maintenance/snapshot", new JsonObject()));
    loads.add(
        json("watch", JsonObject.of("create_request", range.copy().put("start_revision", 1))));
    return loads;
  }

  private static Load json(String path, JsonObject request) {
    return Load.http1("/v3/" + path, Ask.of("POST", "/v3/" + path, request.encode()));
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}
