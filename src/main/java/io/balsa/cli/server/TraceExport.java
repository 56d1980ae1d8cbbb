package io.balsa.cli.server;

import io.balsa.config.ProcessConfig;
import io.balsa.data.Version;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import io.vertx.core.VertxOptions;
import io.vertx.tracing.opentelemetry.OpenTelemetryOptions;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** Sends the spans of this process to a collector. */
final class TraceExport implements AutoCloseable {
  private static final String PATH = "/v1/traces"; // OTLP over HTTP.
  private static final long LAST_SPANS_MILLIS_MAX = 2_000;

  // Kept, because the JDK forgets the handlers of a logger that nobody holds.
  private static final Logger EXPORTER = Logger.getLogger("io.opentelemetry");

  private final OpenTelemetrySdk sdk; // Null if nothing is traced.

  private TraceExport(OpenTelemetrySdk sdk) {
    this.sdk = sdk;
  }

  /**
   * Begins to export if the settings say so. Call it before the first Vert.x is made.
   *
   * @param member the name of the only member; null for several
   */
  static TraceExport start(Optional<ProcessConfig.Tracing> tracing, String member) {
    if (tracing.isEmpty()) {
      return new TraceExport(null);
    }
    EXPORTER.setUseParentHandlers(false); // It would write past the log, in a format of its own.
    EXPORTER.addHandler(new SLF4JBridgeHandler());
    Attributes process =
        Attributes.builder()
            .put(AttributeKey.stringKey("service.name"), "balsa")
            .put(AttributeKey.stringKey("service.version"), Version.TEXT)
            .put(AttributeKey.stringKey("service.instance.id"), member)
            .build();
    OtlpHttpSpanExporter exporter =
        OtlpHttpSpanExporter.builder().setEndpoint(tracing.get().endpoint() + PATH).build();
    OpenTelemetrySdk sdk =
        OpenTelemetrySdk.builder()
            .setPropagators(ContextPropagators.create(W3CTraceContextPropagator.getInstance()))
            .setTracerProvider(
                SdkTracerProvider.builder()
                    .setResource(Resource.getDefault().merge(Resource.create(process)))
                    .setSampler(
                        Sampler.parentBased(Sampler.traceIdRatioBased(tracing.get().sampleRatio())))
                    .addSpanProcessor(BatchSpanProcessor.builder(exporter).build())
                    .build())
            .build();
    loadClasses(sdk);
    GlobalOpenTelemetry.set(sdk); // Where Vert.x finds it.
    return new TraceExport(sdk);
  }

  /**
   * Begins a span that never ends, and so is not sent. Otherwise an event loop would load the
   * classes with the first request.
   */
  private static void loadClasses(OpenTelemetrySdk sdk) {
    SpanContext client =
        SpanContext.createFromRemoteParent(
            "00000000000000000000000000000001",
            "0000000000000001",
            TraceFlags.getSampled(),
            TraceState.getDefault());
    sdk.getTracer("balsa")
        .spanBuilder("start")
        .setParent(Context.root().with(Span.wrap(client)))
        .startSpan();
  }

  /** Lets each Vert.x with these options trace its requests. */
  VertxOptions applyTo(VertxOptions options) {
    return sdk == null ? options : options.setTracingOptions(new OpenTelemetryOptions());
  }

  /** Sends the last spans, if the collector takes them soon. */
  @Override
  public void close() {
    if (sdk != null) {
      sdk.getSdkTracerProvider().shutdown().join(LAST_SPANS_MILLIS_MAX, TimeUnit.MILLISECONDS);
    }
  }
}
