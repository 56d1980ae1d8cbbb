package io.balsa.cli;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The numbers of the first two signals that ask this process to stop.
 *
 * <p>A shutdown hook would learn neither which signal came, nor of a second one. So this class uses
 * {@code sun.misc.Signal}, through reflection, because javac's warning about it has no switch.
 */
record StopSignals(CompletableFuture<Integer> first, CompletableFuture<Integer> second) {
  static final int SIGINT = 2;

  /** Keeps the signals from ending this process. One that is ignored, as by nohup, stays so. */
  static StopSignals install() throws ReflectiveOperationException {
    StopSignals signals = new StopSignals(new CompletableFuture<>(), new CompletableFuture<>());
    Class<?> signalType = Class.forName("sun.misc.Signal");
    Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
    for (var entry : Map.of("HUP", 1, "INT", SIGINT, "TERM", 15).entrySet()) {
      int number = entry.getValue();
      InvocationHandler report =
          (_, _, _) -> signals.first.complete(number) || signals.second.complete(number);
      Object handler = Proxy.newProxyInstance(null, new Class<?>[] {handlerType}, report);
      try {
        Object signal = signalType.getConstructor(String.class).newInstance(entry.getKey());
        signalType.getMethod("handle", signalType, handlerType).invoke(null, signal, handler);
      } catch (InvocationTargetException refused) {
        // Windows has no SIGHUP, and a JVM with -Xrs handles none of these signals.
      }
    }
    return signals;
  }
}
