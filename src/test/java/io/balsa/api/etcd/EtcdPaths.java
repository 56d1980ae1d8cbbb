package io.balsa.api.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import io.balsa.api.etcd.service.Reflection;
import io.balsa.bus.Addresses;
import io.balsa.bus.ReplicaClient;
import io.balsa.data.Endpoint;
import io.balsa.port.ApiOptions;
import io.balsa.port.EventLoopState;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What etcd's API serves, for tests that ask all of it.
 *
 * @param grpc the message that each method takes, by its path; all that is described is among them,
 *     served or not
 * @param json the message that each path of the gateway takes
 */
public record EtcdPaths(Map<String, Descriptor> grpc, Map<String, Descriptor> json) {
  /** As the API itself lists them. */
  public static Future<EtcdPaths> of(Vertx vertx) {
    Promise<EtcdPaths> found = Promise.promise();
    vertx.runOnContext(
        none -> {
          ApiOptions options =
              ApiOptions.of(List.of(new Endpoint(false, "127.0.0.1", 0)), null, "");
          EventLoopState loop =
              EventLoopState.of(vertx, options, new ReplicaClient(vertx, Addresses.of(0)));
          EtcdApi api = new EtcdApi(loop);
          found.complete(new EtcdPaths(grpc(api), api.gateway().paths()));
        });
    return found.future();
  }

  private static Map<String, Descriptor> grpc(EtcdApi api) {
    Map<String, Descriptor> all = new TreeMap<>();
    for (FileDescriptor file : Reflection.served()) {
      file.getServices().stream()
          .flatMap(service -> service.getMethods().stream())
          .forEach(method -> all.put(path(method), method.getInputType()));
    }
    for (String path : api.methods()) {
      // One service has two names, of which one is described.
      Descriptor request = all.get(path.replace(".v1alpha.", ".v1."));
      assertThat(request).as("what %s takes, as Reflection describes it", path).isNotNull();
      all.put(path, request);
    }
    return all;
  }

  private static String path(MethodDescriptor method) {
    return "/" + method.getService().getFullName() + "/" + method.getName();
  }
}
